using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ShardConsole.NodeAgent.Platform.Probes;

namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>
/// The physical buckets of a table, and the sums over them. Buckets are ranges of the key's hash, and split one at a time in the order of
/// the hash (linear hashing). Each has its own blocks in the <see cref="NativeArena"/>, so freeing a table does not visit its keys.
/// A mutable struct, so that a lookup follows no further pointer: pass it by reference.
/// </summary>
/// <param name="splitBytes">Mean bytes per bucket above which one is split.</param>
internal unsafe struct BucketDirectory(NativeArena arena, int splitBytes)
{
    private const int MaxLevel = 16;

    // The buckets before split have moved from current to next, which has twice as many. next is null while split is 0.
    private TableBucket* current;
    private TableBucket* next;
    private long currentCapacity;
    private long nextCapacity;
    private int level;
    private int split;

    // Bytes of items and large values, which decide when to split.
    private long footprint;

    public readonly NativeArena Arena => arena;

    public readonly int SplitBytes => splitBytes;

    /// <summary>False until the first write: there is no bucket yet.</summary>
    public readonly bool IsAllocated => current is not null;

    /// <summary>The number of buckets before the current round of splits.</summary>
    public readonly int BucketCount => 1 << level;

    public long Keys { get; private set; }

    public long Pages { get; private set; }

    public long ExpiringKeys { get; private set; }

    public long NativeBytes { get; private set; }

    public void Allocate()
    {
        if (current is null)
        {
            current = NewBuckets(1, out currentCapacity);
        }
    }

    /// <summary>Begins with so many buckets, as if the first one had been split. Does nothing if there are buckets already.</summary>
    public void Allocate(long count)
    {
        if (current is not null)
        {
            return;
        }

        count = Math.Clamp(count, 1, 1 << MaxLevel);
        level = BitOperations.Log2((ulong)count);
        split = (int)count - (1 << level);
        current = NewBuckets(1 << level, out currentCapacity);
        next = split == 0 ? null : NewBuckets(2 << level, out nextCapacity);
    }

    /// <summary>The bucket of a hash, and how many high bits of the hash select it. Needs <see cref="IsAllocated"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly ref TableBucket Of(ulong hash, out int bucketLevel) => ref *AddressOf(hash, out bucketLevel);

    /// <summary>As <see cref="Of"/>, without reading native memory. The address is invalid if the directory changes meanwhile.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly TableBucket* AddressOf(ulong hash, out int bucketLevel)
    {
        bucketLevel = (int)HashRange.HighBits(hash, level) < split ? level + 1 : level;
        return (bucketLevel > level ? next : current) + HashRange.HighBits(hash, bucketLevel);
    }

    /// <summary>The item of a key or page, or null.</summary>
    public readonly byte* Find(ReadOnlySpan<byte> key, bool isPage = false)
    {
        if (current is null)
        {
            return null;
        }

        var hash = TableHash.OfKey(key);
        ref var bucket = ref Of(hash, out var bucketLevel);
        return bucket.Find(hash, key, bucketLevel, isPage) is >= 0 and var place ? bucket.At(place) : null;
    }

    /// <summary>Adds a bucket's change since <paramref name="before"/> to the sums.</summary>
    public void Settle(in BucketSums before, in TableBucket bucket)
    {
        var after = BucketSums.Of(bucket);
        Keys += after.Keys - before.Keys;
        Pages += after.Pages - before.Pages;
        ExpiringKeys += after.Expiring - before.Expiring;
        footprint += after.Footprint - before.Footprint;
        NativeBytes += after.NativeBytes - before.NativeBytes;
    }

    /// <summary>Splits the next bucket if the table has outgrown its buckets, and returns whether it did.</summary>
    public bool MaybeSplit()
    {
        if (level >= MaxLevel || footprint <= (long)((1 << level) + split) * splitBytes)
        {
            return false;
        }

        if (next is null)
        {
            next = NewBuckets(2 << level, out nextCapacity);
        }

        Probe.Hit(RarePath.BucketSplit);
        ref var lower = ref next[2 * split];
        ref var upper = ref next[(2 * split) + 1];
        NativeBytes -= current[split].NativeBytes;
        current[split].Split(arena, ref lower, ref upper, level);
        NativeBytes += lower.NativeBytes + upper.NativeBytes;
        if (++split == 1 << level)
        {
            arena.Return((byte*)current, currentCapacity);
            NativeBytes -= currentCapacity;
            current = next;
            next = null;
            (currentCapacity, nextCapacity, level, split) = (nextCapacity, 0, level + 1, 0);
        }

        return true;
    }

    /// <summary>Frees all memory. The directory is empty afterwards.</summary>
    public void Free()
    {
        for (var i = split; current is not null && i < 1 << level; i++)
        {
            current[i].Free(arena);
        }

        for (var i = 0; i < 2 * split; i++)
        {
            next[i].Free(arena);
        }

        new TableBucket.Block((byte*)current, currentCapacity).Return(arena);
        new TableBucket.Block((byte*)next, nextCapacity).Return(arena);
        this = new BucketDirectory(arena, splitBytes);
    }

    private TableBucket* NewBuckets(int count, out long capacity)
    {
        var bytes = (long)count * sizeof(TableBucket);
        var buckets = arena.Rent(bytes, out capacity);
        NativeMemory.Clear(buckets, (nuint)bytes);
        NativeBytes += capacity;
        return (TableBucket*)buckets;
    }
}

/// <summary>What one bucket adds to the sums of its <see cref="BucketDirectory"/>.</summary>
internal readonly record struct BucketSums(int Keys, int Pages, int Expiring, long Footprint, long NativeBytes)
{
    public static BucketSums Of(in TableBucket bucket) =>
        new(bucket.Count - bucket.Pages, bucket.Pages, bucket.Expiring, bucket.LiveBytes + bucket.LargeBytes, bucket.NativeBytes);
}
