using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Load.KeyGroups.Core;

/// <summary>Divides each cell's load and memory among its sampled keys, and sums the parts by slot, hash tag and prefix.</summary>
internal static class KeyGroupTable
{
    /// <summary>The length of each list: of tags and of prefixes, by load and by memory, and of slots.</summary>
    public const int MostRows = 1000;

    private const double Majority = 0.5;

    /// <summary>With requests known for less of the load than this, a prefix's load is a lower bound.</summary>
    private const double KnownShare = 0.9;

    /// <summary>Keys without a tag spread evenly. A slot of them with this share of its node's load has one that is hot.</summary>
    private const double HotKeyShare = 0.03;

    /// <summary>A node has to have this many slots with keys for that to stand out.</summary>
    private const int LeastSlots = 50;

    /// <summary>It also has to have this multiple of their mean load.</summary>
    private const double HotKeyFactor = 5;

    /// <summary>On an idle node, a few chance requests make any slot stand out.</summary>
    private const double LeastHotUtilisation = 0.002;

    public static KeyGroupReport Of(IReadOnlyList<KeyCell> cells)
    {
        var nodes = NodesOf(cells);
        var (load, bytes) = (Math.Max(1e-9, cells.Sum(cell => cell.Millicores)), Math.Max(1.0, cells.Sum(cell => cell.Bytes)));
        double Weight(double millicores, double size) => (millicores / load) + (size / bytes);

        // Dividing all 16,384 slots would take a tenth of a second, and few of them are listed.
        var segments = cells.AggregateBy(c => c.Segment, 0.0, (sum, cell) => sum + Weight(cell.Millicores, cell.Bytes)).ToDictionary();
        bool Dominates(int segment, double weight) => weight > 0 && weight >= Majority * segments[segment];
        IEnumerable<HotSlot> Top(Func<KeyCell, double> size, bool byLoad) =>
            cells.Where(cell => size(cell) > 0).OrderByDescending(size).Take(MostRows).SelectMany(cell => SlotsOf(cell, nodes, byLoad));

        var dominant = cells.Where(cell => Dominates(cell.Segment, Weight(cell.Millicores, cell.Bytes)))
            .SelectMany(cell => SlotsOf(cell, nodes, byLoad: Weight(cell.Millicores, 0) >= Weight(0, cell.Bytes)))
            .Where(slot => slot.Slot is not null && Dominates(slot.Segment, Weight(slot.Millicores, slot.Bytes)));
        var tagged = cells.Where(cell => cell.Stored.Concat(cell.Requested).Any(mix => mix.Name.Tag is not null)).SelectMany(PartsOf);
        return new KeyGroupReport(
            [.. Largest(Tags(tagged, load)).Concat(Largest(Prefixes(cells, load))).OrderByDescending(g => (g.Millicores, g.Bytes))],
            [.. Top(c => c.Millicores, byLoad: true).Where(s => s.Millicores > 0).OrderByDescending(s => s.Millicores).Take(MostRows)],
            [.. Top(c => c.Bytes, byLoad: false).Where(s => s.Bytes > 0).OrderByDescending(s => s.Bytes).Take(MostRows)],
            dominant.DistinctBy(slot => slot.Segment).ToDictionary(slot => slot.Segment));
    }

    /// <summary>The slots with a hundredth of their node's load, and some others.</summary>
    public static List<HotSlot> Hottest(IReadOnlyList<KeyCell> cells, IReadOnlySet<int> others)
    {
        var nodes = NodesOf(cells);
        return
        [
            .. cells.Where(cell => 100 * cell.Millicores > nodes[cell.Node].Load || others.Contains(cell.Slot ?? -1))
                .SelectMany(cell => SlotsOf(cell, nodes, byLoad: true)),
        ];
    }

    private static Dictionary<string, (double Load, int Cells)> NodesOf(IReadOnlyList<KeyCell> cells) =>
        cells.AggregateBy(c => c.Node, (Load: 0.0, Cells: 0), (sum, cell) => (sum.Load + cell.Millicores, sum.Cells + 1)).ToDictionary();

    // Only requests tell whose the load is. A tag is the exception: it is what brings its keys' requests to this slot.
    private static IEnumerable<Part> PartsOf(KeyCell cell)
    {
        var tagged = cell.Stored.Where(mix => mix.Name.Tag is not null);
        var busy = cell.Requested.Count > 0 ? cell.Requested
            : [.. tagged.Select(m => m with { Name = m.Name with { Prefix = null, Key = null } })];
        var unnamed = Math.Round(1 - busy.Sum(mix => mix.OfKeys), 6);
        double Unsampled(Func<KeyMix, double> share) => Math.Max(0, Math.Round(1 - cell.Stored.Sum(share), 6));

        return
        [
            .. busy.Select(mix => new Part(cell, mix.Name, cell.Millicores * mix.OfKeys, 0, 0)),
            new Part(cell, null, cell.Millicores * unnamed, 0, 0),
            .. cell.Stored.Select(mix => new Part(cell, mix.Name, 0, cell.Keys * mix.OfKeys, cell.Bytes * mix.OfBytes)),
            new Part(cell, null, 0, cell.Keys * Unsampled(mix => mix.OfKeys), cell.Bytes * Unsampled(mix => mix.OfBytes)),
        ];
    }

