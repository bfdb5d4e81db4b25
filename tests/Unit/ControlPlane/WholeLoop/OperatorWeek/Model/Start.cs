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
    Removal,
}

/// <summary>Work that has really begun in the cluster.</summary>
internal sealed record Start(StartKind Kind, string Text)
{
    /// <summary>The plan's id or a prefix of it. If it names no plan, the cluster was not told.</summary>
    public string? Plan { get; init; }

    public IReadOnlyList<int> Segments { get; init; } = [];

    /// <summary>The shard of a leader transfer or a replica change.</summary>
    public int? Shard { get; init; }

    /// <summary>The numbers of the servers that receive data or leadership.</summary>
    public IReadOnlyList<int> Receivers { get; init; } = [];
}
