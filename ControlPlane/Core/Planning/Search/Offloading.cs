using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Value;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>
/// Takes load off shards and nodes, greedily by saving per price. Where no single change pays, the target passes load on in turn: an
/// ejection chain (Glover, 1996), of which a swap is the shortest.
/// </summary>
internal sealed class Offloading(LocalSearch search, Valuation start)
{
    private const int RankedTargets = 128, TargetsPerUnit = 12;
    private const int ChainBreadth = 6, ChainTargets = 2, LongestChain = 24, LongestTransferChain = 4;

    /// <summary>A chain is found where all targets are nearly full, and leaves them fuller. So it has to save twice its price.</summary>
    private const int ChainSurcharge = 2;

    /// <summary>
    /// Failed chains get one part in this many of the search's budget, since they would use all of it where nothing fits. Chains that
    /// have to keep within the limits rarely succeed, and count several times.
    /// </summary>
    private const int ChainBudgetParts = 10, NarrowChainWeight = 5;

    /// <summary>The share of its node's harm that a chain has to save.</summary>
    private const double LeastChainShare = 0.1;

    /// <summary>The round trip that doubles a candidate's price. It is so long that distance only breaks ties.</summary>
    private const double FarMicros = 1e6;

    private readonly MoveCandidates candidates = new(search);
    private readonly int steps = start.Placement.Model.Field.StepCount;
    private Valuation current = start;
    private int chainBudget = search.Options.MaxEvaluations / ChainBudgetParts;

    private Valuation Current
    {
        get => current;
        set => (current, search.Current) = (value, value.Placement);
    }

    /// <summary>Returns the most valuable placement that it finds, and leaves the search there.</summary>
    public Valuation Run()
    {
        var (input, hot) = (search.Model.Input, search.Model.Subjects.Where(subject => Current.Relievable(subject) > 0).ToList());

        // Only moves help a shard. They relieve its node too, which may then need no leader transfer.
        Repeat(hot.Where(source => !source.IsNode), source => Current.IsOverloaded(source) && TryMove(source));
        if (!input.LeadersStay && input.Only is null)
        {
            var unrelieved = UnrelievedNodes.Of(input);
            Repeat(hot.Where(source => source.IsNode), source => TryTransfer(source, unrelieved));
        }

        // Headroom comes last, so that it takes no room which an overloaded source needs.
        Repeat(hot, source => Current.IsOverloaded(source) && (TryMove(source) || (chainBudget > 0 && TryChain(source))));
        Repeat(hot, TryMove);

        // A target that now exceeds its own limit passes load on, within the limits of the others.
        var withinLimits = Objective.ForOverload(steps, search.Options);
        var overflowed = Current.Changed.Select(exposure => exposure.Subject).Except(hot)
            .Where(target => search.Current.Peak(target, steps) > target.Limit && search.Model.MayOffload(target, isPassingOn: true));
        Repeat([.. overflowed], target => search.Current.Peak(target, steps) > target.Limit && TryMove(target, withinLimits));
        for (Valuation? before = null; before != Current;)
        {
            before = Current;
            Prune();
        }

        return Current;
    }

    // One step at a time for the subject that is worst off, so that scarce targets and moves go where they are needed most.
    private void Repeat(IEnumerable<Subject> sources, Func<Subject, bool> tryStep)
    {
        var queue = new PriorityQueue<Subject, (double, int)>();
        void Enqueue(Subject source) => queue.Enqueue(source, (-Current.Relievable(source), source.Index));

        sources.ToList().ForEach(Enqueue);
        while (!search.IsFull && !search.IsSpent && queue.TryDequeue(out var source, out _))
        {
            if (Current.Relievable(source) > 0 && tryStep(source))
            {
                Enqueue(source);
            }
        }
    }

    private bool TryMove(Subject source) => TryMove(source, TargetCeilings.For(source, Current));

    private bool TryMove(Subject source, Objective? ceilings)
    {
        var (targets, best) = (TargetsFor(source), default(Candidate));
        foreach (var (moves, relief) in candidates.Of(Current, source, targets))
        {
            // No target improves on the mere removal.
            foreach (var placed in Placements(moves, targets, TargetsPerUnit).Where(placed => Beats(best, placed, relief, out _)))
            {
                best = Better(best, placed, search.Try(Current, placed), ceilings);
            }
        }

        if (best.Changes is { } chosen)
        {
            Current = Current.With(chosen, new TargetExplainer(search, Current).Explain(source, chosen, [.. targets.Take(TargetsPerUnit)]));
        }

        return best.Changes is not null;
    }

