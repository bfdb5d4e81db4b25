using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Episodes;

/// <summary>Other owners of some segments, and other leaders of some shards.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
internal sealed record Shift(IReadOnlyDictionary<int, ShardId> Owners, IReadOnlyDictionary<int, NodeId> Leaders)
{
    public static readonly Shift None = new(new Dictionary<int, ShardId>(), new Dictionary<int, NodeId>());

    public static Shift Of(Plan plan, bool isUndone = false) => new(
        plan.Moves.DistinctBy(m => m.Segment).ToDictionary(m => (int)m.Segment.Value, m => isUndone ? m.From : m.To),
        plan.Transfers.DistinctBy(t => t.Shard).ToDictionary(t => (int)t.Shard.Value, t => isUndone ? t.From : t.To));

    public IEnumerable<int> SegmentsIn(ShardMap map) =>
        Enumerable.Range(0, map.SegmentCount).Where(s => Owners.ContainsKey(s) || Leaders.ContainsKey(map.Owners[s].Value));
}

/// <summary>What is measured, without any forecast. Arrays are in the order of the members.</summary>
internal sealed record ClusterLoad(
    ShardMap Map, IReadOnlyList<MemberLoad> Members, MeasuredLoad Measured, double ComfortZone, double ThresholdMillicores)
{
    private readonly IReadOnlySet<NodeId> alive = Placement.Alive(Members);

    public OwnedSegments Owned { get; } = OwnedSegments.Of(Map);

    public LoadSample Newest { get; } = Measured.Window?.Newest ?? new(TimeSpan.MaxValue, Measured.Cpu, Measured.FollowerCpu);

    /// <summary>An episode's seconds per real second. It is above 1 on a fast clock, and with a short live mean.</summary>
    public double Pace => LoadWindow.DefaultLasting / (Measured.Window?.Lasting ?? LoadWindow.DefaultLasting);

    public static ClusterLoad Of(ScoreBoard b) => new(b.Map, b.Members, b.Measured, b.ComfortZone, b.ThresholdMillicores);

    public static double Ratio(double? used, double capacity) => capacity > 0 ? used / capacity ?? double.NaN : 0;

    public NodeId LeaderOf(ShardInfo shard) => Placement.LeaderOf(shard, alive);

    public double HarmAt(double utilisation) => SlowSeconds.Rate(utilisation, ComfortZone);

    /// <summary>Each node's latest CPU utilisation; NaN if it is unknown.</summary>
    public double[] Latest() =>
    [
        .. Members.Zip(Under(Shift.None, Newest), (node, ofSegments) => node switch
        {
            { Alive: false } => double.NaN,
            { LatestMillicores: { } used } => Ratio(used, node.Member.Capacity.CpuMillicores),
            _ => ofSegments,
        }),
    ];

    /// <summary>The CPU utilisation that each node would have had under another placement, without passing keyless work.</summary>
    public double[] Under(Shift shift, LoadSample sample)
    {
        var (loads, gained) =
            (Members.ToDictionary(n => n.Member.Id, n => n.BaseMillicores), shift.Owners.ToLookup(o => o.Value, o => o.Key));
        foreach (var shard in Map.Shards)
        {
            var segments = Owned.Of(shard.Id).Where(segment => !shift.Owners.ContainsKey(segment)).Concat(gained[shard.Id]);
            var leader = shift.Leaders.GetValueOrDefault(shard.Id.Value, LeaderOf(shard));
            foreach (var node in shard.Replicas.Where(loads.ContainsKey))
            {
                loads[node] += sample.Sum(node == leader ? LoadRole.Lead : LoadRole.Follow, segments);
            }
        }

        return [.. Members.Select(node => Ratio(node.Alive ? loads[node.Member.Id] : 0, node.Member.Capacity.CpuMillicores))];
    }
}
