using System.Runtime.InteropServices;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Load.KeyGroups.Core;

/// <summary>Divides the data of one node by prefix.</summary>
internal static class StoredKeys
{
    private const int MostParts = 8;

    /// <summary>Its largest keys, and its largest prefixes without those.</summary>
    public static List<MemoryCause> Of(IReadOnlyList<KeyCell> cells)
    {
        var totals = ByPrefix(cells);
        var prefixes = totals.ToDictionary(prefix => prefix.Key, prefix => prefix.Value.Bytes);
        var big = cells.Where(cell => cell.Bytes >= CostlyKey.BigBytes)
            .SelectMany(cell => cell.Stored, (cell, mix) => (mix.Name, Bytes: Math.Min(cell.Bytes, mix.BigBytes)))
            .Where(key => key.Bytes > 0).OrderByDescending(key => key.Bytes).Take(MostParts).ToList();
        foreach (var (name, bytes) in big.Where(key => key.Name.Prefix is not null))
        {
            prefixes[name.Prefix!] = Math.Max(0, prefixes.GetValueOrDefault(name.Prefix!) - bytes);
        }

        return
        [
            .. big.Select(key => new MemoryCause(MemoryKind.BigKey, key.Bytes) { Name = key.Name.Key, Slot = key.Name.Slot }),
            .. prefixes.OrderByDescending(prefix => prefix.Value).Take(MostParts)
                .Select(prefix => new MemoryCause(MemoryKind.Prefix, (long)prefix.Value)
                {
                    Name = prefix.Key,
                    BytesPerKey = prefix.Value / Math.Max(1, totals.GetValueOrDefault(prefix.Key).Keys),
                }),
        ];
    }

    /// <summary>
    /// Keys without a tag spread evenly over the slots, so a cell whose sample is missing or stale has the mix of the recent samples.
    /// A prefix that grows then shows within a poll, although sampling all slots takes minutes.
    /// </summary>
    public static Dictionary<string, (double Keys, double Bytes)> ByPrefix(IEnumerable<KeyCell> cells)
    {
        static void Add(Dictionary<string, (double Keys, double Bytes)> sums, string? prefix, double keys, double bytes)
        {
            ref var sum = ref CollectionsMarshal.GetValueRefOrAddDefault(sums, prefix ?? "", out _);
            sum = (sum.Keys + keys, sum.Bytes + bytes);
        }

        Dictionary<string, (double Keys, double Bytes)> known = [], recent = [], stale = [];
        double unsampledKeys = 0, unsampledBytes = 0, untaggedLead = 0;
        foreach (var cell in cells)
        {
            if (cell.Stored.Count == 0)
            {
                (unsampledKeys, unsampledBytes) = (unsampledKeys + cell.Keys, unsampledBytes + cell.Bytes);
            }

            foreach (var mix in cell.Stored)
            {
                var (keys, bytes) = (cell.Keys * mix.OfKeys, cell.Bytes * mix.OfBytes);
                var isEven = mix is { Name.Tag: null, BigBytes: 0 };
                untaggedLead += isEven ? keys : -keys;
                Add(isEven && cell.IsStale ? stale : known, mix.Name.Prefix, keys, bytes);
                if (isEven && cell.IsRecent)
                {
                    Add(recent, mix.Name.Prefix, keys, bytes);
                }
            }
        }

        // Where most keys have tags, a cell without a sample probably holds another tenant.
        var model = recent.Count > 0 ? recent : stale;
        var perKey = (stale.Values.Sum(s => s.Keys) + (untaggedLead >= 0 ? unsampledKeys : 0)) / Math.Max(1, model.Values.Sum(s => s.Keys));
        var perByte = (stale.Values.Sum(s => s.Bytes) + (untaggedLead >= 0 ? unsampledBytes : 0))
            / Math.Max(1, model.Values.Sum(s => s.Bytes));
        foreach (var (prefix, sum) in model)
        {
            Add(known, prefix, perKey * sum.Keys, perByte * sum.Bytes);
        }

        known.Remove("");
        return known;
    }
}
