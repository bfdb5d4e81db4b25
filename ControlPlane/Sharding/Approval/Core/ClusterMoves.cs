using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>What the cluster's migrations mean to the planner: where each segment will be, and which have just been taken back.</summary>
internal static class ClusterMoves
{
    /// <summary>Migrations that have not ended, each with the shard that will have its segment: that is the source where one is being cancelled or rolled back.</summary>
    /// <param name="but">Hash of the plan whose moves are left out; null: none.</param>
    public static IEnumerable<MoveUnderWay> UnderWay(IReadOnlyList<MigrationStatus> migrations, string? but) => migrations
        .Where(m => !m.Phase.IsEnded() && m.PlanHash != but && m.RetriedBy == 0)
        .Select(m => m.Phase is MigrationPhase.Aborting or MigrationPhase.RollingBack
            ? new MoveUnderWay(m.Segment, m.To, m.From) : new MoveUnderWay(m.Segment, m.From, m.To) { HasArrived = m.Phase.IsCommitted() });

    /// <summary>The migrations of a plan by the number of their move: of several attempts at one move the last, which tells how the move stands.</summary>
    public static Dictionary<int, MigrationStatus> OfPlan(IReadOnlyList<MigrationStatus> migrations, string plan) =>
        migrations.Where(m => m.PlanHash == plan).GroupBy(m => m.MoveNumber).ToDictionary(g => g.Key, g => g.MaxBy(m => m.Id)!);

    /// <summary>Why a migration was taken back, in the words of its log; null where that was not said.</summary>
    public static string? WhyCancelled(MigrationStatus migration) => migration.Log.IsDefault ? null
        : migration.Log.LastOrDefault(e => e.Phase == MigrationPhase.Aborting) is { Reason.Length: > 0 } entry ? entry.Reason : null;

    /// <summary>Whether an operator cancelled a migration, as opposed to the cluster giving it up.</summary>
    public static bool IsCancelledByOperator(MigrationStatus migration) =>
        !migration.Log.IsDefault && migration.Log.Any(e => e.Phase == MigrationPhase.Aborting && IsOperator(e.By));

    /// <summary>Whether the cluster gave a migration up.</summary>
    public static bool HasFailed(MigrationStatus migration) => migration.Phase == MigrationPhase.Aborted && !IsCancelledByOperator(migration);

    /// <summary>The committed migration that keeps a segment from moving again; null if there is none.</summary>
    public static MigrationStatus? Retaining(IReadOnlyList<MigrationStatus> migrations, SegmentId segment) =>
        migrations.FirstOrDefault(m => m.Segment == segment && m.Phase.IsCommitted() && !m.Phase.IsEnded());

    /// <summary>The migration whose rollback makes a move without copying; null if no copy is retained on the move's target.</summary>
    public static MigrationStatus? Reversible(IReadOnlyList<MigrationStatus> migrations, SegmentId segment, ShardId to) =>
        Retaining(migrations, segment) is { Base: 0, Phase: MigrationPhase.Retaining } last && last.From == to ? last : null;

    /// <inheritdoc cref="IsCancelledByOperator(MigrationStatus)"/>
    public static bool IsCancelledByOperator(ReplicaChangeStatus change) => change.IsCancelled && change.Log.Skip(1).Any(e => IsOperator(e.By));

    // Our nodes sign as "cluster" or as a shard, and the driver of Valkey and Redis as "ShardConsole".
    private static bool IsOperator(string by) => by is not ("" or "cluster" or "ShardConsole") && !ShardId.TryParse(by, out _);

    /// <summary>Rollbacks that have ended since a moment: moves of their own, back to the former owner.</summary>
    /// <param name="toModel">Model time of a real moment.</param>
    public static IEnumerable<PastMove> RolledBack(IReadOnlyList<MigrationStatus> migrations, DateTimeOffset since, Func<DateTimeOffset, DateTimeOffset> toModel) => migrations
        .Where(m => m is { Base: not 0, Phase: MigrationPhase.Done, Log.IsDefaultOrEmpty: false })
        .Select(m => new PastMove(m.Segment, m.From, m.To, toModel(DateTimeOffset.FromUnixTimeMilliseconds(m.Log[^1].UnixMs))))
        .Where(m => m.EndedAt >= since);
}
