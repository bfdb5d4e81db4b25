using ShardConsole.NodeAgent.Coordination.AntiEntropy;
using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Replication.Drivers;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>Adds the comparison of replicas.</summary>
internal static class AntiEntropyRegistration
{
    /// <summary>Adds <see cref="AntiEntropyDriver"/>, which is to be told to listen before the ports are open.</summary>
    public static IServiceCollection AddAntiEntropy(this IServiceCollection services, NodeOptions options) => services
        .AddSingleton(new AntiEntropyOptions { PeriodMs = options.CheckSeconds * 1000L })
        .AddSingleton(p => ActivatorUtilities.CreateInstance<AntiEntropyDriver>(p, p.GetRequiredService<NodeHost>()))
        .AddSingleton<IMetricsSource>(p => p.GetRequiredService<AntiEntropyDriver>());
}