    /// <param name="byLoad">They are named after their requests, and not after their memory.</param>
    private static IEnumerable<HotSlot> SlotsOf(KeyCell cell, Dictionary<string, (double Load, int Cells)> nodes, bool byLoad) =>
        PartsOf(cell).GroupBy(part => part.Slot).Select(slot => SlotOf([.. slot], nodes[cell.Node], byLoad));

    private static HotSlot SlotOf(List<Part> parts, (double Load, int Cells) node, bool byLoad)
    {
        var (cell, millicores, bytes) = (parts[0].Cell, parts.Sum(part => part.Millicores), parts.Sum(part => part.Bytes));
        string? Most(Func<KeyName, string?> name, bool ofLoad) => parts.Where(part => part.Name is { } known && name(known) is not null)
            .GroupBy(part => name(part.Name!.Value))
            .FirstOrDefault(same => (ofLoad ? same.Sum(p => p.Millicores) / millicores : same.Sum(p => p.Bytes) / bytes) > Majority)?.Key;

        var name = Most(n => n.Tag, byLoad && millicores > 0) ?? Most(n => n.Key, byLoad)
            ?? Most(n => n.Prefix is null ? null : $"{n.Prefix}*", byLoad);
        var standsOut = node.Cells >= LeastSlots && millicores > node.Load * Math.Max(HotKeyShare, HotKeyFactor / node.Cells)
            && millicores >= LeastHotUtilisation * cell.Capacity;
        var key = Most(n => n.Key, ofLoad: true);
        return new HotSlot(
            parts[0].Slot, cell.Segment, name, cell.Node, millicores, Utilisation(millicores, cell), millicores / Math.Max(1e-9, node.Load),
            Whole(parts.Sum(part => part.Keys)), Whole(bytes), cell.LoadMeasured)
        {
            MemoryMeasured = cell is { Slot: not null, MemoryMeasured: true },
            SizeUnknown = cell is { Slot: null, Keys: > 0 } && bytes == 0,
            HidesHotKey = standsOut && key is null && cell is { Slot: not null } and ({ Stored: [_, ..] } or { Keys: 0 })
                && Most(n => n.Tag, ofLoad: true) is null,
            Key = key,
            Usual = cell.Usual,
        };
    }

    // Tags that are equal only after they were cut have different slots.
    private static IEnumerable<KeyGroup> Tags(IEnumerable<Part> parts, double load) =>
        parts.Where(part => part.Name?.Tag is not null).GroupBy(part => (part.Name!.Value.Tag, part.Slot)).Select(tag =>
        {
            var (cell, group) = (tag.First().Cell, Sum(KeyGroup.Tag, tag.Key.Tag!, tag, load));
            var isAlone = cell.Stored.Concat(cell.Requested).All(mix => mix.Name.Tag == tag.Key.Tag);
            return group with
            {
                Slot = tag.Key.Slot,
                Segment = cell.Segment,
                Node = cell.Node,
                Utilisation = Utilisation(group.Millicores, cell),
                LoadMeasured = isAlone && cell.LoadMeasured,
                MemoryMeasured = isAlone && cell.MemoryMeasured,
            };
        });

    private static IEnumerable<KeyGroup> Prefixes(IReadOnlyList<KeyCell> cells, double load)
    {
        var stored = cells.GroupBy(cell => cell.Node).SelectMany(StoredKeys.ByPrefix).ToLookup(sum => sum.Key, sum => sum.Value);
        var requested = cells.SelectMany(cell => cell.Requested, (cell, mix) => (mix.Name.Prefix, Load: cell.Millicores * mix.OfKeys))
            .ToLookup(part => part.Prefix, part => part.Load);
        var isPartial = requested.Sum(prefix => prefix.Sum()) < KnownShare * load;
        return stored.Select(prefix => prefix.Key).Union(requested.Select(prefix => prefix.Key).OfType<string>()).Select(prefix =>
        {
            var millicores = requested.Contains(prefix) ? requested[prefix].Sum() : double.NaN;
            var (keys, bytes) = (Whole(stored[prefix].Sum(sum => sum.Keys)), Whole(stored[prefix].Sum(sum => sum.Bytes)));
            return new KeyGroup(KeyGroup.Prefix, prefix, millicores, millicores / load, keys, bytes) { LoadPartial = isPartial };
        });
    }

    private static KeyGroup Sum(string kind, string name, IEnumerable<Part> parts, double load)
    {
        var (millicores, keys, bytes) =
            parts.Aggregate((0.0, 0.0, 0.0), (sum, part) => (sum.Item1 + part.Millicores, sum.Item2 + part.Keys, sum.Item3 + part.Bytes));
        return new KeyGroup(kind, name, millicores, millicores / load, Whole(keys), Whole(bytes));
    }

    private static IEnumerable<KeyGroup> Largest(IEnumerable<KeyGroup> groups)
    {
        var all = groups.ToList();
        return all.OrderByDescending(g => g.Millicores).Take(MostRows).Union(all.OrderByDescending(g => g.Bytes).Take(MostRows));
    }

    private static double Utilisation(double millicores, KeyCell cell) => cell.Capacity > 0 ? millicores / cell.Capacity : double.NaN;

    private static long Whole(double value) => (long)Math.Round(value);

    /// <param name="Name">Null for the part of a cell that has no sample.</param>
    private readonly record struct Part(KeyCell Cell, KeyName? Name, double Millicores, double Keys, double Bytes)
    {
        public int? Slot => Cell.Slot ?? Name?.Slot;
    }
}
