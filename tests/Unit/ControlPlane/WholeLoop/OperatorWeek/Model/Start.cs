namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

internal enum StartKind
{
    Job,
    Migration,
    Rollback,
    LeaderTransfer,
    ReplicaChange,
    Provision,
    Join,
    Drain,
    Removal,
}

/// <summary>The shards of a move, and where all segments were when it started.</summary>
/// <param name="InFlight">The target of each segment that is being copied.</param>
internal sealed record Route(int From, int To, IReadOnlyList<int> Owners, IReadOnlyDictionary<int, int> InFlight);

/// <summary>Work that has really begun in the cluster.</summary>
internal sealed record Start(StartKind Kind, string Text)
{
    /// <summary>The plan's id or a prefix of it. If it names no plan, the cluster was not told.</summary>
    public string? Plan { get; init; }

    public IReadOnlyList<int> Segments { get; init; } = [];

    /// <summary>Null unless it moves segments.</summary>
    public Route? Route { get; init; }

    /// <summary>The server of a step of a resize.</summary>
    public int? Server { get; init; }

    /// <summary>The shard of a leader transfer or a replica change.</summary>
    public int? Shard { get; init; }

    /// <summary>The numbers of the servers that receive data or leadership.</summary>
    public IReadOnlyList<int> Receivers { get; init; } = [];
}
