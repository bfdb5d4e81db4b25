using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;

namespace ShardConsole.ControlPlane.Core.Planning.Solver;

/// <summary>
/// Gives each node that misses a goal, the worst first, the allowed change that saves the most harm per price, and repeats that until
/// no change is left. A segment or a leadership moves at most once.
/// </summary>
internal sealed class GreedySearch(ClusterPlacement placement, Goal[] goals, PlanningOptions options)
{
    // A node compares this many shards that it can exchange segments with, and gives up after trying that many.
    private const int ComparedPartners = 4, TriedPartners = 32;

    private readonly ClusterModel model = placement.Model;
    private readonly ChangeRules rules = new(placement, options);
    private readonly CopyPrice price = new(placement.Model, options);
    private readonly Dictionary<int, string> obstacles = [];

    // A tenth of an average segment's share of a node. Many moves that save less would add up to nothing.
    private readonly double leastSaving = 0.1 * goals.Max(goal => goal.Targets.Count(target => target > 0)) / placement.Model.Owners.Length;

    /// <summary>By node, the rule that refused its best change. A node for which no change would save anything has no entry.</summary>
    public IReadOnlyDictionary<int, string> Obstacles => obstacles;

    /// <summary>Applies the changes to the placement.</summary>
    public void Run()
    {
        int before;
        do
        {
            // A node that has run out of changes may get new ones from those of the others.
            before = placement.Changes.Count;
            List<int> open = [.. Enumerable.Range(0, model.Members.Count)];
            while (open.Count > 0)
            {
                open = [.. open.OrderByDescending(HarmOf).Where(TryImprove)];
            }
        }
        while (placement.Changes.Count > before);
    }

    private double HarmOf(int node) => goals.Sum(goal => goal.Harm(node, placement.NodeLoad(goal.Column, node)));

    private double DeviationOf(Goal goal, int node) => goal.Deviation(node, placement.NodeLoad(goal.Column, node));

    private bool TryImprove(int node)
    {
        obstacles.Remove(node);
        var missed = goals.Where(goal => Math.Abs(DeviationOf(goal, node)) > goal.Tolerance).ToList();
        if (missed.Count == 0)
        {
            return false;
        }

        var choices = missed.SelectMany(goal => BestMoves(node, goal)).Append(BestAllowed(node, Transfers(node)));
        if (choices.OfType<Candidate>().MaxBy(candidate => candidate.SavedPerPrice) is not { } best)
        {
            return false;
        }

        rules.Count(best.Changes);
        Array.ForEach(best.Changes, placement.Apply);
        return true;
    }

    // A node above its target gives to the emptiest shards, and one below it takes from the fullest.
    private IEnumerable<Candidate> BestMoves(int node, Goal goal)
    {
        var gives = DeviationOf(goal, node) > 0;
        var partners = Enumerable.Range(0, model.ShardCount)
            .Where(shard => placement.LeaderOf(shard) is >= 0 and var leader && leader != node && goal.Targets[leader] > 0)
            .OrderBy(shard => gives ? Fullness(goal, shard) : -Fullness(goal, shard));
        IEnumerable<Candidate> MovesWith(int partner) => model.Hosted[node].Where(own => own != partner)
            .SelectMany(own => gives ? Moves(own, partner) : Moves(partner, own));

        return partners.Take(TriedPartners).Select(partner => BestAllowed(node, MovesWith(partner))).OfType<Candidate>()
            .Take(ComparedPartners);
    }

    // The leader counts twice, since it carries more of a shard's load than a follower.
    private double Fullness(Goal goal, int shard) =>
        DeviationOf(goal, placement.LeaderOf(shard)) + model.Holders[shard].Sum(node => DeviationOf(goal, node));

    private IEnumerable<Candidate> Moves(int source, int target)
    {
        var nodes = placement.NodesOf(Change.Move(0, source, target));
        return
            from segment in placement.SegmentsOf(source)
            let unit = rules.UnitOf(segment)
            where unit[0] == segment && model.Owners[segment] == source
            select Valued([.. unit.Select(member => Change.Move(member, source, target))], nodes);
    }

    private IEnumerable<Candidate> Transfers(int node) =>
        from shard in model.Input.LeadersStay ? [] : model.Hosted[node]
        let leader = placement.LeaderOf(shard)
        where leader >= 0 && leader == model.Leaders[shard]
        from follower in model.Holders[shard]
        where follower != leader && (node == leader || node == follower) && goals[0].Targets[follower] > 0
        select Valued([Change.Transfer(shard, leader, follower)], [leader, follower]);

    private Candidate Valued(Change[] changes, int[] nodes)
    {
        double saved = 0;
        foreach (var goal in goals)
        {
            foreach (var node in nodes)
            {
                var load = placement.NodeLoad(goal.Column, node);
                saved += goal.Harm(node, load) - goal.Harm(node, load + placement.Effect(changes, goal.Column, node));
            }
        }

        return new Candidate(changes, saved < leastSaving ? 0 : saved / price.Of(placement, changes));
    }

    private Candidate? BestAllowed(int node, IEnumerable<Candidate> candidates)
    {
        foreach (var candidate in candidates.Where(one => one.SavedPerPrice > 0).OrderByDescending(one => one.SavedPerPrice))
        {
            if (rules.WhyNot(candidate.Changes) is not { } reason)
            {
                return candidate;
            }

            obstacles.TryAdd(node, reason);
        }

        return null;
    }

    private sealed record Candidate(Change[] Changes, double SavedPerPrice);
}
