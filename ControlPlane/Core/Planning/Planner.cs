using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Goals;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>
/// Plans for overload: outlook → evaluation ⇄ search → schedule → findings. The same input gives the same result. The result has no
/// sentences yet; they are written from its findings, outside the core.
/// </summary>
internal static class Planner
{
    /// <summary>The kind of a plan that rests on a forecast.</summary>
    public const string Predictive = "load";

    /// <summary>The kind of a plan that was made without a forecast.</summary>
    public const string Reactive = "reactive";

    /// <summary>Overload within this time is planned for first, and by itself: distant hours change with every forecast.</summary>
    public static readonly TimeSpan Near = TimeSpan.FromHours(2);

    /// <summary>The plan, or why there is none.</summary>
    public static PlanningResult Run(PlanningInput input, PlanningOptions options)
    {
        if (input.SegmentBytes.Count != input.Scores.Map.SegmentCount)
        {
            throw new ArgumentException($"There are {input.SegmentBytes.Count} sizes for {input.Scores.Map.SegmentCount} segments.");
        }

        var expected = Evaluation.Of(input.AnswersMeasuredLoad ? input.ForMeasuredLoad() : input);
        var result = Search(expected, options);
        if (!input.Scores.IsOverNow)
        {
            return result;
        }

        // The rollout drops a move that harms its target by the forecast, so such a plan relieves less than it says.
        var planned = After(expected, result);
        var isCutShort = SecondLook.FirstHarm(planned, expected.Model.Field.StepsBefore(input.Now + result.Basis.Ahead)) is not null;
        if ((planned.FullNodes().Count == 0 && !isCutShort)
            || Evaluation.Of(input.ForFullNodes()) is var served && served.FullNodes().Count == 0)
        {
            return result;
        }

        // A node is full now, and would stay so. Forecasts, estimates of demand and cooldowns must not keep it from room that is measured.
        double Load(Evaluation after) => served.FullNodes().Sum(cpu => after.Peak(cpu, 1) / cpu.Capacity);

        var urgent = Search(served, options);
        return result.Plan is null || (isCutShort && urgent.Plan is not null)
            || Load(After(served, urgent)) < Load(After(served, result)) - PlanLimits.Margin ? urgent : result;
    }

    /// <summary>The plan of exactly these actions, with what they would do under the newest outlook.</summary>
    /// <param name="until">The end of the time that is judged; null for the whole horizon.</param>
    public static PlanningResult Evaluate(
        PlanningInput input, PlanningOptions options, IEnumerable<Move> moves, IEnumerable<LeaderTransfer> transfers,
        DateTimeOffset? until = null) => Evaluate(Evaluation.Of(input).With(moves, transfers), options, until);

    /// <summary>The same for the changes of a placement.</summary>
    public static PlanningResult Evaluate(Evaluation after, PlanningOptions options, DateTimeOffset? until)
    {
        var input = after.Model.Input;
        var steps = after.Model.Field.StepsBefore(until ?? DateTimeOffset.MaxValue);
        var report = new PlanReport(after, steps, options);
        return after.Changes.IsEmpty ? report.WithoutPlan(after) : report.WithPlan(KindOf(input), Schedule.Of(after, steps, options));
    }

    /// <summary>Whether a placement lowers a peak by five points, and eases at least the minimum benefit of overload.</summary>
    public static bool IsWorthIt(Evaluation after, int steps, PlanningOptions options) =>
        Benefit.Reaches(after, steps, options.MinGainMinutes);

    private static PlanningResult Search(Evaluation before, PlanningOptions options)
    {
        var (input, search) = (before.Model.Input, new LocalSearch(before, options));
        var (near, whole) = (before.Model.Field.StepsBefore(input.Now + Near), before.Model.Field.StepsBefore(input.Until));
        var from = 0;
        foreach (var steps in options.SoonFirst && near < whole ? new[] { near, whole } : [whole])
        {
            search.Current = before;
            OverloadGoal.Pursue(search, steps);
            if (input.AnswersMeasuredLoad)
            {
                FewMovesGoal.Pursue(search, steps);
            }

            if (IsWorthIt(search.Current, steps, options))
            {
                if (steps <= near)
                {
                    OverloadGoal.Finish(search, steps);
                }

                var schedule = Schedule.Of(search.Current, steps, options, from);
                return Explain(new PlanReport(search.Current, steps, options).WithPlan(KindOf(input), schedule), search, steps);
            }

            from = steps;
        }

        return Explain(new PlanReport(before, whole, options).WithoutPlan(search.Current), search, whole);
    }

    private static Evaluation After(Evaluation before, PlanningResult result) =>
        before.With(result.Plan?.Moves ?? [], result.Plan?.Transfers ?? []);

    private static string KindOf(PlanningInput input) => input.Scores.Reactive is null ? Predictive : Reactive;

    private static PlanningResult Explain(PlanningResult result, LocalSearch search, int steps) =>
        Refusals.AddTo(result with { Evaluations = search.Evaluations }, search, steps);
}
