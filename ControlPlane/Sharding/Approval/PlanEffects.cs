using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Predicts what a given plan would do under the latest scores.</summary>
internal static class PlanEffects
{
    /// <param name="board">The scores that the figures are to be of.</param>
    /// <param name="underWay">Moves of other plans, which count as done.</param>
    /// <param name="until">End of the time that is judged; null for the whole horizon.</param>
    /// <param name="eta">Null counts all of the plan from now on.</param>
    public static PlanFindings Of(
        Plan plan, ScoreBoard board, PlanningOptions options, IReadOnlyList<MoveUnderWay> underWay, DateTimeOffset? until,
        PlanEta? eta = null)
    {
        var before = Baseline(board with { Outlook = board.Outlook with { Likely = null } }, underWay);
        var after = After(before, plan);
        after = eta is null ? after : after.Staged(eta.PerStep(board.Field.Starts, done => After(before, plan.Part(done))));
        return PlanFindings.Of(Planner.Evaluate(after, options, until), "", board.MadeAt);
    }

    /// <inheritdoc cref="PlanEta.LateFor"/>
    /// <param name="plan">Its remaining actions.</param>
    public static DateTimeOffset? LateFor(Plan plan, ScoreBoard board, PlanEta eta)
    {
        var starts = board.Field.Starts;
        if (eta.NumbersOf(eta.StagesAt(starts[0])).Count == plan.ActionCount)
        {
            return null;
        }

        var before = Baseline(board, []);
        var whole = After(before, plan);
        foreach (var stages in starts.Select(eta.StagesAt).Distinct())
        {
            var (interim, steps) = (After(before, plan.Part(eta.NumbersOf(stages))), starts.Count(start => eta.StagesAt(start) <= stages));
            var missed = interim.HotSpots(steps)
                .Where(spot => interim.Peak(spot, steps) - whole.Peak(spot, steps) >= PlanLimits.Margin * spot.Limit);
            if (missed.Min(spot => (int?)interim.FirstOver(spot)) is { } first)
            {
                return starts[first];
            }
        }

        return null;
    }

    private static Evaluation Baseline(ScoreBoard board, IReadOnlyList<MoveUnderWay> underWay) =>
        Evaluation.Of(new PlanningInput(board.MadeAt, board, new long[board.Map.SegmentCount]) { UnderWay = underWay });

    private static Evaluation After(Evaluation before, Plan plan) => before.With(plan.Moves, plan.Transfers);
}
