using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The read model of what is hot. The pages, the top bar, the list of clusters and the command line all ask it. Pure.</summary>
internal sealed class HotSpots
{
    public static readonly HotSpots None = new([], []);

    private readonly ClusterTerms terms;
    private readonly Dictionary<ShardId, NodeRow> leaders = [];

    public HotSpots(IReadOnlyList<NodeRow> nodes, IReadOnlyList<ShardRow> shards)
    {
        terms = ClusterTerms.Of(nodes);
        foreach (var node in nodes)
        {
            foreach (var shard in node.Leads)
            {
                leaders[shard] = node;
            }
        }

        // A node that has just started is busy with itself. In a new cluster without keys that is no hot spot.
        var isUnused = shards.All(shard => shard.Keys == 0) && !nodes.Any(node => node.Dimensions.Any(use => double.IsFinite(use.Peak)));
        var ofNodes = nodes.Where(node => node.State == NodeHealth.Alive).SelectMany(node => ByUrgency(node.Dimensions
            .Where(use => !use.Evicts && !(isUnused && use.Name == "cpu")).Select(use => HotSpot.Of(node, use))).Take(1));
        var ofShards = shards.Select(Of).Where(spot => spot.Shard is not null);
        Ranked = [.. ByUrgency(Merge([.. ofNodes], [.. ofShards], shards))];
    }

    /// <summary>Most urgent first: over the limit now, then by when the limit is exceeded, then by how close it comes.</summary>
    public IReadOnlyList<HotSpot> Ranked { get; }

    /// <summary>One for each problem.</summary>
    public IReadOnlyList<HotSpot> Hot => [.. Ranked.Where(spot => spot.IsHot)];

    /// <summary>The first hot spot, or else what is forecast to come closest to its limit; null without either.</summary>
    public HotSpot? Leading => Ranked.FirstOrDefault(spot => spot.IsHot || double.IsFinite(spot.Peak));

    /// <summary>"2 hot spots predicted"; null if nothing is hot.</summary>
    public string? Count => (Ranked.Count(spot => spot.IsOverNow), Hot.Count) switch
    {
        (_, 0) => null,
        (0, var all) => $"{Show.Of(all, "hot spot")} predicted",
        var (active, all) => Show.Of(active, "active hot spot") + (all > active ? $", {all - active} more predicted" : ""),
    };

    /// <summary>A primary is its shard, and has one limit: its comfort zone, unless the sharding threshold is lower.</summary>
    public HotSpot Of(ShardRow shard) =>
        PrimaryOf(shard) is var (node, cpu) ? HotSpot.Of(node, cpu) : HotSpot.Of(shard, terms);

    /// <summary>The row with the figures and the verdict of <see cref="Of"/>, in millicores.</summary>
    public ShardRow Judged(ShardRow shard)
    {
        if (PrimaryOf(shard) is not var (node, cpu))
        {
            return shard;
        }

        var (spot, capacity) = (HotSpot.Of(node, cpu), node.Capacity.CpuMillicores);
        return shard with
        {
            Now = spot.Now * capacity,
            Peak = spot.Peak * capacity,
            PeakAt = spot.PeakAt,
            Threshold = spot.Limit * capacity,
            CrossesAt = spot.ExceedsAt,
        };
    }

    private static IEnumerable<HotSpot> ByUrgency(IEnumerable<HotSpot> spots) => spots
        .Where(spot => double.IsFinite(spot.Severity))
        .OrderBy(spot => spot.IsOverNow ? DateTimeOffset.MinValue : spot.ExceedsAt ?? DateTimeOffset.MaxValue)
        .ThenBy(spot => spot.IsHot && spot.Shard is not null)
        .ThenByDescending(spot => !spot.IsHot && spot.RiskAt is not null)
        .ThenByDescending(spot => spot.Severity);

    private static bool AreOverTogether(HotSpot node, ShardRow shard)
    {
        var isShardOverNow = shard.Now > shard.Threshold;
        bool IsShardOver(DateTimeOffset at) => at == shard.PeakAt || (at >= shard.CrossesAt && at < shard.OverUntil);
        return (node.IsOverNow && isShardOverNow)
            || (node.IsHot && shard.CrossesAt is not null && node.Steps.Any(step => step.Load > node.Limit && IsShardOver(step.Start)));
    }

    private (NodeRow Node, DimensionUse Cpu)? PrimaryOf(ShardRow shard)
    {
        if (leaders.GetValueOrDefault(shard.Id) is not { IsPrimary: true, Capacity.CpuMillicores: > 0 } node
            || node.Dimensions.FirstOrDefault(use => use.Name == "cpu") is not { } cpu)
        {
            return null;
        }

        var isThresholdLower = shard.Threshold < cpu.ComfortZone * node.Capacity.CpuMillicores;
        return isThresholdLower && !HotSpot.Of(node, cpu).IsHot ? null : (node, cpu);
    }

    // The node stands for its shards, because its overload affects them all. But a measurement comes before a forecast.
    private List<HotSpot> Merge(List<HotSpot> nodes, List<HotSpot> shards, IReadOnlyList<ShardRow> rows)
    {
        var rowOf = rows.ToDictionary(row => row.Id);
        var led = shards.ToLookup(spot => leaders.GetValueOrDefault(spot.Shard!.Value)?.Name);
        var merged = new List<HotSpot>();
        var counted = new HashSet<HotSpot>(ReferenceEqualityComparer.Instance);
        foreach (var node in nodes)
        {
            var isCpu = node.Resource == HotSpot.Cpu;
            if (isCpu && terms.HasPrimaries && led[node.Name].Any())
            {
                continue;
            }

            var related = ByUrgency(led[node.Name].Where(spot => isCpu && AreOverTogether(node, rowOf[spot.Shard!.Value]))).ToList();
            counted.UnionWith(related);
            merged.Add(related is [{ IsOverNow: true } measured, .. var others] && !node.IsOverNow
                ? measured with { Related = [node, .. others] }
                : node with { Related = related });
        }

        return [.. merged, .. shards.Where(spot => !counted.Contains(spot))];
    }
}
