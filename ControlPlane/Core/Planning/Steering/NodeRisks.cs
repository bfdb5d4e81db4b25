using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning.Steering;

/// <summary>
/// How near each node is to leaving its comfort zone within the <see cref="Nowcast"/>, as segments lie now: a move that is under way has relieved nobody yet. Nodes are indexes of
/// the members, shards of the map's. A transfer costs only the two sums that it changes.
/// </summary>
internal sealed class NodeRisks
{
    /// <summary>Standard deviations that a node keeps from its limit. Far more than data are copied for: a transfer costs next to nothing, and errors have long tails.</summary>
    private const double Deviations = 3;

    /// <summary>Largest standard deviation that counts, ratio of the limit. Beyond it rare bursts speak, which no distance is enough for: leadership would never come to rest.</summary>
    private const double MostSpread = 0.05;

    /// <summary>Least scale of what may come, ratio of the limit: of two nodes that are certainly just inside, the fuller one is still worse off.</summary>
    private const double LeastScale = 0.015;

    private readonly Nowcast nowcast;
    private readonly NearLoad[] loads;
    private readonly double[] limits;
    private readonly double[] before;
    private readonly double[] overloads;
    private readonly int[] leaders;
    private readonly int[][] holders;
    private readonly int[][] held;

    public NodeRisks(Nowcast nowcast, ShardMap map, IReadOnlyList<MemberLoad> members, double comfortZone)
    {
        this.nowcast = nowcast;
        var alive = Placement.Alive(members);
        var places = members.Select((m, i) => (m.Member.Id, i)).ToDictionary(p => p.Id, p => p.i);
        leaders = [.. map.Shards.Select(s => places.GetValueOrDefault(Placement.LeaderOf(s, alive), -1))];
        holders = [.. map.Shards.Select(s => s.Replicas.Where(places.ContainsKey).Select(r => places[r]).ToArray())];
        var byNode = holders.SelectMany((nodes, shard) => nodes.Select(node => (node, shard))).ToLookup(h => h.node, h => h.shard);
        held = [.. members.Select((_, n) => byNode[n].ToArray())];
        limits = [.. members.Select(m => m.Alive && m.Member.Capacity.CpuMillicores > 0 ? comfortZone * m.Member.Capacity.CpuMillicores : double.PositiveInfinity)];
        loads = [.. members.Select((m, n) => held[n].Aggregate(new NearLoad(m.BaseMillicores), (sum, s) => sum + (leaders[s] == n ? nowcast.Leading[s] : nowcast.Following[s])))];
        before = [.. members.Select((_, n) => Expected(n))];
        overloads = [.. members.Select((_, n) => FindOverload(n))];
    }

    /// <summary>Who leads a shard with the transfers made here; -1 where that is no member.</summary>
    public int LeaderOf(int shard) => leaders[shard];

    /// <summary>The nodes that hold a replica of a shard, its leader among them.</summary>
    public ReadOnlySpan<int> HoldersOf(int shard) => holders[shard];

    /// <summary>The shards that a node holds a replica of.</summary>
    public ReadOnlySpan<int> HeldBy(int node) => held[node];

    /// <summary>What leading a shard costs now, ratio of its leader's limit.</summary>
    public double Weight(int shard) => nowcast.Leading[shard].Measured / limits[leaders[shard]];

    /// <summary>What a node carries now, ratio of its limit; 0 where it has none. So are the next three.</summary>
    public double Measured(int node) => loads[node].Measured / limits[node];

    /// <summary>What it is expected to carry.</summary>
    public double Expected(int node) => loads[node].Expected / limits[node];

    /// <summary>What it is expected to carry if it also leads a shard that it follows.</summary>
    public double ExpectedWith(int shard, int node) => (loads[node] + nowcast.Leading[shard] - nowcast.Following[shard]).Expected / limits[node];

    /// <summary>What it may come to. Without a forecast that is what is measured.</summary>
    public double Reach(int node) => Expected(node) + (Deviations * Spread(node));

    /// <summary>The nodes that may pass their limit, the worst first.</summary>
    public IEnumerable<int> AtRisk() => Enumerable.Range(0, loads.Length).Where(n => Reach(n) > 1).OrderByDescending(n => overloads[n]);

    /// <summary>What a node is expected to spend over its limit, minutes × ratio.</summary>
    public double Overload(int node) => overloads[node];

    /// <summary>Whether the transfers made here take a node over its limit, or further over it.</summary>
    public bool IsHarmed(int node) => Expected(node) > Math.Max(1, before[node]) + 1e-9;

    /// <summary>Lets another holder lead a shard.</summary>
    /// <returns>Overload that this saves; negative where it adds some.</returns>
    public double Transfer(int shard, int to)
    {
        var (from, more) = (leaders[shard], nowcast.Leading[shard] - nowcast.Following[shard]);
        var both = overloads[from] + overloads[to];
        (loads[from], loads[to], leaders[shard]) = (loads[from] - more, loads[to] + more, to);
        (overloads[from], overloads[to]) = (FindOverload(from), FindOverload(to));
        return both - overloads[from] - overloads[to];
    }

    private double Spread(int node) => Math.Min(loads[node].Sd / limits[node], MostSpread);

    // E[max(0, X − 1)] of a logistic X with scale s is s·ln(1 + exp((mean − 1)/s)); its deviation is s·π/√3. It is convex, so evening two nodes out always lowers their sum, and its
    // tails are longer than a normal distribution's, as those of load are.
    private double FindOverload(int node)
    {
        var scale = double.Hypot(LeastScale, Spread(node) * Math.Sqrt(3) / Math.PI);
        var x = (Expected(node) - 1) / scale;
        return Nowcast.Span.TotalMinutes * scale * (Math.Max(0, x) + Math.Log(1 + Math.Exp(-Math.Abs(x))));
    }
}
