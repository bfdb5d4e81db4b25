using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Writes single findings. Times are UTC, and carry their date if it is not that of <c>now</c>.</summary>
internal static class FindingText
{
    /// <summary>What is wrong without the plan, when, and how badly. One sentence.</summary>
    public static string Problem(PlanFinding finding, DateTimeOffset now)
    {
        var (name, before) = (finding.Subject, Load(finding, finding.Before));
        return finding switch
        {
            { Kind: FindingKind.Saturation } => $"{name} is saturated: its estimated demand is {before}.",
            { Kind: FindingKind.HotSegment } => $"Segment {name} alone needs {before}, and no move can split it.",
            { Kind: FindingKind.Imbalance } =>
                $"Low priority: load is uneven; {name} peaks at {before}, and the average node at {Words.Percent(finding.Limit)}.",
            { Kind: FindingKind.SplitGroups } =>
                $"Low priority: split co-access groups cause {Words.Number(finding.Before)} cross-shard accesses a second.",
            { FullAt: { } full } => $"The memory of {name} is predicted to be full at about {Words.Time(full, now)}.",
            _ => $"{name} {Reaches(finding, now)}.",
        };
    }

    /// <summary>"is predicted to reach 83 % of its CPU at 09:00 (comfort zone 70 %)", without the plan.</summary>
    public static string Reaches(PlanFinding finding, DateTimeOffset now)
    {
        var (load, limit) = (Load(finding, finding.Before), Value(finding, finding.Limit));
        var peak = finding.Basis == FindingBasis.Measured && finding.PeakAt <= now ? $"is at {load}"
            : $"is predicted to reach {load} at {Words.Time(finding.PeakAt > now ? finding.PeakAt : now, now)}";
        return finding.SubjectKind == SubjectKind.Node
            ? $"{peak} (comfort zone {limit})"
            : $"{peak} (threshold {Words.Number(finding.Limit)})";
    }

    /// <summary>"83 %", "137 millicores".</summary>
    public static string Value(PlanFinding finding, double value) => finding.SubjectKind switch
    {
        SubjectKind.Node => Words.Percent(value),
        SubjectKind.Cluster => Words.Number(value),
        _ => Words.Millicores(value),
    };

    /// <summary>"83 % of its CPU", "137 millicores".</summary>
    public static string Load(PlanFinding finding, double value) =>
        Value(finding, value) + (finding.SubjectKind == SubjectKind.Node ? $" of its {Of(finding.Resource)}" : "");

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

    public static string Of(SizingAdvice advice, DateTimeOffset now)
    {
        var (one, many) = advice.HasPrimaries ? ("primary", "primaries") : ("node", "nodes");
        var size = $"the cluster needs {advice.Needed} {(advice.Needed == 1 ? one : many)} and has {advice.Up} up";
        var resource = advice.Resource is null ? "" : $" of {Words.Of(advice.Resource)}";
        var figures = $"Predicted demand is {Words.Amount(advice.Resource, advice.Demand)}{resource} at {Words.Time(advice.At, now)}, "
            + $"and one {one} provides {Words.Amount(advice.Resource, advice.Each)} "
            + $"within its comfort zone ({Words.Percent(advice.ComfortZone)}).";
        return advice.Needed > advice.Up
            ? $"Too small: {size}. Add {advice.Needed - advice.Up}; rebalancing cannot fix this. {figures}"
            : $"Too large: {size}. {figures}";
    }
}
