using ShardConsole.NodeAgent.Membership.Core;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>Migrations as this node knows them. Safe for concurrent use.</summary>
internal interface IMigrationView
{
    /// <summary>All migrations that the meta group still knows, as this node's replica of it has them; empty where it has none.</summary>
    IReadOnlyList<MigrationStatus> Migrations { get; }

    /// <summary>Those of them that are under way, as gossip tells of them: asked for many times a second while segments move.</summary>
    IEnumerable<MigrationGossip> UnderWay { get; }

    /// <summary>
    /// Why the target of each move refuses it, as the meta group's leader sees it: it would go over its comfort zone. Null: it does not, or this node does not lead the meta group.
    /// </summary>
    Task<IReadOnlyList<string?>> WhyNotTakeAsync(IReadOnlyList<StartMigration> moves);
}