    // Breadth first, so that the shortest chain wins. Each node continues one chain only: the one that harms it least.
    private bool TryTransfer(Subject source, UnrelievedNodes? unrelieved)
    {
        var (best, longest) = (default(Candidate), Current.IsOverloaded(source) ? LongestTransferChain : 1);
        var ceilings = TargetCeilings.For(source, Current);
        HashSet<int> reached = [source.Owner];
        List<Change[]> chains = [[]];
        for (var length = 1; length <= longest && best.Changes is null; length++)
        {
            var tried = (
                from chain in chains
                let node = chain.Length == 0 ? source.Owner : chain[^1].To
                from shard in search.Model.Hosted[node]
                where search.Current.LeaderOf(shard) == node
                from to in search.Model.Holders[shard]
                where to != node && unrelieved?.HasNoRoomYet(shard, to) != true
                let longer = (Change[])[.. chain, Change.Transfer(shard, node, to)]
                where !search.IsSpent && search.WhyNot(longer) is null
                select (Chain: longer, Worth: search.Try(Current, longer))).ToList();
            best = tried.Aggregate(best, (so, one) => Better(so, one.Chain, one.Worth, ceilings));
            chains = [.. tried.OrderBy(one => one.Worth.Added).Select(one => one.Chain).Where(chain => reached.Add(chain[^1].To))];
        }

        // Each node hands a shard over before it takes one.
        foreach (var transfer in Enumerable.Reverse(best.Changes ?? []))
        {
            unrelieved?.Transfer(transfer.Item, transfer.To);
            Current = Current.With([transfer]);
        }

        return best.Changes is not null;
    }

    private bool TryChain(Subject source)
    {
        var (before, targets) = (Current, TargetsFor(source));

        // A chain that only shifts an overload gains little more than noise, unless its source is full or a person asks for it.
        var node = NodeOf(source);
        var isFull = before.IsFull(node) || TargetCeilings.IsSurelySaturated(node, before.Placement);
        var (ceilings, weight) = isFull || search.Model.Input.Episodes is null
            ? (TargetCeilings.For(source, before), 1) : (Objective.ForOverload(steps, search.Options), NarrowChainWeight);
        var (best, most) = (before, isFull ? 0 : LeastChainShare * before.Relievable(node));
        var budgetEnd = search.Evaluations + (chainBudget / weight);
        foreach (var (moves, relief) in ChainStarts(source, targets, isFull ? ChainBreadth : ChainTargets))
        {
            if (search.Evaluations >= budgetEnd)
            {
                break;
            }

            // The most that the chain could save bounds its price.
            var mostPrice = before.Price + ((relief + before.SavedOnEmptiedTarget(moves) - most) / ChainSurcharge);
            Current = before.With(moves);
            PassOn(moves[0].To, before, mostPrice);
            var gain = Current.Saved - before.Saved - (ChainSurcharge * (Current.Price - before.Price));
            var (after, chain) = (Current, search.Current.Changes.Skip(before.Placement.Changes.Count).ToArray());
            Current = before;
            if (gain > most && after.Filled() is null && search.Try(chain, ceilings).Harm is null)
            {
                (best, most) = (after, gain);
            }
        }

        // Only failures are charged, so that a cluster with many overloads can have many chains.
        chainBudget = best == before ? weight * (budgetEnd - search.Evaluations) : chainBudget;
        Current = best;
        return best != before;
    }

    // Each unit's best target comes first, in case the budget ends.
    private List<(Change[] Moves, double Relief)> ChainStarts(Subject source, int[] targets, int targetsPerUnit) =>
    [
        .. from unit in candidates.Of(Current, source, targets).OrderByDescending(unit => unit.Relief.Saved).Take(ChainBreadth)
           let placements = Placements(unit.Moves, targets, ChainBreadth).OrderByDescending(moves => search.Try(Current, moves).Rank)
           from placed in placements.Take(targetsPerUnit).Index()
           orderby placed.Index
           select (placed.Item, unit.Relief.Saved),
    ];

    // Offloads a shard and its nodes for as long as they are worse off than before.
    private void PassOn(int shard, Valuation before, double mostPrice)
    {
        double Added(Subject subject) => -Current.ExposureOf(subject).Compare(before.LoadsOf(subject), Current.LoadsOf(subject)).Saved;

        for (var moves = 0; moves < LongestChain && !search.IsSpent && Current.Price < mostPrice; moves++)
        {
            var worst = search.Model.SubjectsOf(shard).Where(subject => subject.IsLimited).MaxBy(Added);
            if (worst is null || Added(worst) <= 0 || !search.Model.MayOffload(worst, isPassingOn: true)
                || !TryMove(worst, ceilings: null))
            {
                return;
            }
        }
    }

