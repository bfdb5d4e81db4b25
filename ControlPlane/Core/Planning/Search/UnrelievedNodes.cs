using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Steering;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>
/// Nodes as they are while moves are under way. A plan counts those moves as done, but a transfer of leadership is made at once: it must not go to a node that only has room on paper,
/// nor with a shard that is only light on paper.
/// </summary>
internal sealed class UnrelievedNodes
{
    private readonly NodeRisks now;
    private readonly HashSet<int> sources;

    private UnrelievedNodes(NodeRisks now, HashSet<int> sources) => (this.now, this.sources) = (now, sources);

    /// <summary>With the leaders of a placement; null where no move is still to arrive, or nothing is measured.</summary>
    public static UnrelievedNodes? Of(PlanningInput input, Evaluation layout)
    {
        var (board, leaving) = (input.Scores, input.UnderWay.Where(m => !m.HasArrived).Select(m => m.From).ToHashSet());
        if (leaving.Count == 0 || board.Nowcast is not { } nowcast)
        {
            return null;
        }

        var shards = Enumerable.Range(0, board.Map.Shards.Length);
        var nodes = new UnrelievedNodes(new NodeRisks(nowcast, board.Map, board.Members, board.ComfortZone), [.. shards.Where(s => leaving.Contains(board.Map.Shards[s].Id))]);
        foreach (var shard in shards.Where(s => layout.LeaderOf(s) != nodes.now.LeaderOf(s)))
        {
            nodes.Transfer(shard, layout.LeaderOf(shard));
        }

        return nodes;
    }

    /// <summary>Lets another holder lead a shard.</summary>
    public void Transfer(int shard, int to)
    {
        if (now.LeaderOf(shard) >= 0 && to >= 0)
        {
            now.Transfer(shard, to);
        }
    }

    /// <summary>Whether a node would be over its limit with a shard until moves under way have taken load off one of the two.</summary>
    public bool HasNoRoomYet(int shard, int to)
    {
        var isConcerned = sources.Contains(shard);
        foreach (var held in now.HeldBy(to))
        {
            isConcerned |= sources.Contains(held);
        }

        return isConcerned && now.ExpectedWith(shard, to) > 1;
    }
}
