using System.Collections.Immutable;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Shared.Contracts;

/// <summary>One unfinished migration, as far as gossip carries it.</summary>
public sealed record GossipedMigration(ulong Id, MigrationPhase Phase, long CopiedBytes);

/// <summary>The unfinished migrations according to one node's gossip. A hint: the meta group's log is authoritative.</summary>
/// <param name="ReportedBy">The replica of the meta group that the list and the phases come from.</param>
/// <param name="AgeMs">Time since the responding node received that replica's gossip.</param>
/// <param name="Migrations">Newest first.</param>
/// <param name="IsTruncated">The list is as long as gossip allows, so older migrations may be missing.</param>
public sealed record GossipedMigrations(NodeId ReportedBy, long AgeMs, ImmutableArray<GossipedMigration> Migrations, bool IsTruncated)
{
    /// <summary>GET at a node's admin port; 503 until a replica of the meta group has been heard.</summary>
    public const string Route = "/v1/gossip/migrations";
}
