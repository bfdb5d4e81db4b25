namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>
/// What a placement leaves to the hours and days after those that are planned for. Who is over a limit then has to be relieved by another move, often of the same segment. So load to
/// come has a price in bytes: among the moves that help now, one is taken whose target has room to spare for the whole day, or whose source needs no second one.
/// </summary>
internal sealed class LaterLoads
{
    /// <summary>Load that costs as much as moving one segment: three hours at a sixth above where the price begins, minutes × ratio.</summary>
    private const double ExcessPerMove = 30;

    /// <summary>
    /// Where the price begins. A day comes again, but never quite the same, so a shard that just fits today is likely to need a move some other day. A node that is somewhat over its
    /// comfort zone needs none: it hands leadership over.
    /// </summary>
    private static readonly PricedFrom Priced = new(Shards: 0.85, Nodes: 1.3);

    private readonly Layout layout;
    private readonly double price;

    private LaterLoads(Layout layout, double price) => (this.layout, this.price) = (layout, price);

    /// <summary>Of an input; null where nothing is known of the time after it.</summary>
    /// <param name="moveOverhead">What a move costs beside its bytes, as bytes.</param>
    public static LaterLoads? Of(PlanningInput input, PlanningOptions options, double moveOverhead) => input.Later is not { } later ? null
        : new LaterLoads(new Layout(input with { Scores = input.Scores with { Field = later } }, options, Priced), (input.SegmentBytes.Average() + moveOverhead) / ExcessPerMove);

    /// <summary>What the overload costs that the moves taken so far leave, bytes, 0 or more.</summary>
    public double Cost => price * layout.Excess;

    /// <summary>What a move would add to it, bytes; negative where it lowers it.</summary>
    public double CostOf(int segment, int to) => -price * layout.NetGain(segment, to);

    /// <summary>Who is likely to pass a limit because of what was taken so far, and in which step from a moment on: the soonest; null where nobody is.</summary>
    public (Limited Limited, int Step)? Harm(DateTimeOffset from) => layout.All
        .SelectMany(l => Enumerable.Range(0, l.Before.Length).Where(k => l.Field.Starts[k] >= from && l.IsLikelyHarmed(k)).Take(1).Select(k => ((Limited, int)?)(l, k)))
        .MinBy(h => h!.Value.Item2);

    /// <summary>Takes a move, or takes it back.</summary>
    public void Apply(int segment, int to) => layout.Apply(segment, to);

    /// <summary>Lets another member that holds a replica lead a shard.</summary>
    public void Transfer(int shard, int to) => layout.Transfer(shard, to);

    /// <summary>The same as it is now, to be changed by itself.</summary>
    public LaterLoads Copy() => new(layout.Copy(), price);
}

/// <summary>From where on load counts as excess in a <see cref="Layout"/> that prices it, ratios of the limits.</summary>
/// <param name="Shards">Of the sharding threshold.</param>
/// <param name="Nodes">Of the comfort zone of the CPU; other resources count from their own.</param>
internal readonly record struct PricedFrom(double Shards, double Nodes);
