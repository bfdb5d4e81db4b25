using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>
/// Takes load off shards and nodes, greedily by gain per price. Where every single change would overload its target, the target passes
/// load on in turn: an ejection chain (Glover, 1996), of which a swap is the shortest.
/// </summary>
internal sealed class Offloading(LocalSearch search, Objective objective)
{
    private const int NearTargets = 12;
    private const int FarTargets = 128;
    private const int TargetsPerUnit = 6;
    private const int SegmentsPerKind = 10;
    private const int ChainBreadth = 6;
    private const int MostPartners = 24;
    private const int LongestTransferChain = 4;

    /// <summary>
    /// A chain is found where all targets are nearly full, and leaves them fuller. So it has to gain several times its price.
    /// </summary>
    private const int ChainSurcharge = 3;

    /// <summary>Loads this close differ by noise. A swap would gain nothing, and one node would carry both meanwhile.</summary>
    private const double SwapMargin = 2 * PlanLimits.Margin;

    /// <summary>The round trip that doubles a candidate's price. It is so long that distance only breaks ties.</summary>
    private const double FarMicros = 1e6;

    private readonly TargetExplainer explainer = new(search, objective);
    private (Change[]? Changes, double Value) best;

    private Evaluation Current => search.Current;

    /// <summary>Transfers leadership off nodes until each is at a level, or no transfer helps.</summary>
    /// <param name="level">As a ratio of the limit.</param>
    public void Transfer(IReadOnlyList<Subject> sources, Func<Subject, double> level)
    {
        var input = search.Model.Input;
        var unrelieved = UnrelievedNodes.Of(input, Current);
        Repeat(input.LeadersStay || input.Only is not null ? [] : sources.Where(source => source.IsNode), level, source =>
        {
            best = default;
            ConsiderTransfers(source.Owner, IsAbove(source, 1) ? LongestTransferChain : 1, unrelieved);

            // Each node hands a shard over before it takes one.
            Array.Reverse(best.Changes ?? []);
            Array.ForEach(best.Changes ?? [], transfer => unrelieved?.Transfer(transfer.Item, transfer.To));
            return TakeBest();
        });
    }

    /// <summary>Moves segments off shards and nodes until each is at a level, or no move is worth its price.</summary>
    /// <param name="level">As a ratio of the limit.</param>
    public void Move(IReadOnlyList<Subject> sources, Func<Subject, double> level) => Repeat(sources, level, source =>
    {
        best = default;
        var segments = Candidates(source);
        var targets = segments.Length == 0 ? [] : search.Targets(source, IsAbove(source, 1) ? FarTargets : NearTargets, objective.Steps);
        targets = Array.FindAll(targets, target => !search.Model.Shares(source, target));
        var units = Units(segments, targets, maySplit: IsAbove(source, 1));
        ConsiderMoves(units, [.. targets.Take(NearTargets)]);
        if (best.Changes is null)
        {
            ConsiderMoves(units, [.. targets.Skip(NearTargets)]);
        }

        if (best.Changes is { } moves)
        {
            search.Current = Current.With(moves, explainer.Explain(source, moves, [.. targets.Take(NearTargets)]));
            return true;
        }

        if (IsAbove(source, 1))
        {
            ConsiderChains(source, units, targets, partner => search.PartsAround(partner)[0]);
            if (best.Changes is null && !search.Groups.IsEmpty)
            {
                ConsiderChains(source, units, targets, partner => [partner]);
            }
        }

        if (best.Changes is null && search.Model.Input.IsUrgent && Current.FullNodes().Contains(source))
        {
            ConsiderExchanges(source, units, targets);
        }

        return TakeBest();
    });

    private bool IsAbove(Subject subject, double level) => Current.Peak(subject, objective.Steps) > (level * subject.Limit) + 1e-6;

    // One step at a time for the subject that is worst off, so that scarce targets and moves go where they are needed most.
    private void Repeat(IEnumerable<Subject> sources, Func<Subject, double> level, Func<Subject, bool> tryStep)
    {
        var queue = new PriorityQueue<Subject, (double, int)>();
        void Enqueue(Subject source) => queue.Enqueue(source, (-Current.Peak(source, objective.Steps) / source.Limit, source.Index));

        sources.ToList().ForEach(Enqueue);
        while (!search.IsFull && !search.IsSpent && queue.TryDequeue(out var source, out _))
        {
            if (IsAbove(source, level(source)) && tryStep(source))
            {
                Enqueue(source);
            }
        }
    }

    private bool TakeBest()
    {
        if (best.Changes is { } changes)
        {
            search.Take(changes);
        }

        return best.Changes is not null;
    }