    // Takes back or replaces the changes that later ones have made not worth their price, the dearest first.
    private void Prune()
    {
        var (model, withinLimits) = (search.Model, Objective.ForOverload(steps, search.Options));
        foreach (var change in search.Current.Changes.OrderByDescending(one => Current.PriceOf(search.Current.Baseline, [one])).ToList())
        {
            if (!search.Current.Changes.Contains(change))
            {
                continue;
            }

            // A co-access group goes back only as a whole.
            bool WentAlong(int other) => model.Owners[other] == change.From && search.Current.OwnerOf(other) == change.To;
            var back = change.IsTransfer ? [change.Reversed] : search.Moves(search.Groups.Around(change.Item, WentAlong), change.From);
            var without = Current.With(back);
            var isAllowed = change.IsTransfer || (Array.TrueForAll(back, one => search.Rules.WhyApart(search.Current, one, back) is null)
                && !(model.Input.LeadersStay && without.Placement.SegmentsOf(change.To).Length == 0));
            if (!isAllowed || without.Filled() is not null || search.Try(back, withinLimits).Harm is not null)
            {
                continue;
            }

            var before = Current;
            Current = without;
            if (before.Saved - without.Saved < (before.Price - without.Price) / 2)
            {
                continue;
            }

            // An early move may have taken the room that a later one had more use for.
            var isCrowded = !change.IsTransfer && model.SubjectsOf(change.To)
                .Any(target => before.Placement.Peak(target, steps) > target.Limit);
            if (!isCrowded || !TryReplace(change.From, before))
            {
                Current = before;
            }
        }
    }

    private bool TryReplace(int shard, Valuation before)
    {
        var source = search.Model.SubjectsOf(shard).MaxBy(Current.Relievable)!;
        var moves = 0;
        while (moves < ChainBreadth && source.IsLimited && TryMove(source, Objective.ForOverload(steps, search.Options)))
        {
            moves++;
        }

        return Current.Value > before.Value + 1;
    }

    private Subject NodeOf(Subject source) =>
        !source.IsNode && search.Current.LeaderOf(source.Owner) is >= 0 and var node ? search.Model.Resources[node][0] : source;

    private bool IsLeaderFull(int shard) =>
        search.Current.LeaderOf(shard) is >= 0 and var node && Current.IsFull(search.Model.Resources[node][0]);

    // A copy takes CPU, so a full node gets not even an idle segment. A move within an overloaded node would not relieve it.
    private int[] TargetsFor(Subject source)
    {
        var (model, node) = (search.Model, NodeOf(source));
        var mustLeave = node.IsNode && (Current.IsOverloaded(node) || IsReportedFull(node.Owner));
        bool Stays(int target) => model.Shares(source, target) || (mustLeave && search.Current.LeaderOf(target) == node.Owner);
        return Array.FindAll(search.Targets(source, RankedTargets, steps), target => !Stays(target) && !IsLeaderFull(target));
    }

    // A node's own report shows a sudden rise before the samples of its segments do.
    private bool IsReportedFull(int node) => search.Model.Resources[node][0] is { IsLimited: true } cpu
        && search.Model.Members[node].LatestMillicores > PlanLimits.Full * cpu.Capacity;

    private IEnumerable<Change[]> Placements(Change[] moves, int[] targets, int count) =>
        targets.Where(target => target != moves[0].From && !search.IsSpent)
            .Select(target => Array.ConvertAll(moves, move => move with { To = target }))
            .Where(placed => search.WhyNot(placed) is null).Take(count);

    private Candidate Better(Candidate best, Change[] changes, Worth worth, Objective? ceilings) =>
        Beats(best, changes, worth, out var rank) && (ceilings is null || search.Try(changes, ceilings).Harm is null)
            ? new(changes, rank) : best;

    private bool Beats(Candidate best, Change[] changes, Worth worth, out double rank)
    {
        var price = Current.PriceOf(search.Current, changes);
        var distance = changes[0].IsTransfer ? 0 : search.Price.RoundTripMicros(search.Current, changes[0].From, changes[0].To);
        rank = worth.Rank / (price * (1 + (distance / FarMicros)));
        return worth.Filled is null && worth.Saved > price && (best.Changes is null || rank > best.Rank + (1e-6 * Math.Abs(best.Rank)));
    }

    private readonly record struct Candidate(Change[]? Changes, double Rank);
}
