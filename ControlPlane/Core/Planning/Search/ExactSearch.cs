using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>
/// Looks at every placement of the movable segments of a small cluster under every choice of leaders, branch and bound. Starts from a plan that the search found and replaces it where
/// a better one exists: less excess, or as little at less cost. Segments are placed one after the other, the heaviest first, and what is over the limits by then only grows (<see cref="DecidedLoads"/>).
/// </summary>
internal sealed class ExactSearch
{
    /// <summary>Most choices of leaders that are looked at: four shards with four replicas each. Of more only the one that the search made.</summary>
    private const int MostLeaderships = 256;

    private readonly PlanSearch search;
    private readonly PlanningOptions options;
    private readonly int[] movable;
    private readonly int[] home;
    private readonly LoadField field;
    private DecidedLoads decided = null!;
    private IReadOnlyList<PickedMove> best;
    private IReadOnlyList<PickedTransfer> bestTransfers;
    private double bestExcess;
    private double bestCost;

    private readonly bool linked;

    private ExactSearch(PlanSearch search, PlanningOptions options, LoadField field, int[] movable, bool linked)
    {
        (this.search, this.options, this.field, this.linked) = (search, options, field, linked);
        (best, bestTransfers) = ([.. search.Moves], [.. search.Transfers]);
        (bestExcess, bestCost) = (search.Excess, search.Cost);
        search.Clear();
        this.movable = [.. movable.OrderByDescending(s => Limited.PeakOf(search.Layout.AloneLeading(s))).ThenBy(s => s)];
        home = [.. this.movable.Select(search.Layout.OwnerOf)];
    }

    /// <summary>Improves what a search found; does nothing where there are too many placements. Ends where the search's budget does.</summary>
    public static void MaybeImprove(PlanSearch search, PlanningInput input, PlanningOptions options)
    {
        if (search.Layout.Shards.Length > options.ExactAssignments)
        {
            return;
        }

        var movable = Enumerable.Range(0, search.Layout.Map.SegmentCount).Where(search.Eligibility.MayMove).ToArray();
        double placements = Math.Pow(search.Layout.Shards.Length, movable.Length);
        if (placements > options.ExactAssignments)
        {
            return;
        }

        var (moves, excess, copying, cost) = (search.Moves.ToArray(), search.Excess, search.CostOfMoves, search.Cost);
        var exact = new ExactSearch(search, options, input.Scores.Field, movable, input.Links.Count > 0);
        var transfers = exact.bestTransfers;
        foreach (var leadership in Leaderships(new TransferSearch(search, input, options).Possible()).Prepend(transfers))
        {
            exact.Under(leadership);
        }

        Put(exact.bestTransfers, exact.best);
        search.Tidy();

        // The best may owe its lead to moves for later hours alone, which tidying has just dropped.
        if (search.Excess >= excess - exact.Slack && search.CostOfMoves >= copying && search.Cost > cost)
        {
            Put(transfers, moves);
        }

        void Put(IReadOnlyList<PickedTransfer> led, IReadOnlyList<PickedMove> moved)
        {
            search.Clear();
            led.ToList().ForEach(search.Take);
            search.Replace(moved);
        }
    }

    // Each choice of at most one transfer for each shard, the fewest first: their clients feel them.
    private static IEnumerable<IReadOnlyList<PickedTransfer>> Leaderships(IReadOnlyList<PickedTransfer> possible)
    {
        PickedTransfer[][] byShard = [.. possible.GroupBy(t => t.Shard).Select(g => g.ToArray())];
        return byShard.Aggregate(1.0, (all, shard) => all * (1 + shard.Length)) > MostLeaderships ? []
            : byShard.Aggregate<PickedTransfer[], IEnumerable<PickedTransfer[]>>([[]], (all, shard) => [.. all.SelectMany(some => shard.Select(t => (PickedTransfer[])[.. some, t]).Prepend(some))])
                .OrderBy(l => l.Length);
    }

    private void Under(IReadOnlyList<PickedTransfer> transfers)
    {
        if (search.IsSpent || transfers.Count > options.MaxMoves)
        {
            return;
        }

        search.Clear();
        transfers.ToList().ForEach(search.Take);
        decided = new DecidedLoads(search.Layout, field, movable);
        Place(0);
    }

    private void Place(int index)
    {
        // Only bounded from below: a completion that is better than the best one found is never left out. Costs grow too, but for what brings segments together.
        var bound = decided.Bound();
        var slack = Slack;
        if (bound > bestExcess + slack || (!linked && bound >= bestExcess - slack && search.CostOfMoves >= bestCost) || search.IsSpent)
        {
            return;
        }

        if (index == movable.Length)
        {
            Judge();
            return;
        }

        search.Count();
        if (decided.Put(movable[index], home[index]))
        {
            Place(index + 1);
        }

        decided.Leave(movable[index], home[index]);
        if (search.Moves.Count >= options.MaxMoves || !search.MayMove(movable[index]))
        {
            return;
        }

        for (var to = 0; to < search.Layout.Shards.Length; to++)
        {
            if (!search.Eligibility.MayGo(movable[index], to))
            {
                continue;
            }

            search.Count();
            if (decided.Put(movable[index], to))
            {
                var move = new PickedMove(movable[index], home[index], to);
                search.Take(move);
                Place(index + 1);
                search.Undo(move);
            }

            decided.Leave(movable[index], to);
        }
    }

    private double Slack => 1e-6 * (1 + bestExcess);

    private void Judge()
    {
        var excess = search.Excess;
        if (excess > bestExcess + Slack || (excess >= bestExcess - Slack && search.Cost >= bestCost))
        {
            return;
        }

        for (var i = 0; i < search.Layout.Shards.Length; i++)
        {
            if (!search.Layout.IsHarmless(i))
            {
                return;
            }
        }

        (best, bestTransfers, bestExcess, bestCost) = ([.. search.Moves], [.. search.Transfers], excess, search.Cost);
    }
}
