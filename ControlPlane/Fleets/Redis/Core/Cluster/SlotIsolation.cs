using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>One reading of a primary's slots.</summary>
/// <param name="Capacity">Its CPU capacity in millicores.</param>
internal sealed record PrimarySlots(IReadOnlyList<SlotLoad> Slots, double Capacity)
{
    private const double HotShareOfCapacity = 0.02;

    /// <summary>A slot stands out if it outweighs a whole ordinary segment of its primary.</summary>
    private const double TimesMean = 16;

    /// <summary>About half of what one job may take.</summary>
    private const long LargeKeys = 50_000, LargeBytes = 128 << 20;

    public double HotMillicores { get; } = Math.Max(HotShareOfCapacity * Capacity, TimesMean * Mean(Slots, slot => slot.Millicores));

    /// <summary>The hot and the large slots, the hottest first.</summary>
    public List<SlotLoad> Outstanding()
    {
        var keys = Math.Max(LargeKeys, TimesMean * Mean(Slots, slot => slot.Keys));
        var bytes = Math.Max(LargeBytes, TimesMean * Mean(Slots, slot => slot.Bytes));
        return [.. Slots.Where(s => s.Millicores > HotMillicores || s.Keys > keys || s.Bytes > bytes).OrderByDescending(s => s.Millicores)];
    }

    private static double Mean(IReadOnlyList<SlotLoad> slots, Func<SlotLoad, double> of) => slots.Sum(of) / Math.Max(1, slots.Count);
}

/// <summary>
/// Gives a hot or large slot a segment to itself, so that it can move, or stay, without its neighbours. It keeps the segment and so the
/// history, and they join nearby segments of the same primary. No slot changes its owner.
/// </summary>
internal sealed class SlotIsolation
{
    /// <summary>Neighbours with less data cost a move nothing, and would only break up the slot ranges.</summary>
    private const long LeastSavedBytes = 64 << 10;

    /// <summary>A forecast above this multiple of a segment's load may be that of a slot that is cold now.</summary>
    private const double MostPeakFactor = 2;

    private readonly SegmentUse use;
    private readonly SegmentId[] segmentOf;
    private readonly int mostSlots;
    private readonly double hotMillicores;
    private readonly HashSet<int> kept;

    // The primary's segments that may change.
    private readonly Dictionary<SegmentId, List<SlotLoad>> members;

    private SlotIsolation(SlotLayout layout, PrimarySlots primary, List<SlotLoad> outstanding, SegmentUse use)
    {
        (this.use, segmentOf, hotMillicores) = (use, [.. layout.Segments], primary.HotMillicores);
        mostSlots = 2 * Slot.Count / layout.SegmentCount;
        kept = [.. outstanding.Select(slot => slot.Slot), .. use.Tagged];
        members = primary.Slots.GroupBy(slot => layout.SegmentOf(slot.Slot))
            .Where(own => !use.Named.Contains(own.Key) && own.Count() == layout.SlotsOf(own.Key).Count)
            .ToDictionary(own => own.Key, own => own.ToList());
    }

    /// <summary>Returns the same instance if no slot changes its segment.</summary>
    public static SlotLayout Apply(SlotLayout layout, PrimarySlots primary, SegmentUse use)
    {
        var outstanding = primary.Outstanding();
        if (outstanding.TrueForAll(slot => layout.SlotsOf(layout.SegmentOf(slot.Slot)).Count == 1))
        {
            return layout;
        }

        // The coldest first, so that the hottest of a segment is the one that is left in it.
        var isolation = new SlotIsolation(layout, primary, outstanding, use);
        foreach (var slot in Enumerable.Reverse(outstanding))
        {
            isolation.MaybePart(slot);
        }

        outstanding.ForEach(isolation.MaybeIsolate);
        return isolation.segmentOf.SequenceEqual(layout.Segments) ? layout : new SlotLayout([.. isolation.segmentOf]);
    }

    private void MaybePart(SlotLoad slot)
    {
        var sharesWithKept = NeighboursOf(slot).Exists(other => kept.Contains(other.Slot));
        if (sharesWithKept && !use.Tagged.Contains(slot.Slot))
        {
            Hand([slot]);
        }
    }

    private void MaybeIsolate(SlotLoad slot)
    {
        var cold = NeighboursOf(slot).FindAll(other => !kept.Contains(other.Slot));
        if (cold.Sum(other => other.Bytes) >= LeastSavedBytes)
        {
            Hand(cold);
        }
    }

    // Empty where the segment has to stay as it is.
    private List<SlotLoad> NeighboursOf(SlotLoad slot) => members.TryGetValue(segmentOf[slot.Slot], out var own)
        && !AwaitsPeak(segmentOf[slot.Slot]) ? own.FindAll(other => other.Slot != slot.Slot) : [];

    private bool AwaitsPeak(SegmentId segment) =>
        use.Peaks.ElementAtOrDefault(segment.Value) > Math.Max(hotMillicores, MostPeakFactor * members[segment].Sum(s => s.Millicores));

    // A slot that is alone may turn hot again tomorrow, so its segment is filled last.
    private void Hand(List<SlotLoad> slots)
    {
        var home = segmentOf[slots[0].Slot];
        var places = members.Where(other => !AwaitsPeak(other.Key) && !other.Value.Exists(slot => kept.Contains(slot.Slot)))
            .OrderBy(other => (other.Value.Count == 1, Math.Abs(other.Key.Value - home.Value), other.Key))
            .SelectMany(other => Enumerable.Repeat(other.Key, Math.Max(0, mostSlots - other.Value.Count)));
        foreach (var (slot, segment) in slots.Zip(places).ToList())
        {
            members[home].Remove(slot);
            members[segment].Add(slot);
            segmentOf[slot.Slot] = segment;
        }
    }
}
