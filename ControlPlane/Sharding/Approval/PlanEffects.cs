using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Predicts what a given plan would do under the latest scores.</summary>
internal static class PlanEffects
{
    /// <param name="underWay">Moves of other plans, which count as done.</param>
    /// <param name="until">End of the time that is judged; null for the whole horizon.</param>
    public static PlanFindings Of(
        Plan plan, ScoreBoard board, PlanningOptions options, IReadOnlyList<MoveUnderWay> underWay, DateTimeOffset? until)
    {
        var input = new PlanningInput(board.MadeAt, board, new long[board.Map.SegmentCount]) { UnderWay = underWay };
        return PlanFindings.Of(Planner.Evaluate(input, options, plan.Moves, plan.Transfers, until), "", board.MadeAt);
    }
}
