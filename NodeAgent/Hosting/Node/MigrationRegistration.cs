using ShardConsole.NodeAgent.Coordination.Migration;
using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.NodeAgent.Replication.Drivers;
using ShardConsole.NodeAgent.Replication.Groups;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>Adds the driving of migrations.</summary>
internal static class MigrationRegistration
{
    /// <summary>Adds <see cref="IMigrationView"/>; <see cref="NodeHost"/> attaches the driver when its groups are opened.</summary>
    public static IServiceCollection AddMigration(this IServiceCollection services, NodeOptions options) => services
        .AddSingleton(new MigrationOptions { ComfortZone = options.ComfortPercent / 100.0, HasOwnComfortZone = options.OwnComfortPercent is not null })
        .AddSingleton(p => ActivatorUtilities.CreateInstance<MigrationDriver>(p, p.GetRequiredService<NodeHost>()))

        // Resolved late, because load reports name the migrations, and only once, because the Raft loop outlives the container.
        .AddSingleton<Func<ILoadView>>(p =>
        {
            var load = new Lazy<ILoadView>(p.GetRequiredService<ILoadView>);
            return () => load.Value;
        })
        .AddSingleton<IMigrationView>(p => p.GetRequiredService<MigrationDriver>());
}