    // Returns the harm that the changes would do, if they were tried.
    private Harm? Consider(Change[] changes, Effect? atMost = null, double surcharge = 1)
    {
        if (changes.Length == 0 || search.IsSpent)
        {
            return null;
        }

        var price = search.Price.Of(Current, changes);
        var distance = changes[0].IsTransfer ? 0 : search.Price.RoundTripMicros(Current, changes[0].From, changes[0].To);
        double Value(Effect effect) => effect.Rank / (price * (1 + (distance / FarMicros)));
        bool IsBest(Effect effect) =>
            effect.Gain > surcharge * price && (best.Changes is null || Value(effect) > best.Value + (1e-9 * Math.Abs(best.Value)));

        if ((atMost is { } bound && !IsBest(bound)) || search.WhyNot(changes) is not null)
        {
            return null;
        }

        var effect = search.Try(changes, objective);
        best = effect.Harm is null && IsBest(effect) ? (changes, Value(effect)) : best;
        return effect.Harm;
    }

    // Breadth first, so that the shortest chain wins. Each node continues one chain only: the one that overloads it least.
    private void ConsiderTransfers(int source, int longest, UnrelievedNodes? unrelieved)
    {
        HashSet<int> reached = [source];
        List<(int Node, Change[] Chain)> ends = [(source, [])];
        for (var length = 1; length <= longest && best.Changes is null; length++)
        {
            var overloading = new List<(Change[] Chain, Harm Harm)>();
            foreach (var (node, chain) in ends)
            {
                foreach (var shard in search.Model.Hosted[node].Where(shard => Current.LeaderOf(shard) == node))
                {
                    foreach (var to in search.Model.Holders[shard].Where(to => to != node && unrelieved?.HasNoRoomYet(shard, to) != true))
                    {
                        Change[] longer = [.. chain, Change.Transfer(shard, node, to)];
                        if (Consider(longer) is { } harm && harm.Subject.Owner == to)
                        {
                            overloading.Add((longer, harm));
                        }
                    }
                }
            }

            ends =
            [
                .. overloading.OrderBy(end => end.Harm.Score / end.Harm.Subject.Limit).Select(end => (end.Harm.Subject.Owner, end.Chain))
                    .Where(end => reached.Add(end.Owner)),
            ];
        }
    }

    private void ConsiderMoves(List<Unit> units, int[] targets)
    {
        var rooms = Array.ConvertAll(targets, to => new TargetRoom(Current, to, objective));
        foreach (var (moves, relief) in units.OrderByDescending(unit => unit.Relief.Rank / search.Price.Of(Current, unit.Moves)))
        {
            foreach (var placed in Placements(moves, rooms))
            {
                Consider(placed, relief);
            }
        }
    }

    private void ConsiderChains(Subject source, List<Unit> units, int[] targets, Func<int, int[]> movesWith)
    {
        var step = Current.PeakStep(source, objective.Steps);
        double Load(int segment) => source.Field.Means(LoadRole.Lead, segment)[step];

        TargetRoom[] rooms = [.. targets.Take(ChainBreadth + 1).Select(to => new TargetRoom(Current, to, objective))];
        int[] ByLoad(int shard) => [.. Current.SegmentsOf(shard).Where(s => search.MayMove(s) && Load(s) > 0).Order().OrderBy(Load)];
        var partners = rooms.SelectMany(room => Spread(ByLoad(room.Shard), ChainBreadth))
            .ToLookup(Current.OwnerOf, segment => search.Moves(movesWith(segment), Change.Nowhere));
        foreach (var (moves, relief) in units.Take(ChainBreadth))
        {
            var from = moves[0].From;
            foreach (var target in rooms.Where(room => room.Shard != from).Take(ChainBreadth))
            {
                var first = Array.ConvertAll(moves, move => move with { To = target.Shard });
                TargetRoom[] others = [.. rooms.Where(room => room != target && room.Shard != from).Take(2)];
                foreach (var partner in partners[target.Shard].Where(partner => !target.IsTooSmallFor(moves, partner)))
                {
                    var places = others.Where(room => !room.IsTooSmallFor(partner)).Select(room => room.Shard);
                    var isLighter = partner.Sum(move => Load(move.Item)) < (1 - SwapMargin) * moves.Sum(move => Load(move.Item));
                    foreach (var place in isLighter ? places.Prepend(from) : places)
                    {
                        Consider([.. Array.ConvertAll(partner, move => move with { To = place }), .. first], relief, ChainSurcharge);
                    }
                }
            }
        }
    }

