using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Hosting.Node.Health;

/// <summary>Adds the node's health checks and their metrics.</summary>
internal static class HealthRegistration
{
    public static IServiceCollection AddHealth(this IServiceCollection services, TlsCertificates certificates) => services
        .AddSingleton(certificates).AddSingleton<RaftSampler>().AddSingleton<IMetricsSource, HealthMetrics>()
        .AddSingleton<NodeHealthMonitor>().AddHostedService(provider => provider.GetRequiredService<NodeHealthMonitor>());
}
