namespace ShardConsole.ControlPlane.Core.Planning.Model;

/// <summary>Measures of a placement, over the first steps of the outlook.</summary>
internal static class Benefit
{
    /// <summary>Whether a subject was over its limit, and its peak falls by at least <see cref="PlanLimits.Margin"/>.</summary>
    public static bool IsRelieved(Evaluation after, Subject subject, int steps) =>
        after.Baseline.Peak(subject, steps) is var peak && peak > subject.Limit && Falls(subject, peak, after.Peak(subject, steps));

    /// <summary>The minutes of overload in the outlook that a placement ends or clearly eases, for the subject that gains most.</summary>
    public static double Minutes(Evaluation after, int steps) => Gains(after, steps).Select(gain => gain.Minutes).DefaultIfEmpty().Max();

    /// <summary>The minutes in which any shard or node exceeds its limit.</summary>
    public static double MinutesOver(Evaluation placement, int steps) => Enumerable.Range(0, steps)
        .Where(k => Array.Exists(placement.Model.Subjects, subject => placement.Scores(subject)[k] > subject.Limit))
        .Sum(k => placement.Model.Field.SpanMinutes[k]);

    /// <summary>The highest CPU utilisation of any node that takes load, and of their average; NaN if none has a capacity.</summary>
    public static (double Peak, double Mean) Utilisation(Evaluation placement, int steps)
    {
        var model = placement.Model;
        Subject[] nodes = [.. model.Resources.Select(r => r[0]).Where(cpu => cpu.IsLimited && model.Members[cpu.Owner].TakesLoad)];
        return nodes.Length == 0
            ? (double.NaN, double.NaN)
            : (nodes.Max(cpu => placement.Peak(cpu, steps) / cpu.Capacity),
                Enumerable.Range(0, steps).Max(k => nodes.Average(cpu => placement.Scores(cpu)[k] / cpu.Capacity)));
    }

    /// <summary>The highest utilisation of any node ÷ the highest average; NaN without load.</summary>
    public static double Imbalance(Evaluation placement, int steps) =>
        Utilisation(placement, steps) is { Mean: > 0 } use ? use.Peak / use.Mean : double.NaN;

    /// <summary>Co-accesses a second between segments of different shards.</summary>
    public static double CrossShardRate(Evaluation placement) =>
        placement.Model.Input.Links.Where(link => IsSplit(placement, link)).Sum(link => link.PerSecond);

    public static bool IsSplit(Evaluation placement, SegmentLink link) =>
        (placement.OwnerOf(link.One.Value), placement.OwnerOf(link.Other.Value)) is ( >= 0 and var one, >= 0 and var other) && one != other;

    private static IEnumerable<(Subject Subject, double Minutes)> Gains(Evaluation after, int steps) => after.Model.Subjects
        .Where(subject => IsRelieved(after, subject, steps))
        .Select(subject => (subject, Enumerable.Range(0, steps)
            .Where(k => after.Baseline.Scores(subject)[k] is var before && before > subject.Limit
                && (after.Scores(subject)[k] <= subject.Limit || Falls(subject, before, after.Scores(subject)[k])))
            .Sum(k => subject.Field.SpanMinutes[k])));

    // A shard has no real capacity, so far above its threshold it has to fall by a share of its load.
    private static bool Falls(Subject subject, double before, double after) =>
        before - after >= (PlanLimits.Margin * Math.Max(subject.Capacity, subject.IsNode ? 0 : before)) - 1e-6;
}
