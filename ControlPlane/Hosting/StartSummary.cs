using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using ShardConsole.ControlPlane.Api.Security;
using ShardConsole.ControlPlane.Fleets.LocalCluster;
using ShardConsole.ControlPlane.Fleets.Redis;
using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Election;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>The lines that end a start. A terminal gets more of them, and a quiet log that leaves them on the screen.</summary>
internal static class StartSummary
{
    private const string LevelKey = "Logging:LogLevel:Default";

    /// <summary>These report the end of a problem, or that the instance is a standby, as information.</summary>
    private static readonly Type[] AlwaysShown = [typeof(DatabaseWatch), typeof(Elector), typeof(RedisFleetDriver)];

    public static void MaybeQuietLog(WebApplicationBuilder builder, ControlPlaneOptions options)
    {
        if (!IsQuiet(options, builder.Configuration))
        {
            return;
        }

        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        foreach (var category in AlwaysShown)
        {
            builder.Logging.AddFilter(category.FullName, LogLevel.Information);
        }
    }

    public static async Task PrintAsync(WebApplication app, HostSettings settings, CancellationToken cancellation)
    {
        var options = settings.ControlPlane;
        var addresses = app.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses
            .Select(address => address + options.PathBase.TrimEnd('/')).ToList();

        // Scripts parse these two lines.
        var lines = addresses.ConvertAll(address => $"Console at {address}");
        if (await SecurityRegistration.SetupLinkAsync(app.Services, addresses.FirstOrDefault() ?? "", cancellation) is { } link)
        {
            lines.Add($"First sign-in (works once, for {settings.Security.SetupLinkMinutes} min): {link}");
        }

        if (IsTerminal(options))
        {
            lines = ["", .. lines, .. Details(app, settings), ""];
        }

        // The lines would break a stream of JSON. One write keeps log entries from coming between them.
        var output = options.LogFormat == ConsoleLog.Json ? Console.Error : Console.Out;
        await output.WriteLineAsync(string.Join(Environment.NewLine, lines));
    }

    private static bool IsTerminal(ControlPlaneOptions options) => options.LogFormat == ConsoleLog.Text && !Console.IsOutputRedirected;

    private static bool IsQuiet(ControlPlaneOptions options, IConfiguration configuration) =>
        IsTerminal(options) && string.IsNullOrEmpty(configuration[LevelKey]);

    private static IEnumerable<string> Details(WebApplication app, HostSettings settings)
    {
        yield return $"Redis clients: {ClientAddress(app.Services, settings)}";
        if (app.Services.GetService<LocalClusterFile>() is not null)
        {
            yield return "The nodes need some seconds to start. Wait until the console shows \"Healthy\" before you store a key.";
        }

        var folder = app.Services.GetRequiredService<DataFolder>();
        yield return folder.Postgres is { } database ? $"Data: {database.Name}" : $"Data folder: {folder.Path}";
        if (IsQuiet(settings.ControlPlane, app.Configuration))
        {
            yield return "Log: problems only. For more, set SHARDCONSOLE_Logging__LogLevel__Default=Information";
        }

        yield return "Press Ctrl+C to stop.";
    }

    private static string ClientAddress(IServiceProvider services, HostSettings settings)
    {
        if (services.GetService<LocalClusterFile>() is { Running: [var node, ..] })
        {
            return $"{new ServerAddress(settings.LocalCluster.Bind, node.ClientPort)}, in cluster mode";
        }

        // Not the option's own text, which may hold a password.
        if (services.GetService<RedisAccess>() is { Seeds: [var seed, ..] })
        {
            return $"{seed}, in cluster mode";
        }

        return settings.Fleet.IsSimulated ? "none, the cluster is simulated" : "the client port of any node, in cluster mode";
    }
}
