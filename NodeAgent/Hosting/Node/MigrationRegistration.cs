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
        .AddSingleton(new MigrationOptions { ComfortZone = options.ComfortPercent / 100.0 })
        .AddSingleton(p => ActivatorUtilities.CreateInstance<MigrationDriver>(p, p.GetRequiredService<NodeHost>()))

        // Asked for late: the load's reports name the migrations.
        .AddSingleton<Func<ILoadView>>(p => p.GetRequiredService<ILoadView>)
        .AddSingleton<IMigrationView>(p => p.GetRequiredService<MigrationDriver>());
}
