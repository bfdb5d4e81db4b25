using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Explaining;

/// <summary>Derives the findings from a placement and its baseline.</summary>
internal static class Diagnosis
{
    private const int MaxFindings = 20;

    /// <summary>
    /// The overloads, one per cause: first those that the placement relieves, the earliest first, then those that it leaves or adds. Each
    /// is followed by its segment, if that is too hot by itself.
    /// </summary>
    public static IReadOnlyList<PlanFinding> Overloads(Evaluation after, int steps)
    {
        var before = after.Baseline;
        double Severity(Subject subject) => Math.Max(before.Peak(subject, steps), after.Peak(subject, steps)) / subject.Limit;

        // A hot shard, its primary and its replica are one cause. The node tells it best, in per cent of its CPU.
        var causes = after.Model.Subjects.Where(subject => Severity(subject) > 1 && IsAsked(before, subject))
            .GroupBy(s => (s.Resource, Shard: MainShard(before.Peak(s, steps) > s.Limit ? before : after, s, steps)))
            .Select(cause => cause.MaxBy(subject => (subject.IsNode, Severity(subject)))!)
            .OrderByDescending(subject => Benefit.IsRelieved(after, subject, steps))
            .ThenByDescending(subject => FirstLikely(before, subject, steps) >= 0)
            .ThenByDescending(subject => before.IsHot(subject, steps))
            .ThenBy(subject => (uint)before.FirstOver(subject))
            .ThenByDescending(subject => (subject.IsNode, Severity(subject))).ToList();
        var remaining = causes.Where(subject => after.Peak(subject, steps) > subject.Limit)
            .OrderByDescending(s => after.Peak(s, steps) / s.Limit);
        var listed = causes.Take(MaxFindings / 2).Union(remaining.Take(MaxFindings / 2));
        return [.. listed.SelectMany(subject => new[] { Of(after, subject, steps), HotSegment(after, subject, steps) })
            .OfType<PlanFinding>().Distinct()];
    }

    /// <summary>The subject that comes closest to its limit; null in an empty cluster.</summary>
    public static PlanFinding? Busiest(Evaluation placement, int steps) =>
        placement.Model.Subjects.Where(subject => subject.IsLimited && IsAsked(placement, subject))
            .MaxBy(subject => (placement.Peak(subject, steps) / subject.Limit, subject.IsNode)) is { } busiest
                ? Of(placement, busiest, steps)
                : null;

    public static PlanFinding SplitGroups(Evaluation after) => new(
        FindingKind.SplitGroups, SubjectKind.Cluster, "", FindingResource.Network, after.Model.Input.Now, after.Model.Input.Now, 0,
        Benefit.CrossShardRate(after.Baseline), Benefit.CrossShardRate(after), FindingBasis.Measured);

    /// <summary>One subject's likely peak without and with the changes. An overload that is not likely is a risk.</summary>
    public static PlanFinding Of(Evaluation after, Subject subject, int steps)
    {
        var (byScore, likely) = (OfScores(after, subject, steps), after.WithoutMargin);
        if (likely == after || subject.Resource is not null)
        {
            return byScore;
        }

        var (own, first) = (likely.Model.Subjects[subject.Index], FirstLikely(after.Baseline, subject, steps));
        var finding = OfScores(likely, own, steps);
        var isMeasured = byScore.Basis == FindingBasis.Measured || byScore.Kind == FindingKind.Saturation;
        if (first < 0 && !isMeasured && byScore.Before > byScore.Limit)
        {
            return byScore with { Kind = FindingKind.Risk, Likely = finding.Before };
        }

        var without = likely.Baseline;
        var range = Likelihood.RangeOf(without.SumOf(own), without.PeakStep(own, steps), after.Baseline.Peak(subject, steps));
        return finding with
        {
            Kind = isMeasured ? byScore.Kind : finding.Kind,
            Basis = isMeasured ? byScore.Basis : finding.Basis,
            At = isMeasured || first < 0 ? byScore.At : likely.Model.Field.Starts[first],
            Range = range.High - range.Low < 1e-6 ? null : range.In(subject.IsNode && subject.Capacity > 0 ? subject.Capacity : 1),
        };
    }

    /// <summary>Whether a subject carries one of the segments that the plan was asked for.</summary>
    public static bool IsAsked(Evaluation placement, Subject subject) => placement.Model.Input.Only is not { } only
        || only.Any(segment => placement.Model.ShardsOf(subject).Contains(placement.OwnerOf(segment.Value)));

