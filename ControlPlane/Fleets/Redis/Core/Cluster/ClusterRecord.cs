using System.Collections.Immutable;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>What ShardConsole remembers about a cluster. Persisted as JSON: add fields, never rename one.</summary>
/// <param name="ClusterId">Drawn at adoption, since the cluster has no identity of its own.</param>
internal sealed record ClusterRecord(string ClusterId)
{
    public const string IdPrefix = "redis-";

    /// <summary>Rises with every change of the map. The cluster's own epochs need not rise with a move.</summary>
    public ulong Epoch { get; init; }

    /// <summary>Digest of the map without its epoch.</summary>
    public ulong MapDigest { get; init; }

    /// <summary>The members at the last change, ascending by id.</summary>
    public ImmutableArray<KnownNode> Nodes { get; init; } = [];

    /// <summary>The owner of each segment.</summary>
    public ImmutableArray<ShardId> Owners { get; init; } = [];

    /// <summary>The shard number that was assigned last.</summary>
    public ushort LastShard { get; init; }

    /// <summary>Shards that an operator wants empty.</summary>
    public ImmutableArray<ShardId> Draining { get; init; } = [];

    /// <summary>The ids of the servers on which a drain has turned replica migration off.</summary>
    public ImmutableArray<string> ReplicaMigrationDisabled { get; init; } = [];

    /// <summary>The ids of servers that a resize is joining or removing. They are left out of the view while they own no slot.</summary>
    public ImmutableArray<string> InTransit { get; init; } = [];

    /// <summary>The ids of the servers that were removed last. A member that was down then can bring one back by gossip.</summary>
    public ImmutableArray<string> Removed { get; init; } = [];

    /// <summary>The hashes of the latest plans whose moves may lower redundancy.</summary>
    public ImmutableArray<string> FewerCopiesAccepted { get; init; } = [];

    /// <summary>By server id.</summary>
    public ImmutableDictionary<string, CpuCeiling> Ceilings { get; init; } = ImmutableDictionary<string, CpuCeiling>.Empty;

    /// <summary>By server id: how long it takes to delete moved keys, relative to a usual server.</summary>
    public ImmutableDictionary<string, double> DeletionFactors { get; init; } = ImmutableDictionary<string, double>.Empty;

    /// <summary>By server id: how long it takes to copy while its writes are held, relative to a usual server.</summary>
    public ImmutableDictionary<string, double> HoldFactors { get; init; } = ImmutableDictionary<string, double>.Empty;

    /// <summary>By server id: the bytes per second that it has copied as a source.</summary>
    public ImmutableDictionary<string, double> CopyRates { get; init; } = ImmutableDictionary<string, double>.Empty;

    /// <summary>There is no retained copy, so nothing is retained.</summary>
    public MigrationLimits Limits { get; init; } = MigrationLimits.Default with { RetainSeconds = 0 };

    /// <summary>Null while moves may run.</summary>
    public Halt? Halt { get; init; }
}

/// <param name="Shard">The last shard that it was seen in; 0 if there is none.</param>
/// <param name="Address">Where it was last reached; tried after a restart when the seeds are gone.</param>
internal sealed record KnownNode(string Id, ShardId Shard, bool IsPrimary, string Address);

/// <summary>Who halted all moves, why and when.</summary>
internal sealed record Halt(string By, string Reason, DateTimeOffset At)
{
    /// <summary>ShardConsole halted the moves itself.</summary>
    public bool IsAutomatic { get; init; }
}
