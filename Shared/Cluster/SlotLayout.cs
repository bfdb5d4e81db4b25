using System.Buffers.Binary;
using System.Collections.Immutable;

namespace ShardConsole.Shared.Cluster;

/// <summary>
/// Assigns every slot to a segment. On our nodes a segment is a run of consecutive slots. In a Valkey or Redis Cluster the slots are
/// grouped so that each segment has one owner, so a segment may have gaps. Immutable.
/// </summary>
public sealed class SlotLayout
{
    private static readonly Lazy<SlotLayout>[] EvenByPower =
    [
        .. Enumerable.Range(0, 15).Select(power =>
            new Lazy<SlotLayout>(() => new([.. Enumerable.Range(0, Slot.Count).Select(s => SegmentId.OfSlot(s, 1 << power))]))),
    ];

    private readonly SlotSet[] slots;

    /// <param name="segments">The segment of each of the 16,384 slots.</param>
    public SlotLayout(ImmutableArray<SegmentId> segments)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(segments.Length, Slot.Count);
        Segments = segments;
        var bySegment = Enumerable.Range(0, Slot.Count).ToLookup(slot => (int)segments[slot].Value);
        slots = [.. Enumerable.Range(0, bySegment.Max(g => g.Key) + 1).Select(segment => SlotSet.Of(bySegment[segment]))];
    }

    /// <summary>The segment of each slot.</summary>
    public ImmutableArray<SegmentId> Segments { get; }

    /// <summary>Number of segments.</summary>
    public int SegmentCount => slots.Length;

    /// <summary>Equal runs of consecutive slots.</summary>
    /// <param name="segmentCount">A power of two up to 16,384.</param>
    public static SlotLayout Even(int segmentCount) => EvenByPower[int.Log2(segmentCount)].Value;

    /// <summary>Reads what <see cref="ToBytes"/> wrote.</summary>
    public static SlotLayout FromBytes(byte[] bytes) =>
        new([.. bytes.Chunk(2).Select(pair => new SegmentId(BinaryPrimitives.ReadUInt16LittleEndian(pair)))]);

    /// <summary>The segment of a slot.</summary>
    public SegmentId SegmentOf(int slot) => Segments[slot];

    /// <summary>The slots of a segment.</summary>
    public SlotSet SlotsOf(SegmentId segment) => slots[segment.Value];

    /// <summary>Persisted: each slot's segment as two bytes, little-endian.</summary>
    public byte[] ToBytes() => [.. Segments.SelectMany(s => new[] { (byte)s.Value, (byte)(s.Value >> 8) })];
}