    // A full node with only heavy segments exchanges one for as many of a target's light ones as even out the two.
    private void ConsiderExchanges(Subject source, List<Unit> units, int[] targets)
    {
        var step = Current.PeakStep(source, objective.Steps);
        double Load(Change[] moves) => moves.Sum(move => source.Field.Means(LoadRole.Lead, move.Item)[step]);

        var heaviestFirst = new Dictionary<(int Target, int From), (Change[] Moves, double Load)[]>();
        foreach (var (moves, relief) in units.Take(ChainBreadth))
        {
            var (from, load) = (moves[0].From, Load(moves));
            foreach (var target in targets.Where(shard => shard != from).Take(ChainBreadth))
            {
                var offers = heaviestFirst[(target, from)] = heaviestFirst.GetValueOrDefault((target, from)) ??
                [
                    .. Current.SegmentsOf(target).Where(search.MayMove).Order().DistinctBy(s => search.Rules.UnitOf(s)[0])
                        .Select(segment => search.Moves([segment], from)).Select(m => (m, Load: Load(m))).OrderByDescending(m => m.Load),
                ];
                var (exchange, left) = (Array.ConvertAll(moves, move => move with { To = target }), load);
                var (evenest, most) = (Array.Empty<Change>(), 0.0);
                var partners = offers.Where(offer => offer.Load > 0 && offer.Load < load / 2).Take(MostPartners);
                foreach (var (partner, _) in partners.TakeWhile(partner => (left -= partner.Load) > 0))
                {
                    exchange = [.. partner, .. exchange];
                    if (search.Try(exchange, objective) is { Harm: null } effect && effect.Gain > most)
                    {
                        (evenest, most) = (exchange, effect.Gain);
                    }
                }

                Consider(evenest, relief);
            }
        }
    }

    // The segments worth trying: the heaviest, the heaviest per byte, and some of every weight in case those fit nowhere.
    private int[] Candidates(Subject source)
    {
        var (scores, aim) = (Current.Scores(source), objective.Aim(source) * source.Limit);
        double[] urgency = [.. scores.Take(objective.Steps).Select((score, k) => source.Field.SpanMinutes[k] * Math.Max(0, score - aim))];
        double Weight(ReadOnlySpan<float> means)
        {
            double weight = 0;
            for (var step = 0; step < urgency.Length; step++)
            {
                weight += urgency[step] * means[step];
            }

            return weight;
        }

        var weighed = Current.CarriedBy(source).Select(c => (c.Segment, Weight: Weight(source.Field.Means(c.Role, c.Segment))))
            .Where(c => c.Weight > 0 && search.MayMove(c.Segment)).OrderByDescending(c => c.Weight).ThenBy(c => c.Segment).ToArray();
        var cheapest =
            weighed.OrderByDescending(c => c.Weight / search.Price.Of(Current, [Change.Move(c.Segment, Current.OwnerOf(c.Segment), -2)]));
        return
        [
            .. weighed.Take(SegmentsPerKind).Concat(cheapest.Take(SegmentsPerKind)).Concat(Spread(weighed, SegmentsPerKind))
                .Select(c => c.Segment).DistinctBy(segment => search.Rules.UnitOf(segment)[0]),
        ];
    }

    // A segment moves with its co-access group. Parts of the group are tried only until one fits somewhere.
    private List<Unit> Units(int[] segments, int[] targets, bool maySplit)
    {
        var rooms = new Lazy<TargetRoom[]>(() => Array.ConvertAll(targets, to => new TargetRoom(Current, to, objective)));

        // A group that leaves its target at the limit only shifts the overload.
        var withMargin = objective with
        {
            Ceiling = subject => objective.CeilingOf(subject, 0) - PlanLimits.Margin,
            ForecastCeiling = subject => objective.CeilingOf(subject, 1) - PlanLimits.Margin,
        };
        bool Fits(int[] part) => Placements(search.Moves(part, Change.Nowhere), rooms.Value).Any(moves => search.WhyNot(moves) is null
            && search.Try(moves, withMargin) is { Harm: null } effect && effect.Gain > search.Price.Of(Current, moves));

        var chosen = new List<int[]>();
        foreach (var parts in segments.Select(search.PartsAround))
        {
            var tooLarge = maySplit ? parts.SkipLast(1).TakeWhile(part => !Fits(part)).Count() : 0;
            chosen.AddRange([.. parts.Take(tooLarge + 1).Where(part => !chosen.Exists(other => other.SequenceEqual(part)))]);
        }

        return chosen.ConvertAll(part => search.Moves(part, Change.Nowhere))
            .ConvertAll(moves => new Unit(moves, search.Try(moves, objective)));
    }

    private static IEnumerable<Change[]> Placements(Change[] moves, TargetRoom[] rooms) =>
        rooms.Where(room => room.Shard != moves[0].From && !room.IsTooSmallFor(moves)).Take(TargetsPerUnit)
            .Select(room => Array.ConvertAll(moves, move => move with { To = room.Shard }));

    private static IEnumerable<T> Spread<T>(T[] all, int count) =>
        all.Length <= count ? all : Enumerable.Range(0, count).Select(i => all[i * (all.Length - 1) / (count - 1)]);

    /// <summary>Segments that move together, as moves without a target.</summary>
    /// <param name="Relief">The effect of only removing them. No target improves on it, so it bounds the search.</param>
    private readonly record struct Unit(Change[] Moves, Effect Relief);
}
