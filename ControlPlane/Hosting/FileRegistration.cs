using ShardConsole.ControlPlane.Api.Configuration;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Peers;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>Adds the services behind --config and --peers.</summary>
internal static class FileRegistration
{
    /// <summary>Runs once per process, so that a file that breaks later cannot keep a standby from taking over.</summary>
    /// <exception cref="StartupException">A file is unreadable or malformed.</exception>
    public static void Check(ControlPlaneOptions options)
    {
        if (options.Config.Length > 0)
        {
            ConfigurationWatcher.Check(options.Config);
        }

        if (options.Peers.Length > 0)
        {
            PeerFile.Read(options.Peers);
        }
    }

    public static IServiceCollection AddConfigurationFile(this IServiceCollection services, ControlPlaneOptions options)
    {
        services.AddSingleton<ConfigApplier>().AddSingleton<ConfigurationStatus>();
        return options.Config.Length == 0 ? services
            : services.AddSingleton<ConfigurationWatcher>().AddHostedService(p => p.GetRequiredService<ConfigurationWatcher>());
    }

    public static IServiceCollection AddPeers(this IServiceCollection services) => services
        .AddSingleton(p => ActivatorUtilities.CreateInstance<PeerPoller>(p, new Func<Peer, HttpMessageHandler>(PeerClient.Connect)))
        .AddHostedService(p => p.GetRequiredService<PeerPoller>())
        .AddSingleton<IClusterDirectory, ClusterDirectory>();
}
