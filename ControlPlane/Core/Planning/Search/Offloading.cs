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
    private const int SegmentsPerKind = 10;
    private const int ChainBreadth = 6;
    private const int LongestTransferChain = 4;
    private const int TransferChainBudget = 1500;

    /// <summary>
    /// A chain is found where all targets are nearly full, and leaves them fuller. So it has to gain several times its price.
    /// </summary>
    private const int ChainSurcharge = 3;

    /// <summary>The round trip that doubles a candidate's price. It is so long that distance only breaks ties.</summary>
    private const double FarMicros = 1e6;

    private (Change[]? Changes, double Value) best;

    private Evaluation Current => search.Current;

    /// <summary>Transfers leadership off nodes until each is at its aim, or no transfer helps.</summary>
    public void Transfer(IReadOnlyList<Subject> sources)
    {
        var input = search.Model.Input;
        var unrelieved = UnrelievedNodes.Of(input, Current);
        bool TryTransfer(Subject source)
        {
            best = default;
            var (longest, budget) = (IsAbove(source, 1) ? LongestTransferChain : 1, search.Evaluations + TransferChainBudget);
            for (var length = 1; length <= longest && best.Changes is null; length++)
            {
                ExtendTransfers([], source.Owner, length, budget, unrelieved);
            }

            // Each node hands a shard over before it takes one.
            Array.Reverse(best.Changes ?? []);
            Array.ForEach(best.Changes ?? [], transfer => unrelieved?.Transfer(transfer.Item, transfer.To));
            return TakeBest() && search.Evaluations < search.Options.MaxEvaluations / 2;
        }

        Repeat(input.LeadersStay || input.Only is not null ? [] : sources.Where(source => source.IsNode), objective.Aim, TryTransfer);
    }

    /// <summary>Moves segments off shards and nodes until each is at a level, or no move is worth its price.</summary>
    /// <param name="level">As a ratio of the limit.</param>
    public void Move(IReadOnlyList<Subject> sources, Func<Subject, double> level) => Repeat(sources, level, source =>
    {
        best = default;
        var units = Units(source);
        var targets = units.Count == 0 ? [] : search.Targets(source, NearTargets, objective.Steps);
        ConsiderMoves(units, targets);
        if (best.Changes is null && targets.Length == NearTargets && IsAbove(source, 1))
        {
            ConsiderMoves(units, search.Targets(source, FarTargets, objective.Steps)[NearTargets..]);
        }

        if (best.Changes is null && IsAbove(source, 1))
        {
            ConsiderChains(source, units, targets);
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

    // Returns the subject that the changes would overload, if the rules allow them.
    private Subject? Consider(Change[] changes, double surcharge = 1)
    {
        if (changes.Length == 0 || search.IsSpent || search.WhyNot(changes) is not null)
        {
            return null;
        }

        var effect = search.Try(changes, objective);
        if (effect.Harm is null && search.Price.Of(Current, changes) is var price && effect.Gain > surcharge * price)
        {
            var distance = changes[0].IsTransfer ? 0 : search.Price.RoundTripMicros(Current, changes[0].From, changes[0].To);
            var value = effect.Rank / (price * (1 + (distance / FarMicros)));
            best = best.Changes is null || value > best.Value + (1e-9 * Math.Abs(best.Value)) ? (changes, value) : best;
        }

        return effect.Harm?.Subject;
    }

    private void ExtendTransfers(Change[] chain, int node, int length, int budget, UnrelievedNodes? unrelieved)
    {
        foreach (var shard in search.Model.Hosted[node].Where(s => Current.LeaderOf(s) == node && !Array.Exists(chain, t => t.Item == s)))
        {
            foreach (var to in search.Model.Holders[shard].Where(to => to != node && unrelieved?.HasNoRoomYet(shard, to) != true))
            {
                Change[] longer = [.. chain, Change.Transfer(shard, node, to)];
                if (search.Evaluations < budget && Consider(longer)?.Owner == to && longer.Length < length)
                {
                    ExtendTransfers(longer, to, length, budget, unrelieved);
                }
            }
        }
    }

    private void ConsiderMoves(List<IReadOnlyList<int>> units, int[] targets)
    {
        foreach (var unit in units)
        {
            var moves = search.Moves(unit, -1);
            foreach (var to in targets.Where(to => to != moves[0].From))
            {
                Consider(Array.ConvertAll(moves, move => move with { To = to }));
            }
        }
    }

    private void ConsiderChains(Subject source, List<IReadOnlyList<int>> units, int[] targets)
    {
        var step = Current.PeakStep(source, objective.Steps);
        double Load(int segment) => source.Field.Means(LoadRole.Lead, segment)[step];

        foreach (var unit in units.Take(ChainBreadth))
        {
            var from = Current.OwnerOf(unit[0]);
            foreach (var to in targets.Where(to => to != from).Take(ChainBreadth))
            {
                var first = search.Moves(unit, to);
                int[] places = [from, .. targets.Where(place => place != to && place != from).Take(2)];
                int[] partners = [.. Current.SegmentsOf(to).Where(s => search.MayMove(s) && Load(s) > 0).OrderBy(Load).ThenBy(s => s)];
                foreach (var partner in Spread(partners, ChainBreadth))
                {
                    Array.ForEach(places, place => Consider([.. search.Moves([partner], place), .. first], ChainSurcharge));
                }
            }
        }
    }

    // The segments worth trying: the heaviest, the heaviest per byte, and some of every weight in case those fit nowhere. Each is tried
    // alone and with its co-access group.
    private List<IReadOnlyList<int>> Units(Subject source)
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
        int[] segments =
        [
            .. weighed.Take(SegmentsPerKind).Concat(cheapest.Take(SegmentsPerKind)).Concat(Spread(weighed, SegmentsPerKind))
                .Select(c => c.Segment).DistinctBy(segment => search.Rules.UnitOf(segment)[0]),
        ];
        var groups =
            segments.Select(s => search.Groups.Around(s, other => Current.OwnerOf(other) == Current.OwnerOf(s) && search.MayMove(other)));
        return [.. segments.Select(segment => new[] { segment }), .. groups.Where(group => group.Count > 1).DistinctBy(group => group[0])];
    }

    private static IEnumerable<T> Spread<T>(T[] all, int count) =>
        all.Length <= count ? all : Enumerable.Range(0, count).Select(i => all[i * (all.Length - 1) / (count - 1)]);
}
