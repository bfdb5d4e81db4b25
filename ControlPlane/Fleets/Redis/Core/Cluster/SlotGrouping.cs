using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>
/// Regroups slots so that every segment has one owner, however the slots are scattered. Scores and plans can then treat a segment as
/// a unit, and a shard's load is exact. As few slots as possible change their segment, because history is kept per segment.
/// </summary>
internal sealed class SlotGrouping
{
    private readonly IReadOnlyList<ShardId> slotOwners;
    private readonly SegmentId[] segmentOf;
    private readonly List<int>[] members;
    private readonly ShardId[] owners;
    private readonly Dictionary<ShardId, int> slotCounts;
    private readonly Dictionary<ShardId, int> segmentCounts;
    private readonly Queue<int> strays = new();
    private readonly int nominal;

    private SlotGrouping(SlotLayout layout, IReadOnlyList<ShardId> slotOwners, ShardId[] owners)
    {
        (this.slotOwners, this.owners, segmentOf, nominal) = (slotOwners, owners, [.. layout.Segments], Slot.Count / owners.Length);
        members = [.. owners.Select(_ => new List<int>())];
        slotCounts = slotOwners.CountBy(o => o).ToDictionary();
        segmentCounts = owners.CountBy(o => o).ToDictionary();
        for (var slot = 0; slot < Slot.Count; slot++)
        {
            if (slotOwners[slot] == default || slotOwners[slot] == owners[segmentOf[slot].Value])
            {
                members[segmentOf[slot].Value].Add(slot);
            }
            else
            {
                strays.Enqueue(slot);
            }
        }
    }

    /// <summary>A segment takes at most twice its nominal number of slots while another one has room.</summary>
    private int Capacity => 2 * nominal;

    /// <summary>The layout, which is the same instance if no segment is split, and each segment's owner.</summary>
    /// <param name="slotOwners">The default value marks a slot without an owner. It stays in its segment.</param>
    /// <param name="fallback">Owns the segments in which no slot has an owner.</param>
    public static (SlotLayout Layout, ShardId[] Owners) Regroup(SlotLayout layout, IReadOnlyList<ShardId> slotOwners, ShardId fallback)
    {
        // Nearly every poll finds no split segment.
        var owners = new ShardId[layout.SegmentCount];
        var split = new HashSet<SegmentId>();
        for (var slot = 0; slot < Slot.Count; slot++)
        {
            ref var owner = ref owners[layout.SegmentOf(slot).Value];
            owner = owner == default ? slotOwners[slot] : owner;
            if (slotOwners[slot] != owner && slotOwners[slot] != default)
            {
                split.Add(layout.SegmentOf(slot));
            }
        }

        owners.AsSpan().Replace(default, fallback);
        if (split.Count == 0)
        {
            return (layout, owners);
        }

        foreach (var segment in split)
        {
            owners[segment.Value] = layout.SlotsOf(segment).Slots.Select(slot => slotOwners[slot]).Where(o => o != default)
                .CountBy(o => o).MaxBy(p => p.Value).Key;
        }

        var grouping = new SlotGrouping(layout, slotOwners, owners);
        var changed = false;
        while (grouping.strays.TryDequeue(out var slot))
        {
            changed |= grouping.Place(slot);
        }

        return (changed ? new SlotLayout([.. grouping.segmentOf]) : layout, grouping.owners);
    }

    /// <summary>False if there are more owners than segments and the slot has to stay.</summary>
    private bool Place(int slot)
    {
        var (owner, home) = (slotOwners[slot], slot / nominal);
        var segment = Nearest(home, s => owners[s] == owner && members[s].Count < Capacity)
            ?? Nearest(home, s => (segmentCounts[owners[s]] - 1) * Capacity >= slotCounts.GetValueOrDefault(owners[s], 1))
            ?? Nearest(home, s => owners[s] == owner)
            ?? Nearest(home, s => segmentCounts[owners[s]] > 1);
        if (segment is not { } chosen)
        {
            return false;
        }

        if (owners[chosen] != owner)
        {
            HandOver(chosen, owner);
        }

        members[chosen].Add(slot);
        segmentOf[slot] = new SegmentId((ushort)chosen);
        return true;
    }

    // The slots that it held go to other segments of their owner.
    private void HandOver(int segment, ShardId owner)
    {
        foreach (var slot in members[segment].Where(slot => slotOwners[slot] != default))
        {
            strays.Enqueue(slot);
        }

        members[segment].RemoveAll(slot => slotOwners[slot] != default);
        segmentCounts[owners[segment]]--;
        segmentCounts[owner] = segmentCounts.GetValueOrDefault(owner) + 1;
        owners[segment] = owner;
    }

    private int? Nearest(int home, Func<int, bool> fits)
    {
        for (var distance = 0; distance < owners.Length; distance++)
        {
            if (home - distance >= 0 && fits(home - distance))
            {
                return home - distance;
            }

            if (home + distance < owners.Length && fits(home + distance))
            {
                return home + distance;
            }
        }

        return null;
    }
}
