using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>
/// A shard or one resource of a node, compared with its limit. Loads are ratios of a node's capacity, and NaN where unknown.
/// </summary>
/// <param name="ExceedsAt">Start of the first forecast step over the limit; null if no overload is likely.</param>
internal sealed record HotSpot(
    string Name, string Link, double Now, double Peak, DateTimeOffset? PeakAt, double Limit, DateTimeOffset? ExceedsAt)
{
    public const string Cpu = "CPU";

    /// <summary>Null for a node.</summary>
    public ShardId? Shard { get; private init; }

    /// <summary>"CPU", "memory", "disk I/O" or "network"; null for a shard.</summary>
    public string? Resource { get; private init; }

    /// <summary>With the newest open plan; NaN without one.</summary>
    public double PeakAfterPlan { get; private init; } = double.NaN;

    /// <summary>A node's forecast steps. A shard's are in <see cref="ShardStrips"/>.</summary>
    public IReadOnlyList<(DateTimeOffset Start, double Load)> Steps { get; private init; } = [];

    /// <summary>The load of each forecast step with the newest open plan; empty without one.</summary>
    public IReadOnlyList<double> StepsAfterPlan { get; private init; } = [];

    /// <summary>Null if the peak has none.</summary>
    public PeakRange? Range { get; private init; }

    /// <summary>When it may exceed its limit, if that is possible but not likely.</summary>
    public DateTimeOffset? RiskAt { get; private init; }

    /// <summary>The shards, or the node, that the same load makes hot. They are not counted again.</summary>
    public IReadOnlyList<HotSpot> Related { get; init; } = [];

    /// <summary>No node has a CPU capacity, so its loads are multiples of the sharding threshold.</summary>
    public bool IsOfThreshold { get; private init; }

    public string LimitName => Shard is null ? "comfort zone" : "sharding threshold";

    public bool IsOverNow => Now > Limit;

    public bool IsHot => IsOverNow || ExceedsAt is not null;

    public bool OutlastsPlan => PeakAfterPlan > Limit;

    /// <summary>Its highest load as a multiple of its limit.</summary>
    public double Severity => double.MaxNumber(Now, Peak) / Limit;

    public static HotSpot Of(ShardRow shard, ClusterTerms terms)
    {
        var whole = terms.HasCapacity ? terms.Capacity : shard.Threshold;
        return new(
            terms.Shard(shard.Id), Urls.HeatmapOf(shard.Id), shard.Now / whole, shard.Peak / whole, shard.PeakAt, shard.Threshold / whole,
            shard.CrossesAt)
        {
            Shard = shard.Id,
            Range = shard.Range?.In(whole),
            RiskAt = shard.RiskAt,
            IsOfThreshold = !terms.HasCapacity,
            PeakAfterPlan = shard.PeakAfterPlan / whole,
            StepsAfterPlan = [.. shard.PerStepAfterPlan.Select(load => load / whole)],
        };
    }

    public static HotSpot Of(NodeRow node, DimensionUse use)
    {
        List<(DateTimeOffset Start, double Load)> steps = [.. node.CpuStarts.Zip(use.PerStep)];
        var first = steps.FindIndex(step => step.Load > use.ComfortZone);
        var exceedsAt = first >= 0 ? steps[first].Start : use.Peak > use.ComfortZone ? use.PeakAt : null;

        // Plans are scored for CPU only.
        var isPlanned = use.Name == "cpu" && node.CpuPeaksAfterPlan.Count > 0;
        return new HotSpot(
            node.Name, Urls.Node(node.Name), use.Now, use.Peak, use.PeakAt, use.ComfortZone, use.RiskAt is null ? exceedsAt : null)
        {

            // A peak above the forecast's range is the measured load.
            Range = use.Peak > use.Range?.High + 0.005 ? null : use.Range,
            RiskAt = use.RiskAt,
            Resource = ResourceName(use.Name),
            PeakAfterPlan = isPlanned ? use.PeakAfterPlan : double.NaN,
            Steps = steps,
            StepsAfterPlan = isPlanned ? [.. node.CpuPeaksAfterPlan.Select(load => load / node.Capacity.CpuMillicores)] : [],
        };
    }

    /// <summary>A dimension's name in a sentence.</summary>
    public static string ResourceName(string dimension) => dimension switch { "cpu" => Cpu, "disk" => "disk I/O", _ => dimension };

    /// <summary>One of its loads: "130 %" or "5.46×".</summary>
    public string Text(double load) => IsOfThreshold ? Show.Times(load) : Show.Percent(load);
}
