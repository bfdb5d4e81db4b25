using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Goals;

/// <summary>
/// Fills new shards or drains leaving ones, so that load, bytes and slots end up even. Hot segments are placed one by one. Cold ones
/// move in runs of neighbours, which keeps the slot ranges few. A co-access group moves as one where it fits.
/// </summary>
internal sealed class MembershipGoal
{
    /// <summary>A segment with more than this share of an average shard's load or bytes is hot.</summary>
    private const double HotShare = 0.02;

    /// <summary>Even bytes count less than even load. A node that is short of memory has its own cost in the objective.</summary>
    private const double ByteWeight = 0.25;

    /// <summary>Slots count a little, because future keys hash evenly, and an idle cluster has nothing else to go by.</summary>
    private const double SlotWeight = 0.1;

    /// <summary>Load below this share of the threshold, and data below this size, are noise and are not balanced.</summary>
    private const double MinLoadShare = 0.05, MinBytes = 1e6;

    private readonly LocalSearch search;
    private readonly Objective withinLimits;
    private readonly Objective unlimited;

    // The objective's cost of one average shard, by which its gains become comparable with the squared shares of bytes and slots.
    private readonly double loadUnit;
    private readonly double[] loadShares, byteShares, slotShares, heat;
    private Evenness evenness;

    /// <param name="slots">The number of slots in each segment.</param>
    public MembershipGoal(LocalSearch search, IReadOnlyList<int> slots)
    {
        var (model, input) = (search.Model, search.Model.Input);
        var (steps, shards) = (model.Field.StepCount, Math.Max(1, model.ShardCount));
        this.search = search;
        withinLimits = new Objective(steps, subject => subject.IsNode ? PlanLimits.Aim(search.Options) : 0, _ => 1);
        unlimited = withinLimits with { Ceiling = _ => double.PositiveInfinity };

        var total = LoadSum.Of(model.Field, LoadRole.Lead, [.. Enumerable.Range(0, slots.Count)]).Scores().Max();
        var load = Math.Max(total / shards, MinLoadShare * input.Scores.ThresholdMillicores);
        var (bytes, slotCount) = (Math.Max(input.SegmentBytes.Sum() / (double)shards, MinBytes), slots.Sum() / (double)shards);
        loadUnit = model.Subjects is [var any, ..] ? unlimited.CostOf(any, [.. Enumerable.Repeat(load, steps)]) : 1;
        loadShares = [.. slots.Select((_, s) => input.Scores.Segments[s].Peak / load)];
        byteShares = [.. slots.Select((_, s) => input.SegmentBytes[s] / bytes)];
        slotShares = [.. slots.Select(count => count / slotCount)];
        heat = [.. byteShares.Zip(loadShares, Math.Max)];
        evenness = OfAll();
    }

    /// <summary>The reason why the first segment that was to move stays; null if there is none.</summary>
    public string? FirstRefusal { get; private set; }

    /// <summary>Takes the moves that consistent hashing prescribes, apart from those that break a rule or overload their target.</summary>
    public void Follow(IReadOnlyList<Change> prescribed)
    {
        var wanted = prescribed.Select(move => move.Item).ToHashSet();
        foreach (var move in prescribed.Where(move => search.Current.OwnerOf(move.Item) == move.From))
        {
            // A group goes where its first segment is to go, which on average leaves each shard its share.
            var group = GroupOf(move.Item);
            if (MayMove(move.Item) && group[0] == move.Item && search.Rules.UnitOf(move.Item).All(wanted.Contains))
            {
                TakeBest([search.Moves(group, move.To)], withinLimits, double.NegativeInfinity);
            }
        }
    }

    /// <summary>Moves segments to the targets until no further one makes the cluster more even.</summary>
    /// <param name="mayOverload">The targets take their share even if the cluster is then still too small for its load.</param>
    public void Fill(IReadOnlyList<int> targets, bool mayOverload = false)
    {
        var objective = mayOverload ? unlimited : withinLimits;
        var donors = Enumerable.Range(0, search.Model.ShardCount).Except(targets).Select(search.Current.SegmentsOf).ToList();
        var groups = donors.SelectMany(own => own).ToDictionary(segment => segment, GroupOf);
        bool IsHot(int segment) => groups[segment].Sum(member => heat[member]) > HotShare;
        var hot = groups.Keys.Where(IsHot).Order().ToList();

        // Each donor gives its cold segments from the end of its last range.
        var cold = donors.ConvertAll(own => new Stack<int>(own.Where(segment => !IsHot(segment)).Order()));
        IEnumerable<int> Next(Stack<int> segments)
        {
            while (segments.TryPeek(out var segment) && !search.MayMove(segment))
            {
                segments.Pop();
            }

            return segments.Take(1);
        }

        // Only a group that no target can take whole is offered in parts.
        var splittable = hot.Where(segment => groups[segment].Length > 1 && !FitsAnywhere(groups[segment], targets)).ToHashSet();
        int[] UnitOf(int segment) => splittable.Contains(segment) ? [segment] : Array.FindAll(groups[segment], search.MayMove);

        // A few hot segments would fill a target's share of the load, and leave it nearly empty when they cool down. So it takes its
        // share of the cold ones first. A scale-out is made for the load, and copies no more than that needs.
        if (hot.Count > 0 && !mayOverload)
        {
            evenness = Without([.. hot]);
            while (TakeBest(Candidates(cold.SelectMany(Next).Select(UnitOf), targets), objective, 1e-9))
            {
            }

            evenness = OfAll();
        }

        while (TakeBest(Candidates(hot.Where(search.MayMove).Concat(cold.SelectMany(Next)).Select(UnitOf), targets), objective, 1e-9))
        {
        }
    }

