using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Scoring;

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

    /// <summary>A shard's latest load as a ratio of the sharding threshold.</summary>
    public double RatioOf(ShardId shard) => Newest.Sum(LoadRole.Lead, Owned.Of(shard)) / ThresholdMillicores;

    /// <summary>The names of the nodes and shards whose latest CPU load exceeds their limit.</summary>
    public HashSet<string> OverLimit() =>
    [
        .. Members.Zip(Latest()).Where(node => node.Second > ComfortZone).Select(node => node.First.Member.Name),
        .. Map.Shards.Where(shard => alive.Contains(LeaderOf(shard)) && RatioOf(shard.Id) > 1).Select(shard => shard.Id.ToString()),
    ];

    /// <summary>Each node's latest CPU utilisation; NaN if it is unknown.</summary>
    public double[] Latest() =>
    [
        .. Members.Zip(OfSegments(), (node, ofSegments) => node switch
        {
            { Alive: false } => double.NaN,
            { LatestMillicores: { } used } => Ratio(used, node.Member.Capacity.CpuMillicores),
            _ => ofSegments,
        }),
    ];

    // Each node's CPU utilisation without passing keyless work.
    private double[] OfSegments()
    {
        var loads = Members.ToDictionary(n => n.Member.Id, n => n.BaseMillicores);
        foreach (var shard in Map.Shards)
        {
            foreach (var node in shard.Replicas.Where(loads.ContainsKey))
            {
                loads[node] += Newest.Sum(node == LeaderOf(shard) ? LoadRole.Lead : LoadRole.Follow, Owned.Of(shard.Id));
            }
        }

        return [.. Members.Select(node => Ratio(node.Alive ? loads[node.Member.Id] : 0, node.Member.Capacity.CpuMillicores))];
    }
}
