using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.ControlPlane.Core.Planning.Value;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>
/// Plans for overload: demand → value ⇄ search → schedule → findings. The same input gives the same result. The result has no
/// sentences yet; they are written from its findings, outside the core.
/// </summary>
internal static class Planner
{
    /// <summary>The kind of a plan that was made with a forecast.</summary>
    public const string Predictive = "load";

    /// <summary>The kind of a plan that was made without a forecast.</summary>
    public const string Reactive = "reactive";

    /// <summary>Predicted overload within this time weighs most: distant hours change with every forecast.</summary>
    public static readonly TimeSpan Near = TimeSpan.FromHours(2);

    /// <summary>The plan, or why there is none.</summary>
    public static PlanningResult Run(PlanningInput input, PlanningOptions options)
    {
        if (input.SegmentBytes.Count != input.Scores.Map.SegmentCount)
        {
            throw new ArgumentException($"There are {input.SegmentBytes.Count} sizes for {input.Scores.Map.SegmentCount} segments.");
        }

        input = input.AnswersMeasuredLoad ? input.ForMeasuredLoad() : input;

        // An overload in the next hours gets a plan of its own, which does not rest on distant ones.
        var isNear = options.SoonFirst && Evaluation.Of(input).HotSpots(input.Scores.Field.StepsBefore(input.Now + Near)).Count > 0;
        var (search, found) = SearchUrgently(isNear ? input with { PlannedUntil = input.Now + Near } : input, options);
        if (isNear && !IsWorthIt(found, options))
        {
            (search, found) = Search(input, options);
        }

        var report = new ValueReport(found, options);
        var result = IsWorthIt(found, options) ? report.WithPlan(KindOf(input)) : report.WithoutPlan();
        return Refusals.AddTo(result with { Evaluations = search.Evaluations }, search, found);
    }

    /// <summary>The plan of exactly these actions, with what they would do under the newest demand.</summary>
    /// <param name="until">The end of the time that is judged; null for the whole horizon.</param>
    public static PlanningResult Evaluate(
        PlanningInput input, PlanningOptions options, IEnumerable<Move> moves, IEnumerable<LeaderTransfer> transfers,
        DateTimeOffset? until = null)
    {
        var after = Evaluation.Of(input with { PlannedUntil = until ?? DateTimeOffset.MaxValue }).With(moves, transfers);
        var report = new ValueReport(Valuation.Of(after.Baseline, options).With(after.Changes), options);
        return after.Changes.IsEmpty ? report.WithoutPlan() : report.WithPlan(KindOf(input));
    }

    /// <summary>What the changes of a placement would do to the outlook.</summary>
    public static PlanningResult Evaluate(Evaluation after, PlanningOptions options, DateTimeOffset? until)
    {
        var input = after.Model.Input;
        var steps = after.Model.Field.StepsBefore(until ?? DateTimeOffset.MaxValue);
        var report = new PlanReport(after, steps, options);
        return after.Changes.IsEmpty ? report.WithoutPlan(after) : report.WithPlan(KindOf(input), Schedule.Of(after, steps, options));
    }

    /// <summary>
    /// Whether a placement pays for a plan, and eases the minimum benefit of overload. A measured overload has no known end, so it meets
    /// any minimum. Otherwise a high minimum would turn reacting off.
    /// </summary>
    public static bool IsWorthIt(Valuation found, PlanningOptions options) => found.Value > 0 && Easing.Of(found)
        .Exists(easing => easing.Minutes > 0 && (easing.Minutes >= options.MinGainMinutes || IsMeasured(easing, found)));

    private static bool IsMeasured(Easing easing, Valuation found) => found.Placement.Model.Input.Scores is var board
        && (board.Reactive is not null || (easing.Set.Kind == ScenarioKind.Present && board.Outlook.Raised.Count > 0));

    private static (LocalSearch Search, Valuation Found) Search(PlanningInput input, PlanningOptions options)
    {
        var search = new LocalSearch(Evaluation.Of(input), options);
        return (search, new Offloading(search, Valuation.Of(search.Current, options)).Run());
    }

    // Forecasts and cooldowns must not keep a full node from room that is measured.
    private static (LocalSearch Search, Valuation Found) SearchUrgently(PlanningInput input, PlanningOptions options)
    {
        var usual = Search(input, options);
        var full = usual.Search.Model.Resources.Select(node => node[0]).Where(cpu => usual.Found.IsFull(cpu)).ToList();
        if (full.Count == 0)
        {
            return usual;
        }

        double Load(Valuation found) => full.Sum(cpu => found.LoadsOf(cpu)[0] / cpu.Capacity);
        var urgent = Search(input.ForFullNodes(), options);
        var isBetter = !IsWorthIt(usual.Found, options) || Load(urgent.Found) < Load(usual.Found) - PlanLimits.Margin;
        return isBetter && IsWorthIt(urgent.Found, options) ? urgent : usual;
    }

    private static string KindOf(PlanningInput input) => input switch
    {
        { BalancesLeaders: true } => SteeringPlanner.Kind,
        { Scores.Reactive: null } => Predictive,
        _ => Reactive,
    };
}