    /// <summary>Moves every segment off the sources. One that the rules allow nowhere stays.</summary>
    public void Drain(IReadOnlyList<int> sources, IReadOnlyList<int> targets)
    {
        int[] segments = [.. sources.SelectMany(search.Current.SegmentsOf).Where(MayMove).Order()];
        var groups = segments.Select(GroupOf).Where(group => group.Length > 1 || heat[group[0]] > HotShare).ToList();
        foreach (var group in groups.OrderByDescending(group => group.Sum(segment => heat[segment])))
        {
            Place(group, targets);
        }

        // The runs get shorter, so that the last ones even out what the first ones left.
        for (int[] cold = [.. segments.Except(groups.SelectMany(group => group))]; cold.Length > 0;)
        {
            var length = Math.Max(1, cold.Length / (targets.Count + 1));
            Place(cold[..length], targets);
            cold = cold[length..];
        }
    }

    private int[] GroupOf(int segment) => search.PartsAround(segment)[0];

    private bool FitsAnywhere(int[] group, IReadOnlyList<int> targets) =>
        Candidates([group], targets).Any(moves => search.WhyNot(moves) is null && search.Try(moves, withinLimits).Harm is null);

    private bool MayMove(int segment)
    {
        FirstRefusal ??= search.Rules.WhyStays(segment) is { } why ? $"segment {segment} stays: {why}" : null;
        return search.MayMove(segment);
    }

    private void Place(int[] segments, IReadOnlyList<int> targets)
    {
        int[] run = [.. segments.Where(search.MayMove)];
        var candidates = Candidates([run], targets).ToList();
        if (run.Length == 0 || TakeBest(candidates, withinLimits, double.NegativeInfinity))
        {
            return;
        }

        if (run.Length > 1)
        {
            Place(run[..(run.Length / 2)], targets);
            Place(run[(run.Length / 2)..], targets);
        }
        else
        {
            // The node has to go, even if that overloads another. The plan shows it.
            TakeBest(candidates, unlimited, double.NegativeInfinity);
        }
    }

    private IEnumerable<Change[]> Candidates(IEnumerable<int[]> runs, IReadOnlyList<int> targets) =>
        runs.SelectMany(run => targets.Select(to => search.Moves(run, to))).Where(moves => moves.Length > 0);

    private bool TakeBest(IEnumerable<Change[]> candidates, Objective objective, double minGain)
    {
        (Change[]? Moves, double Gain) best = (null, minGain);
        string? refusal = null;
        foreach (var moves in candidates)
        {
            if (search.WhyNot(moves) is { } why)
            {
                refusal ??= moves.Length == search.Rules.UnitOf(moves[0].Item).Count ? $"segment {moves[0].Item} stays: {why}" : null;
            }
            else if (search.Try(moves, objective) is { Harm: null } effect && evenness.GainOf(moves, effect.Gain) is var gain
                && gain > best.Gain)
            {
                best = (moves, gain);
            }
        }

        if (best.Moves is null)
        {
            FirstRefusal ??= refusal;
            return false;
        }

        search.Take(best.Moves);
        Array.ForEach(best.Moves, move => Array.ForEach(evenness.Shares, shares => shares.Apply(move)));
        return true;
    }

    private Evenness OfAll() => new(1 / loadUnit, [SharesOf(byteShares, ByteWeight, []), SharesOf(slotShares, SlotWeight, [])]);

    private Evenness Without(HashSet<int> hot) =>
        new(0, [SharesOf(loadShares, 1, hot), SharesOf(byteShares, ByteWeight, hot), SharesOf(slotShares, SlotWeight, hot)]);

    private ShardShares SharesOf(double[] shares, double weight, HashSet<int> without) => new(
        search.Current, search.Model.ShardCount,
        [.. shares.Select((share, segment) => without.Contains(segment) || double.IsNaN(share) ? 0 : share)], weight);

    private sealed record Evenness(double ObjectiveWeight, ShardShares[] Shares)
    {
        public double GainOf(Change[] moves, double objectiveGain) => (ObjectiveWeight * objectiveGain) + Shares.Sum(s => s.GainOf(moves));
    }
}
