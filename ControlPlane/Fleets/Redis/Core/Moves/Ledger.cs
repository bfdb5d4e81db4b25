using System.Collections.Immutable;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

/// <summary>Everything that is stored about a cluster. Rules return a new ledger, which is committed before any command is sent.</summary>
internal sealed record Ledger(ClusterRecord Record, SlotLayout Layout, ImmutableSortedDictionary<ulong, SlotMove> Moves)
{
    /// <summary>Ended moves that are kept: twice the largest plan.</summary>
    private const int MostEnded = 2048;

    public IEnumerable<SlotMove> Open => Moves.Values.Where(m => !m.Phase.IsEnded());

    /// <summary>The moves of each running job.</summary>
    public IEnumerable<ImmutableArray<SlotMove>> Jobs =>
        Moves.Values.Where(m => m.IsRunning).GroupBy(m => m.Job!.Slots).Select(g => g.ToImmutableArray());

    public Ledger With(params IEnumerable<SlotMove> moves) =>
        this with { Moves = Moves.SetItems(moves.Select(m => KeyValuePair.Create(m.Id, m))) };

    /// <summary>Without the oldest ended moves.</summary>
    public Ledger Trimmed() => Moves.Count <= MostEnded
        ? this
        : this with { Moves = Moves.RemoveRange(Moves.Values.Where(m => m.Phase.IsEnded()).SkipLast(MostEnded).Select(m => m.Id)) };
}

/// <summary>What the operator allows.</summary>
/// <param name="User">The ACL user, for messages.</param>
/// <param name="Deadline">For each of: waiting for the checks, copying, cancelling and confirming.</param>
internal sealed record MovePolicy(bool AllowMoves, bool AllowIoThreads, string User, TimeSpan Deadline)
{
    public const int MostAttempts = 3;

    /// <summary>The share of its maxmemory that one plan may make a cache evict.</summary>
    public double EvictionShare { get; init; }

    /// <summary>ShardConsole asks the cluster's owner for resizes, so the owner's moves are expected.</summary>
    public bool HasOwner { get; init; }

    public long DeadlineMs => (long)Deadline.TotalMilliseconds;
}
