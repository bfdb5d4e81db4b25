using System.Globalization;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Writes single findings. Times are UTC, and carry their date if it is not that of <c>now</c>.</summary>
internal static class FindingText
{
    /// <summary>What is wrong without the plan, when, and how badly. One sentence.</summary>
    public static string Problem(PlanFinding finding, DateTimeOffset now, ClusterTerms terms)
    {
        var (name, before) = (Subject(finding, terms), Load(finding, finding.Before, terms));
        return finding switch
        {
            { IsLowerBound: true } or { Kind: FindingKind.Saturation, Before: <= 1 } =>
                $"{name} is saturated: its demand is at least {before}.",
            { Kind: FindingKind.Saturation } => $"{name} is saturated: its estimated demand is {before}.",
            { Kind: FindingKind.HotSegment } => $"{Show.Sentence(name)} alone needs {before}, and no move can split it.",
            { Kind: FindingKind.Imbalance } =>
                $"Low priority: load is uneven; {name} peaks at {before}, and the average node at {Words.Percent(finding.Limit)}.",
            { Kind: FindingKind.SplitGroups } =>
                $"Low priority: split co-access groups cause {Words.Number(finding.Before)} cross-shard accesses a second.",
            { Recurrence: { } past } => $"{name}, with its present keys, was above {Load(finding, past.Level, terms)} {Days(past)}, "
                + $"and peaked at {Value(finding, finding.Before, terms)}.",
            { FullAt: { } full } => $"The memory of {name} is predicted to be full at about {Words.Time(full, now)}.",
            _ => $"{name} {Reaches(finding, now, terms)}.",
        };
    }

    /// <summary>"n3", "s-07", "slot 4128 ({tenant-3})" or "segment 258".</summary>
    public static string Subject(PlanFinding finding, ClusterTerms terms)
    {
        if (finding.Kind != FindingKind.HotSegment)
        {
            return finding.SubjectKind == SubjectKind.Node ? finding.Subject : terms.Shard(finding.Subject);
        }

        var segment = int.Parse(finding.Subject, CultureInfo.InvariantCulture);
        return terms.KeyGroups().Segments.GetValueOrDefault(segment) is { } slot
            ? $"slot {slot.Slot}{(slot.Name is null ? "" : $" ({slot.Name})")}" : terms.Segment(segment);
    }

    /// <summary>"is predicted to reach 83 % of its CPU at 09:00 (range 76 % to 90 %, comfort zone 70 %)", without the plan.</summary>
    public static string Reaches(PlanFinding finding, DateTimeOffset now, ClusterTerms terms)
    {
        var (load, limit) = (Load(finding, finding.Before, terms), Value(finding, finding.Limit, terms));
        var note = finding.SubjectKind == SubjectKind.Node ? $"comfort zone {limit}"
            : $"threshold {(terms.HasCapacity ? limit : Words.Number(finding.Limit))}";
        if (finding.Basis == FindingBasis.Measured && finding.PeakAt <= now)
        {
            return finding.Measured is { } measured && Math.Abs(measured - finding.Before) >= PlanLimits.Margin
                ? $"is at {Words.Percent(measured)}, and needs an estimated {load} ({note})" : $"is at {load} ({note})";
        }

        var at = Words.Time(finding.PeakAt > now ? finding.PeakAt : now, now);
        if (finding.Kind == FindingKind.Risk)
        {
            // The mean of a load with rare, large bursts can exceed its upper bound.
            var likely = finding.Likely is { } peak && peak < finding.Before ? $"likely peak {Value(finding, peak, terms)}, " : "";
            return $"may reach {load} at {at} ({likely}{note})";
        }

        if (finding.Measured >= Math.Max(PlanLimits.Full, finding.Before))
        {
            return $"is at {Load(finding, finding.Measured.Value, terms)} ({note})";
        }

        var already = finding.Measured >= PlanLimits.Full ? $"is at {Words.Percent(finding.Measured.Value)}, and " : "";
        var range = Of(finding.Range, value => Value(finding, value, terms)) is { } span ? $"range {span}, " : "";
        return $"{already}is predicted to reach {load} at {at} ({range}{note})";
    }

    /// <summary>"76 % to 90 %"; null without a range, or if its ends look the same.</summary>
    public static string? Of(PeakRange? range, Func<double, string> show) =>
        range is null || show(range.Low) == show(range.High) ? null : $"{show(range.Low)} to {show(range.High)}";

    /// <summary>"83 %", "137 millicores".</summary>
    public static string Value(PlanFinding finding, double value, ClusterTerms terms) => finding.SubjectKind switch
    {
        SubjectKind.Node => Words.Percent(value),
        SubjectKind.Cluster => Words.Number(value),
        _ => terms.PlainLoad(value),
    };

    /// <summary>"83 % of its CPU", "137 millicores".</summary>
    public static string Load(PlanFinding finding, double value, ClusterTerms terms) => Value(finding, value, terms)
        + (finding.SubjectKind == SubjectKind.Node ? $" of its {Of(finding.Resource)}" : terms.OfCpu);

    public static string Of(FindingResource resource) => Words.Of(resource switch
    {
        FindingResource.Memory => NodeResource.Memory,
        FindingResource.Disk => NodeResource.Disk,
        FindingResource.Network => NodeResource.Network,
        _ => null,
    });

    /// <summary>Why planning has no forecast, as a clause.</summary>
    public static string? Of(ForecastGap? gap) => gap switch
    {
        null => null,
        ForecastGap.Expired => "the last forecast is more than a day old",
        ForecastGap.OtherSegments => "the last forecast is for another number of segments",
        _ => "there is no forecast yet",
    };

    public static string Of(Shortage size, DateTimeOffset now) =>
        $"Too small: the cluster needs {size.Needed} {(size.HasPrimaries ? "primaries" : "nodes")} "
        + $"{(size.At > now ? $"at {Words.Time(size.At, now)}" : "now")} and has {size.Up} up, "
        + $"limited by {(size.Resource is null ? "CPU" : Words.Of(size.Resource))}. "
        + $"Add {size.Needed - size.Up}; rebalancing cannot fix this.";

    private static string Days(Recurrence past)
    {
        if (past.OfDays == 1)
        {
            return "in the last 24 hours";
        }

        return $"on {(past.Days == past.OfDays ? "each" : past.Days)} of the last {past.OfDays} days";
    }
}
