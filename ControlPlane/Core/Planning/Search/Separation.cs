namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>
/// Separates oversized segments: those that alone are too hot for any shard. Moving one always takes its target over the threshold, which
/// no other move may do. It is allowed if the source keeps another one and the target ends up cooler than the source was. Nodes keep their
/// limits.
/// </summary>
internal sealed class Separation(PlanSearch search, PlanningInput input, PlanningOptions options)
{
    /// <summary>Unless a node is offloaded, the target's peak has to stay below this share of the source's.</summary>
    private const double MaxPeakShare = 0.8;

    /// <summary>Candidates this close to the best gain count as equal, and the cheaper one wins.</summary>
    private const double NearlyEqual = 0.9;

    private const int SegmentsPerShard = 8;
    private const int Targets = 24;

    private readonly Layout layout = search.Layout;

    /// <summary>Whether a move that <paramref name="layout"/> has taken separates two oversized segments.</summary>
    public static bool Is(Layout layout, PickedMove move) =>
        IsOversized(layout, move.Segment) && layout.SegmentsOf(move.From).Any(s => IsOversized(layout, s));

    /// <summary>Whether a separation among the moves taken justifies a shard's load in a step.</summary>
    public static bool Allows(Layout layout, IEnumerable<PickedMove> moves, Limited limited, int step) => moves.Any(move =>
        ReferenceEquals(limited, layout.Shards[move.To]) && limited.Scores[step] <= layout.Shards[move.From].Before[step]
        && Is(layout, move));

    /// <summary>Minutes that targets newly spend over the threshold. That overload has only changed shards.</summary>
    public static double InheritedMinutes(PlanSearch search) =>
        search.Moves.Where(move => Is(search.Layout, move)).Select(move => search.Layout.Shards[move.To]).Distinct()
            .Sum(target => target.MinutesOver(k => target.Before[k] > target.Limit ? 0 : target.Scores[k]));

    public static bool IsOversized(Layout layout, int segment) => Limited.PeakOf(layout.AloneLeading(segment)) > layout.Shards[0].Relief;

    /// <summary>Takes the separations that are worth their copy, those on overloaded nodes first. They use half a plan at most.</summary>
    public void Run()
    {
        var sources = Enumerable.Range(0, layout.Shards.Length).Where(shard => layout.Shards[shard].Triggered)
            .OrderByDescending(NodeExcess).ThenByDescending(shard => layout.Shards[shard].Fullness).ToArray();
        foreach (var shard in sources)
        {
            while (search.Moves.Count < Math.Max(1, options.MaxMoves / 2) && Best(shard) is { } move)
            {
                search.Take(move);
            }
        }
    }

    private PickedMove? Best(int from)
    {
        // The verifier knows no bundles, so it could not tell that one is oversized.
        int[] oversized = [.. layout.SegmentsOf(from).Where(s => IsOversized(layout, s) && !input.Bundles.ContainsKey(s)).Order()];
        if (oversized.Length < 2)
        {
            return null;
        }

        int[] targets = [.. search.Targets(Targets).Where(to => Limited.PeakOf(layout.Shards[to].Scores) <= layout.Shards[to].Relief)];
        var found = oversized.Where(s => search.MayMove(s) && Overlaps(s, oversized)).Take(SegmentsPerShard)
            .SelectMany(s => targets.Where(to => search.Eligibility.MayGo(s, to)).Select(to => Try(new PickedMove(s, from, to))))
            .OfType<Candidate>().ToList();
        if (found.Count == 0)
        {
            return null;
        }

        // Offloading a node comes first: the shards stay over their threshold either way.
        var mostOffloaded = NearlyEqual * found.Max(c => c.Offloaded);
        found.RemoveAll(c => c.Offloaded < mostOffloaded);
        var enough = NearlyEqual * found.Max(c => c.Gain);
        return found.Where(c => c.Gain >= enough).MinBy(c => (c.Cost, -c.Gain, c.Move.Segment, c.Move.To))!.Move;
    }

    // Segments that are hot at different times share a shard well.
    private bool Overlaps(int segment, int[] oversized)
    {
        var (limit, field) = (layout.Shards[0].Relief, input.Scores.Field);
        var minutes = Enumerable.Range(0, field.StepCount)
            .Where(k => layout.AloneLeading(segment)[k] > limit && oversized.Any(s => s != segment && layout.AloneLeading(s)[k] > limit))
            .Sum(k => field.SpanMinutes[k]);
        return minutes > 0 && minutes >= options.MinGainMinutes;
    }

    private Candidate? Try(PickedMove move)
    {
        var (source, target) = (layout.Shards[move.From], layout.Shards[move.To]);
        double[] before = [.. source.Scores];
        var (shardExcess, nodeExcess) = (Excess(source), NodeExcess(move.From));
        search.Take(move);
        var offloaded = nodeExcess - NodeExcess(move.From);
        var gain = shardExcess - Excess(source) - Excess(target) + offloaded;
        var isSafe = layout.Roles[move.To].All(role => layout.Nodes[role.Node] is var node && node.FirstHarm(node.Scores) < 0)
            && Enumerable.Range(0, before.Length).All(k => target.Scores[k] <= Math.Max(target.Relief, before[k]));
        var worth = search.WorthOfCopying(move.Segment);
        var helps = gain > worth && (offloaded > worth || Limited.PeakOf(target.Scores) <= MaxPeakShare * before.Max());
        var cost = search.CostOfMoves;
        search.Undo(move);
        return isSafe && helps ? new Candidate(move, gain, Math.Max(0, offloaded), cost) : null;
    }

    private double NodeExcess(int shard) => layout.Roles[shard].Sum(role => layout.Nodes[role.Node].ExcessNow);

    // Unlike Limited.Excess, this includes the steps that the search has given up.
    private static double Excess(Limited shard) => Enumerable.Range(0, shard.Before.Length)
        .Sum(k => shard.Field.SpanMinutes[k] * Math.Max(0, (shard.Scores[k] / shard.Relief) - 1));

    private sealed record Candidate(PickedMove Move, double Gain, double Offloaded, double Cost);
}
