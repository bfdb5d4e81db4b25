using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Replication.Drivers;
using ShardConsole.NodeAgent.Replication.Groups;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>Registers cluster time.</summary>
internal static class ClockRegistration
{
    /// <summary>Adds <see cref="ClusterClock"/> as the node's <see cref="TimeProvider"/>, and the driver that sets it.</summary>
    public static IServiceCollection AddClusterClock(this IServiceCollection services) => services
        .AddSingleton(new ClusterClock(new SuspendAwareTime()))
        .AddSingleton<TimeProvider>(p => p.GetRequiredService<ClusterClock>())
        .AddSingleton(p => ActivatorUtilities.CreateInstance<ClockDriver>(p, p.GetRequiredService<NodeHost>()))
        .AddSingleton<IMetricsSource>(p => p.GetRequiredService<ClockDriver>());
}
