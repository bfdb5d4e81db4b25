using ShardConsole.ControlPlane.Core.Planning.Model;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>
/// The nodes as they are while moves are under way. A plan counts those moves as done, but a leader transfer is made at once, so it needs
/// room that is there already.
/// </summary>
internal sealed class UnrelievedNodes(Evaluation placement, HashSet<int> sources)
{
    private Evaluation now = placement;

    /// <summary>Null if no move is still to arrive.</summary>
    public static UnrelievedNodes? Of(PlanningInput input)
    {
        var (arrived, pending) = (input.UnderWay.Where(move => move.HasArrived), input.UnderWay.Where(move => !move.HasArrived).ToList());
        if (pending.Count == 0)
        {
            return null;
        }

        var now = Evaluation.Of(input with { UnderWay = [.. arrived] });
        return new(now, [.. pending.Select(move => now.Model.IndexOf(move.From))]);
    }

    public void Transfer(int shard, int to) => now = With(shard, to);

    /// <summary>Whether a node would exceed its limit with a shard until the moves have taken load off one of the two.</summary>
    public bool HasNoRoomYet(int shard, int to) => (sources.Contains(shard) || sources.Overlaps(now.Model.Hosted[to]))
        && now.Model.Resources[to][0] is var cpu && With(shard, to).SumOf(cpu).Mean(0) > cpu.Limit;

    private Evaluation With(int shard, int to) =>
        now.LeaderOf(shard) is >= 0 and var from && from != to ? now.With([Change.Transfer(shard, from, to)]) : now;
}
