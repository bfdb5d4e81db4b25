using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Eviction;

/// <summary>Picks keys to evict from tables: the coldest eighth of a random sample. The tables must not change meanwhile.</summary>
internal sealed class VictimSampler
{
    /// <summary>The most keys of one batch. Each is a log entry.</summary>
    public const int MaxVictims = 1024;

    private const int SamplesPerVictim = 8;
    private const int MinSamples = 64;

    // An item's header and its place in the index.
    private const int KeyOverheadBytes = 24;

    private readonly IReadOnlyList<SegmentTable> tables;
    private readonly EvictionPolicy policy;
    private readonly Random random;

    // For each table, the evictable keys in it and in those before it.
    private readonly long[] keysThrough;
    private readonly long keys;

    public VictimSampler(IReadOnlyList<SegmentTable> tables, EvictionPolicy policy, Random random)
    {
        (this.tables, this.policy, this.random, keysThrough) = (tables, policy, random, new long[tables.Count]);
        for (var i = 0; i < tables.Count && policy.Order != EvictionOrder.None; i++)
        {
            keysThrough[i] = keys += policy.IsVolatile ? tables[i].ExpiringCount : tables[i].Count;
        }
    }

    /// <summary>How cold the warmest victim of a batch would be; null if no key may be evicted.</summary>
    public long? Offer()
    {
        if (keys == 0)
        {
            return null;
        }

        // Of exponential draws with these rates, each is the smallest in proportion to its number of keys.
        return policy.Order == EvictionOrder.Random
            ? (long)(Math.Log(1 - random.NextDouble()) * (1L << 50) / keys)
            : Coldest(MinSamples)[^1].Coldness;
    }

    /// <summary>Victims of about that many bytes, coldest first, each with the index of its table. There may be fewer.</summary>
    public List<(int Table, byte[] Key)> Pick(long bytes)
    {
        var victims = new List<(int, byte[])>();
        if (keys == 0)
        {
            return victims;
        }

        var meanBytes = KeyOverheadBytes + (tables.Sum(t => t.DataBytes) / tables.Sum(t => t.Count));
        var wanted = (int)Math.Clamp(bytes / meanBytes, MinSamples / SamplesPerVictim, MaxVictims);
        foreach (var candidate in Coldest(wanted * SamplesPerVictim).TakeWhile(_ => bytes > 0))
        {
            var key = KeyOf(candidate.Table, candidate.Draw);
            _ = tables[candidate.Table].TryGet(key, out var value);
            bytes -= KeyOverheadBytes + key.Length + value.Bytes.Length;
            bytes -= CollectionValue.HasPages(value) ? CollectionValue.Read(value.Bytes).PageBytes : 0;
            victims.Add((candidate.Table, key.ToArray()));
        }

        return victims;
    }

    private List<Candidate> Coldest(int samples)
    {
        var seen = new HashSet<ulong>(samples);
        var candidates = new List<Candidate>(samples);
        for (var i = 0; i < samples && seen.Count < keys; i++)
        {
            var (table, draw) = (TableOf(random.NextInt64(keys)), (ulong)random.NextInt64());
            var key = KeyOf(table, draw);
            if (seen.Add(TableHash.OfKey(key)))
            {
                candidates.Add(new Candidate(table, draw, ColdnessOf(tables[table], key)));
            }
        }

        candidates.Sort(static (a, b) => b.Coldness.CompareTo(a.Coldness));
        return candidates[..Math.Max(1, candidates.Count / SamplesPerVictim)];
    }

    private long ColdnessOf(SegmentTable table, ReadOnlySpan<byte> key) => policy.Order switch
    {
        EvictionOrder.Ttl => table.TryGet(key, out var value) ? -value.ExpiresAtMs : 0,
        EvictionOrder.Random => random.NextInt64(),
        _ => table.Usage?.Coldness(key) ?? 0,
    };

    private int TableOf(long rank)
    {
        var (low, high) = (0, keysThrough.Length - 1);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = keysThrough[middle] > rank ? (low, middle) : (middle + 1, high);
        }

        return low;
    }

    private ReadOnlySpan<byte> KeyOf(int table, ulong draw)
    {
        _ = policy.IsVolatile ? tables[table].TryRandomExpiringKey(draw, out var key) : tables[table].TryRandomKey(draw, out key);
        return key;
    }

    /// <param name="Draw">The random bits that find the key again, which spares a copy of it.</param>
    private readonly record struct Candidate(int Table, ulong Draw, long Coldness);
}
