using System.Security.Cryptography;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Eviction;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>Registers eviction.</summary>
internal static class EvictionRegistration
{
    /// <summary>Adds <see cref="EvictionDriver"/>; start it with <see cref="StartEviction"/>.</summary>
    public static IServiceCollection AddEviction(this IServiceCollection services) => services
        .AddSingleton(p => ActivatorUtilities.CreateInstance<EvictionDriver>(
            p,
            p.GetRequiredService<NodeHost>(),
            p.GetRequiredService<NodeHost>().Memory,
            new Random(RandomNumberGenerator.GetInt32(int.MaxValue))))
        .AddSingleton<IMetricsSource>(p => p.GetRequiredService<EvictionDriver>());

    /// <summary>Call it before the raft loop starts.</summary>
    public static void StartEviction(this IServiceProvider services)
    {
        var driver = services.GetRequiredService<EvictionDriver>();
        driver.Listen();
        services.GetRequiredService<ClientServices>().Stats.CountEvicted = () => driver.EvictedKeys;
    }
}
