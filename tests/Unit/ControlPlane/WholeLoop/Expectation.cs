using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Unit.ControlPlane.WholeLoop;

/// <summary>Something that an operator expects of a run.</summary>
internal sealed record Expectation(string Text, Func<RunLog, bool> Holds)
{
    public static readonly Expectation NoFailedPlan = new("no plan fails", run => run.Results.All(p => p.State != PlanState.Failed));

    public static readonly Expectation NeverSaturated = new("no node saturates", run => run.SaturatedSeconds == 0);

    public static readonly Expectation OthersNeverSaturated =
        new("only the first node saturates", run => run.SaturatedSecondsByNode.Skip(1).Sum() == 0);

    public static readonly Expectation OnePlan = new("exactly one plan is executed", run => run.Executed == 1);

    public static readonly Expectation NoPlan = new("no plan is proposed", run => !run.Proposed.Any());

    public static readonly Expectation NoAlert = new("no alert is raised", run => !run.Alerts.Any());

    public static readonly Expectation SizingAdvice =
        new("the newest result has sizing advice", run => run.Results.LastOrDefault()?.Sizing is not null);

    public static readonly Expectation OneNothingToDo = new("\"nothing to do\" is listed at most once", run => run.MostNothingToDo <= 1);

    public static readonly Expectation NoMiss =
        new("no plan misses its promise", run => run.Results.All(p => p.Promise?.Verdict != PromiseVerdict.Missed));

    public static readonly Expectation PromiseKept =
        new("a plan keeps its promise", run => run.Results.Any(p => p.Promise?.Verdict == PromiseVerdict.Kept));

    public static Expectation Executes(int count) => new($"exactly {count} plans are executed", run => run.Executed == count);

    public static Expectation Alerts(string text) => new($"an alert says \"{text}\"", run => run.Alerts.Any(a => a.Text.Contains(text)));

    public static Expectation Says(string text) => new($"a plan says \"{text}\"", run => run.Proposed.Any(p => p.Reason.Contains(text)));

    public static Expectation NeedsPerson(string why) =>
        new($"a plan waits because {why}", run => run.Results.Any(p => p.State == PlanState.Proposed && p.PolicyVerdict.Contains(why)));

    public static Expectation FitsFrom(double minute) => new(
        $"no result from minute {minute} on asks for a node",
        run => run.Results.Where(p => Scenario.MinuteOf(p.MadeAt) >= minute).ToList() is [_, ..] later
            && later.TrueForAll(p => p.Sizing?.StartsWith("Too small", StringComparison.Ordinal) != true));

    public static Expectation SaturatedAtMost(int seconds) => new($"at most {seconds} s saturated", run => run.SaturatedSeconds <= seconds);

    public static Expectation PlansAtMost(int count) => new($"at most {count} executed plans", run => run.Executed <= count);

    public static Expectation NeverMoves(int segment) => new($"segment {segment} never moves", run => !run.MovedSegments.Contains(segment));

    public static Expectation PredictsAbove(double ratio) =>
        new($"the first node's predicted peak exceeds {ratio:0%}", run => run.PredictedPeaks[0] > ratio);

    public static Expectation PredictsBelow(double ratio) =>
        new($"peaks are predicted, all below {ratio:0%}", run => run.PredictedPeaks.All(peak => peak > 0 && peak < ratio));

    public static Expectation WorstFallsBy(double ratio) =>
        new($"the worst node falls by {100 * ratio:0} points", run => run.WorstAtStart - run.WorstAtEnd >= ratio);

    public static Expectation EndsAtMost(double ratio) => new($"no node ends above {ratio:0%}", run => run.WorstAtEnd <= ratio);

    /// <summary>The first sign counts, so that a plan or an alert from before the growth began does not pass for a warning.</summary>
    public static Expectation MemoryWarning(string node, int from, int by) => new(
        $"the first plan, or memory alert for {node}, comes between minutes {from} and {by}",
        run => run.Alerts.Where(a => a.Text.Contains(node) && a.Text.Contains("memory", StringComparison.OrdinalIgnoreCase))
            .Select(a => (double?)a.Minute)
            .Concat(run.Proposed.Select(p => (double?)Scenario.MinuteOf(p.MadeAt)))
            .Min() is { } first && first >= from && first <= by);
}
