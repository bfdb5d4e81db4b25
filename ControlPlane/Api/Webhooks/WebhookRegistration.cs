using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Election;

namespace ShardConsole.ControlPlane.Api.Webhooks;

/// <summary>Adds webhooks.</summary>
internal static class WebhookRegistration
{
    /// <summary>Adds <see cref="IWebhookDesk"/> and what tells and sends. Needs fleet, forecasts, audit, data protection and real time.</summary>
    /// <param name="cluster">Name of the cluster, for people.</param>
    public static IServiceCollection AddWebhooks(this IServiceCollection services, WebhookOptions options, string cluster) => services
        .AddSingleton(options).AddSingleton<WebhookStore>().AddSingleton(p => new WebhookVault(p.GetRequiredService<IDataProtectionProvider>()))
        .AddSingleton(p => new WebhookSender(
            LeaseHandler.Around(WebhookSender.NewHandler(), p.GetService<LeaseTerm>()),
            p.GetRequiredService<WebhookVault>(), options, cluster, TimeProvider.System, () => Listening(p.GetRequiredService<IServer>())))
        .AddSingleton<WebhookDesk>().AddSingleton<IWebhookDesk>(p => p.GetRequiredService<WebhookDesk>())
        .AddHostedService(p => ActivatorUtilities.CreateInstance<WebhookDriver>(
            p, TimeProvider.System, new Random(System.Security.Cryptography.RandomNumberGenerator.GetInt32(int.MaxValue))));

    private static string Listening(IServer server) =>
        Uri.TryCreate(server.Features.Get<IServerAddressesFeature>()?.Addresses.FirstOrDefault(), UriKind.Absolute, out var url)
            ? $"{url.Scheme}://{(url.Host is "0.0.0.0" or "[::]" ? Environment.MachineName : url.Host)}:{url.Port}" : "";
}