    private static int FirstLikely(Evaluation placement, Subject subject, int steps)
    {
        var isOverNow = placement.Model.Input.Scores.OverNow.Contains(subject.Name);
        var likely = placement.WithoutMargin;
        var first = Likelihood.FirstOver(likely.SumOf(likely.Model.Subjects[subject.Index]), subject.Limit, isOverNow);
        return first < steps ? first : -1;
    }

    private static PlanFinding OfScores(Evaluation after, Subject subject, int steps)
    {
        var (before, model, board) = (after.Baseline, after.Model, after.Model.Input.Scores);
        var unit = subject.IsNode && subject.Capacity > 0 ? subject.Capacity : 1;
        var (peak, first) = (before.PeakStep(subject, steps), before.FirstOver(subject) is >= 0 and var over && over < steps ? over : -1);
        var isMeasured = board.Reactive is not null || (first == 0 && subject.Resource is null && board.OverNow.Contains(subject.Name)
            && model.ShardsOf(subject).Any(shard => board.Outlook.Raised.Contains(model.Map.Shards[shard].Id)));
        var kind = subject is { IsNode: true, Resource: null } && model.Members[subject.Owner].IsSaturated && first == 0
            ? FindingKind.Saturation
            : first >= 0 || after.Peak(subject, steps) > subject.Limit ? FindingKind.Overload
            : FindingKind.Busiest;
        return new PlanFinding(
            kind, subject.IsNode ? SubjectKind.Node : SubjectKind.Shard, subject.Name, ResourceOf(subject.Resource),
            model.Field.Starts[first >= 0 ? first : peak], model.Field.Starts[peak], subject.IsNode ? board.ComfortZone : subject.Limit,
            before.Scores(subject)[peak] / unit, after.Peak(subject, steps) / unit,
            isMeasured ? FindingBasis.Measured : FindingBasis.Forecast)
        {
            Measured = (isMeasured || first == 0) && subject is { IsNode: true, Resource: null }
                ? model.Members[subject.Owner].Use?.CpuMillicores / unit : null,
            FullAt = subject.Resource != NodeResource.Memory ? null
                : board.Resources.FirstOrDefault(
                    course => course.Node == model.Members[subject.Owner].Member.Id && course.FullAt is not null)?.FullAt,
        };
    }

    private static FindingResource ResourceOf(NodeResource? resource) => resource switch
    {
        NodeResource.Memory => FindingResource.Memory,
        NodeResource.Disk => FindingResource.Disk,
        NodeResource.Network => FindingResource.Network,
        _ => FindingResource.Cpu,
    };

    // The shard that contributes most to a subject's peak.
    private static int MainShard(Evaluation placement, Subject subject, int steps)
    {
        var step = placement.PeakStep(subject, steps);
        return placement.Model.ShardsOf(subject).DefaultIfEmpty(-1 - subject.Index).MaxBy(shard =>
            shard < 0 ? 0
                : placement.SegmentsOf(shard).Sum(segment => subject.Field.Means(placement.RoleOf(subject, shard), segment)[step]));
    }

    private static PlanFinding? HotSegment(Evaluation after, Subject subject, int steps)
    {
        var board = after.Model.Input.Scores;
        if (subject.Resource is not null || after.Peak(subject, steps) <= subject.Limit)
        {
            return null;
        }

        // The advice to change an application needs a measurement or a likely forecast. A saturated node's demand is only assumed.
        var (limit, field) = (Math.Min(subject.Limit, board.ThresholdMillicores), after.WithoutMargin.Model.Field);
        bool IsLikelyOver(int segment) =>
            Likelihood.FirstOver(LoadSum.Of(board.Sustained().Likely().Field, LoadRole.Lead, [segment]), limit, isOverNow: false) >= 0;
        var hottest = after.CarriedBy(subject).Where(held => held.Role == LoadRole.Lead && board.Segments[held.Segment].Peak > limit)
            .Select(held => (Score: board.Segments[held.Segment], Sum: LoadSum.Of(field, LoadRole.Lead, [held.Segment])))
            .Where(segment => segment.Score.Now > limit || IsLikelyOver(segment.Score.Segment.Value))
            .Select(segment => (segment.Score.Segment, Loads: segment.Sum.Means.ToArray())).ToList();
        if (hottest.Count == 0)
        {
            return null;
        }

        var (id, loads) = hottest.MaxBy(segment => segment.Loads.Max());
        var peak = Scorer.PeakStep(loads, loads.Length);
        return new PlanFinding(
            FindingKind.HotSegment, SubjectKind.Segment, id.ToString(), FindingResource.Cpu, field.Starts[peak], field.Starts[peak], limit,
            loads[peak], loads[peak], Of(after, subject, steps).Basis);
    }
}
