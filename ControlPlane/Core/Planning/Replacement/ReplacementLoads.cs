using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning.Replacement;

/// <summary>Predicted CPU of each node while replicas change their places. A node without scores or without a CPU capacity has NaN.</summary>
internal sealed class ReplacementLoads
{
    private readonly ScoreBoard? board;
    private readonly IReadOnlySet<NodeId> alive;
    private readonly LoadSum? none;
    private readonly Dictionary<NodeId, LoadSum> carried = [];
    private readonly Dictionary<ShardId, (LoadSum Lead, LoadSum Follow)> shards = [];
    private readonly Dictionary<NodeId, double> capacities = [];

    /// <param name="scores">Newest scores; null, or of another number of segments: nothing is known of anybody's load.</param>
    /// <param name="map">The map in force.</param>
    /// <param name="alive">Members that are alive.</param>
    public ReplacementLoads(ScoreBoard? scores, ShardMap map, IReadOnlySet<NodeId> alive)
    {
        this.alive = alive;
        board = scores?.Map.SegmentCount == map.SegmentCount ? scores : null;
        if (board is null)
        {
            return;
        }

        none = new LoadSum(board.Field);
        foreach (var shard in map.Shards)
        {
            shards[shard.Id] = (new LoadSum(board.Field), new LoadSum(board.Field));
        }

        for (var s = 0; s < map.SegmentCount; s++)
        {
            if (shards.TryGetValue(map.Owners[s], out var sums))
            {
                sums.Lead.Add(LoadRole.Lead, s);
                sums.Follow.Add(LoadRole.Follow, s);
            }
        }

        for (var i = 0; i < board.Members.Count; i++)
        {
            var member = board.Members[i].Member;
            carried[member.Id] = new LoadSum(board.Field, board.Nodes[i].BaseMillicores);
            capacities[member.Id] = member.Capacity.CpuMillicores;
        }

        foreach (var shard in map.Shards)
        {
            foreach (var node in shard.Replicas.Where(carried.ContainsKey))
            {
                carried[node].Add(Of(shard, node));
            }
        }
    }

    /// <summary>Predicted peak ÷ capacity of a node as replicas stand now.</summary>
    public double Ratio(NodeId node) => Known(node) ? carried[node].Scores().Max() / capacities[node] : double.NaN;

    /// <summary>The same if the node took the place that it has in <paramref name="after"/>, where it holds no replica of that shard yet.</summary>
    public double RatioWith(NodeId node, ShardInfo after)
    {
        if (!Known(node))
        {
            return double.NaN;
        }

        var scores = new double[board!.Field.StepCount];
        carried[node].PreviewExchange(scores, none!, Of(after, node));
        return scores.Max() / capacities[node];
    }

    /// <summary>A shard's replicas and leader become others.</summary>
    public void Change(ShardInfo before, ShardInfo after)
    {
        foreach (var node in before.Replicas.Union(after.Replicas).Where(carried.ContainsKey))
        {
            carried[node].Exchange(Of(before, node), Of(after, node));
        }
    }

    private bool Known(NodeId node) => carried.ContainsKey(node) && capacities[node] > 0;

    private LoadSum Of(ShardInfo shard, NodeId node) => Placement.RoleOf(node, shard, alive) switch
    {
        LoadRole.Lead => shards[shard.Id].Lead,
        LoadRole.Follow => shards[shard.Id].Follow,
        _ => none!,
    };
}
