using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Platform.Primitives;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>Adds the measurement of the node's capacity.</summary>
internal static class CapacityRegistration
{
    public static IServiceCollection AddCapacityMeter(this IServiceCollection services) => services
        .AddSingleton(provider =>
        {
            var host = provider.GetRequiredService<NodeHost>();
            return new CapacityMeter(() => (host.Writer.Commits, host.Writer.CommitSeconds), provider.GetRequiredService<TimeProvider>());
        })
        .AddSingleton<IMetricsSource>(provider => provider.GetRequiredService<CapacityMeter>())
        .AddHostedService(provider => provider.GetRequiredService<CapacityMeter>());
}
