using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Text;

/// <summary>
/// A shard or one resource of a node, compared with its limit. Loads are ratios of a node's capacity, and NaN where unknown.
/// </summary>
/// <param name="ExceedsAt">Start of the first forecast step over the limit; null if no overload is likely.</param>
internal sealed record HotSpot(
    string Name, string Link, double Now, double Peak, DateTimeOffset? PeakAt, double Limit, DateTimeOffset? ExceedsAt)
{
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

    public string LimitName { get; private init; } = Glossary.ComfortZone.Name;

    /// <summary>No node has a CPU capacity, so its loads are multiples of the sharding threshold.</summary>
    public bool IsOfThreshold { get; private init; }

    public bool IsOverNow => Now > Limit;

    public bool IsHot => IsOverNow || ExceedsAt is not null;

    public bool OutlastsPlan => PeakAfterPlan > Limit;

    public GlossaryEntry LimitTerm => Shard is null ? Glossary.ComfortZone : Glossary.ShardingThreshold;

    /// <summary>The sentence up to the limit's name: "n3 is predicted to exceed its CPU".</summary>
    public string Opening => $"{Name} {(IsOverNow ? "exceeds" : "is predicted to exceed")} its {Resource}".TrimEnd();

    private double Severity => double.MaxNumber(Now, Peak) / Limit;

    /// <summary>
    /// Every shard and live node, most urgent first: over the limit now, then by when the limit is exceeded, then by how close it comes.
    /// A node comes before a shard at the same time, and before a predicted hot spot that it leads, because its overload affects all
    /// its shards. A hot node that leads only one shard stands for that shard too.
    /// </summary>
    public static IReadOnlyList<HotSpot> Rank(IReadOnlyList<NodeRow> nodes, IEnumerable<ShardRow> shards)
    {
        var terms = ClusterTerms.Of(nodes);
        var alive = nodes.Where(node => node.State == NodeHealth.Alive).ToList();
        var ranked = ByUrgency(alive
            .SelectMany(node => ByUrgency(node.Dimensions.Where(use => !use.Evicts).Select(use => Of(node, use))).Take(1))
            .Concat(shards.Select(shard => Of(shard, terms)))).ToList();
        var hotNodes = ranked.Where(spot => spot is { Resource: "CPU", IsHot: true }).ToLookup(spot => spot.Name);
        var soleLeaders = alive.Where(node => node.Leads.Count == 1)
            .SelectMany(node => hotNodes[node.Name], (node, spot) => (Shard: node.Leads[0], Spot: spot))
            .ToLookup(p => p.Shard, p => p.Spot);
        ranked.RemoveAll(spot => spot.Shard is { } id && soleLeaders[id].Any(leader => leader.IsOverNow || !spot.IsOverNow));
        if (ranked is [{ Shard: { } first, IsOverNow: false }, ..] && alive.Find(node => node.Leads.Contains(first)) is { } leader
            && ranked.Find(spot => spot is { Resource: "CPU", IsHot: true } && spot.Name == leader.Name) is { } overloaded)
        {
            ranked.Remove(overloaded);
            ranked.Insert(0, overloaded);
        }

        return ranked;
    }

    public static HotSpot Of(ShardRow shard, ClusterTerms? terms = null)
    {
        terms ??= ClusterTerms.OwnNodes;
        var whole = terms.HasCapacity ? terms.Capacity : shard.Threshold;
        return new(
            terms.Shard(shard.Id), Urls.HeatmapOf(shard.Id), shard.Now / whole, shard.Peak / whole, shard.PeakAt, shard.Threshold / whole,
            shard.CrossesAt)
        {
            Shard = shard.Id,
            Range = shard.Range?.In(whole),
            RiskAt = shard.RiskAt,
            IsOfThreshold = !terms.HasCapacity,
            LimitName = terms.Say(Glossary.ShardingThreshold.Name),
            PeakAfterPlan = shard.PeakAfterPlan / whole,
            StepsAfterPlan = [.. shard.PerStepAfterPlan.Select(load => load / whole)],
        };
    }

    /// <summary>One of its loads: "130 %" or "5.46×".</summary>
    public string Text(double load) => IsOfThreshold ? Show.Times(load) : Show.Percent(load);

    /// <summary>The sentence after the limit's name. Measured load takes precedence over the forecast.</summary>
    public string Ending(DateTimeOffset now, DisplayZone zone) =>
        IsOverNow ? $" ({Text(Now)} now)"
        : ExceedsAt > now ? $" at {zone.When(ExceedsAt, now)}"
        : double.IsFinite(Now) ? $" shortly ({Text(Now)} now)" : " shortly";

    /// <summary>"s-07 is predicted to exceed its sharding threshold at 08:55". Only for one that <see cref="IsHot"/>.</summary>
    public string Describe(DateTimeOffset now, DisplayZone zone) => $"{Opening} {LimitName}{Ending(now, zone)}";

    /// <summary>"n3 may exceed its comfort zone at 08:55, and reach up to 83 %". Only for one with a <see cref="RiskAt"/>.</summary>
    public string DescribeRisk(DateTimeOffset now, DisplayZone zone) =>
        $"{Name} may exceed its {LimitName} {(RiskAt > now ? $"at {zone.When(RiskAt, now)}" : "shortly")}, "
        + $"and reach up to {Text(Range?.High ?? Peak)}";

    private static HotSpot Of(NodeRow node, DimensionUse use)
    {
        List<(DateTimeOffset Start, double Load)> steps = [.. node.CpuStarts.Zip(use.PerStep)];
        var first = steps.FindIndex(step => step.Load > use.ComfortZone);
        var exceedsAt = first >= 0 ? steps[first].Start : use.Peak > use.ComfortZone ? use.PeakAt : null;

        // Plans are scored for CPU only.
        var isPlanned = use.Name == "cpu" && node.CpuPeaksAfterPlan.Count > 0;
        return new HotSpot(
            node.Name, Urls.Node(node.Name), use.Now, use.Peak, use.PeakAt, use.ComfortZone, use.RiskAt is null ? exceedsAt : null)
        {
            Range = use.Range,
            RiskAt = use.RiskAt,
            Resource = ComfortWords.NameOf(use.Name),
            PeakAfterPlan = isPlanned ? use.PeakAfterPlan : double.NaN,
            Steps = steps,
            StepsAfterPlan = isPlanned ? [.. node.CpuPeaksAfterPlan.Select(load => load / node.Capacity.CpuMillicores)] : [],
        };
    }

    private static IEnumerable<HotSpot> ByUrgency(IEnumerable<HotSpot> spots) => spots
        .Where(spot => double.IsFinite(spot.Severity))
        .OrderBy(spot => spot.IsOverNow ? DateTimeOffset.MinValue : spot.ExceedsAt ?? DateTimeOffset.MaxValue)
        .ThenBy(spot => spot.IsHot && spot.Shard is not null)
        .ThenByDescending(spot => !spot.IsHot && spot.RiskAt is not null)
        .ThenByDescending(spot => spot.Severity);
}
