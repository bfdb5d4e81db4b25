using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>What a plan's moves cost the clients of their Valkey or Redis sources.</summary>
internal static class PlanStalls
{
    /// <summary>An approval covers this multiple of the stall that the plan showed, since the data may grow until it runs.</summary>
    public const double Tolerance = 2;

    /// <summary>The stall of the worst job; null if the size of no moved segment is known.</summary>
    public static MoveStall? Longest(Plan plan, FleetState state) => plan.Moves.Where(move => state.Stalls.ContainsKey(move.Segment))
        .GroupBy(move => (move.From, move.To), move => state.Stalls[move.Segment]).Select(WorstJob).MaxBy(stall => stall.LongestMs);

    /// <summary>The real seconds that a plan is expected to take, on any engine.</summary>
    public static double Seconds(Plan plan, FleetState state, PlanningOptions options) => state.CopyRates.Count > 0
        ? JobPace.Seconds(plan.Moves, state.Limits, state.Stalls, state.CopyRates)
        : PlanDuration.Seconds(plan, state.Map, state.Limits, options);

    public static IEnumerable<string> Warnings(MoveStall? stall) => stall is { NeedsPerson: true }
        ? [$"{stall.Describe()}. Approve this plan only if its clients can wait that long."] : [];

    // Moves between two shards share jobs up to the budget. A larger one has a job to itself.
    private static MoveStall WorstJob(IEnumerable<MoveStall> pair)
    {
        var stalls = pair.ToList();
        var worst = stalls.MaxBy(stall => stall.SizeMs)!;
        if (worst.SizeMs >= worst.JobBudgetMs || worst.SizeMs == 0)
        {
            return worst;
        }

        var all = stalls.Aggregate((sum, stall) => sum.With(stall));
        var share = Math.Min(1, all.JobBudgetMs / all.SizeMs);
        return all with { Keys = (long)(share * all.Keys), DeleteMs = share * all.DeleteMs, CopyMs = share * all.CopyMs };
    }
}
