using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Load.KeyGroups.Core;

/// <summary>Divides each cell's load and memory among its sampled keys, and sums the parts by slot, hash tag and prefix.</summary>
internal static class KeyGroupTable
{
    /// <summary>The length of each list: of tags and of prefixes, by load and by memory, and of slots.</summary>
    public const int MostRows = 1000;

    private const double Majority = 0.5;

    /// <summary>Keys without a tag spread evenly. A slot of them with this share of its node's load has one that is hot.</summary>
    private const double HotKeyShare = 0.1;

    /// <summary>A node has to have this many slots with keys for that to stand out.</summary>
    private const int LeastSlots = 50;

    public static KeyGroupReport Of(IReadOnlyList<KeyCell> cells)
    {
        var nodeLoads = cells.GroupBy(cell => cell.Node).ToDictionary(node => node.Key, node => node.Sum(cell => cell.Millicores));
        var counts = cells.CountBy(cell => cell.Node).ToDictionary();
        bool HidesHotKey(KeyCell cell) => cell is { Slot: not null, Keys: > 1, Requested: [], Stored: [_, ..] }
            && cell.Stored.All(mix => mix.Name.Tag is null) && counts[cell.Node] >= LeastSlots
            && cell.Millicores > HotKeyShare * nodeLoads[cell.Node];

        var parts = cells.SelectMany(cell => PartsOf(cell, HidesHotKey(cell))).ToList();
        var (load, bytes) = (Math.Max(1e-9, cells.Sum(cell => cell.Millicores)), Math.Max(1.0, cells.Sum(cell => cell.Bytes)));
        double Weight(double millicores, double size) => (millicores / load) + (size / bytes);

        var slots = parts.GroupBy(part => (part.Cell.Segment, part.Slot))
            .Select(slot => SlotOf([.. slot], nodeLoads, part => Weight(part.Millicores, part.Bytes))).ToList();
        var dominant = slots.GroupBy(slot => slot.Segment)
            .Select(all => (Top: all.MaxBy(s => Weight(s.Millicores, s.Bytes))!, Total: all.Sum(s => Weight(s.Millicores, s.Bytes))))
            .Where(s => s.Top.Slot is not null && s.Total > 0 && Weight(s.Top.Millicores, s.Top.Bytes) >= Majority * s.Total);
        return new KeyGroupReport(
            [.. Largest(Tags(parts, load)).Concat(Largest(Prefixes(parts, load))).OrderByDescending(g => (g.Millicores, g.Bytes))],
            [.. slots.Where(slot => slot.Millicores > 0).OrderByDescending(slot => slot.Millicores).Take(MostRows)],
            [.. slots.Where(slot => slot.Bytes > 0).OrderByDescending(slot => slot.Bytes).Take(MostRows)],
            dominant.ToDictionary(segment => segment.Top.Segment, segment => segment.Top));
    }

    // Requests tell whose the load is. Without a sample of them, every key counts as equally busy.
    private static IEnumerable<Part> PartsOf(KeyCell cell, bool hidesHotKey)
    {
        var busy = cell.Requested.Count > 0 || hidesHotKey ? cell.Requested : cell.Stored;
        return
        [
            .. busy.Count == 0 ? [new Part(cell, null, cell.Millicores, 0, 0) { IsHotKey = hidesHotKey }]
                : busy.Select(mix => new Part(cell, mix.Name, cell.Millicores * mix.OfKeys, 0, 0)),
            .. cell.Stored.Count == 0 ? [new Part(cell, null, 0, cell.Keys, cell.Bytes)]
                : cell.Stored.Select(mix => new Part(cell, mix.Name, 0, cell.Keys * mix.OfKeys, cell.Bytes * mix.OfBytes)),
        ];
    }

    private static HotSlot SlotOf(List<Part> parts, Dictionary<string, double> nodeLoads, Func<Part, double> weight)
    {
        string? Most(Func<KeyName, string?> name) => parts.Where(part => part.Name is { } known && name(known) is not null)
            .GroupBy(part => name(part.Name!.Value)).FirstOrDefault(same => same.Sum(weight) > Majority * parts.Sum(weight))?.Key;

        var (cell, millicores) = (parts[0].Cell, parts.Sum(part => part.Millicores));
        var hidesHotKey = parts.Exists(part => part.IsHotKey);
        return new HotSlot(
            parts[0].Slot, cell.Segment,
            hidesHotKey ? null : Most(n => n.Tag) ?? Most(n => n.Key) ?? Most(n => n.Prefix is null ? null : $"{n.Prefix}*"),
            cell.Node, millicores, Utilisation(millicores, cell), millicores / Math.Max(1e-9, nodeLoads[cell.Node]),
            Whole(parts.Sum(part => part.Keys)), Whole(parts.Sum(part => part.Bytes)), cell.LoadMeasured)
        {
            MemoryMeasured = cell is { Slot: not null, MemoryMeasured: true },
            HidesHotKey = hidesHotKey,
            Key = cell.Requested.Count == 0 && cell.Keys > 1 ? null : parts.Where(part => part.Name?.Key is not null)
                .GroupBy(part => part.Name!.Value.Key).FirstOrDefault(same => same.Sum(p => p.Millicores) > Majority * millicores)?.Key,
        };
    }

    // Tags that are equal only after they were cut have different slots.
    private static IEnumerable<KeyGroup> Tags(List<Part> parts, double load) =>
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

    // Keys without a tag spread evenly over the slots, so the cells that await their sample have the mix of those that had one.
    private static IEnumerable<KeyGroup> Prefixes(List<Part> parts, double load)
    {
        var (untagged, unknown) = (parts.FindAll(part => part.Name is { Tag: null }), parts.FindAll(p => p.Name is null && !p.IsHotKey));
        var (keys, bytes) = (untagged.Sum(part => part.Keys), untagged.Sum(part => part.Bytes));
        var rest = keys <= 0 || bytes <= 0 || keys < Majority * parts.Where(part => part.Name is not null).Sum(part => part.Keys)
            ? default : (Load: unknown.Sum(p => p.Millicores) / keys, Keys: unknown.Sum(p => p.Keys) / keys,
                Bytes: unknown.Sum(p => p.Bytes) / bytes);
        return parts.Where(part => part.Name?.Prefix is not null)
            .Select(p => p.Name!.Value.Tag is not null ? p : p with
            {
                Millicores = p.Millicores + (rest.Load * p.Keys),
                Keys = p.Keys * (1 + rest.Keys),
                Bytes = p.Bytes * (1 + rest.Bytes),
            })
            .GroupBy(part => part.Name!.Value.Prefix!, (prefix, same) => Sum(KeyGroup.Prefix, prefix, same, load));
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
        /// <summary>It is the load of a key whose name is unknown, and belongs to none of the sampled ones.</summary>
        public bool IsHotKey { get; init; }

        public int? Slot => Cell.Slot ?? Name?.Slot;
    }
}
