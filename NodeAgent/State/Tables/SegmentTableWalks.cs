using ShardConsole.NodeAgent.Platform.Probes;

namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>Walks by hash, bucket and expiry, and what is asked of a bucket under any bucket count.</summary>
internal sealed unsafe partial class SegmentTable
{
    /// <summary>Largest bucket count that may be named.</summary>
    public const int MaxBucketCount = HashRange.MaxBucketCount;

    /// <summary>
    /// Walks on from a cursor (0 begins) over at least count keys; answers the next cursor, 0 at the end. A key present during the whole walk is met at least once, however the table
    /// changes between the calls. The cursor is a bound of the hash: what has a smaller one was visited.
    /// </summary>
    public ulong Scan(ulong cursor, int count, KeyVisitor visit)
    {
        var left = Math.Max(1, count);
        return WalkRange(cursor, ulong.MaxValue, visit, ref left, out var next) ? next : 0;
    }

    /// <summary>Visits the keys whose hash lies from first to last, both included, in the order of the hash.</summary>
    public void ScanRange(ulong first, ulong last, KeyVisitor visit)
    {
        var left = int.MaxValue;
        _ = WalkRange(first, last, visit, ref left, out _);
    }

    /// <summary>Some key, each about as likely, chosen by the given random bits. False when the table is empty.</summary>
    public bool TryRandomKey(ulong random, out ReadOnlySpan<byte> key)
    {
        key = Count > 0 ? RandomKeys.Any(buckets, random) : default;
        return Count > 0;
    }

    /// <summary>A key with an expiry, each equally likely, chosen by the given random bits. False if there is none.</summary>
    public bool TryRandomExpiringKey(ulong random, out ReadOnlySpan<byte> key)
    {
        key = ExpiringCount > 0 ? RandomKeys.Expiring(buckets, random) : default;
        return ExpiringCount > 0;
    }

    /// <summary>Visits up to limit keys whose expiry is at or before nowMs; costs what it visits and a look at each bucket. Keys that stay are visited again by the next call.</summary>
    public int VisitExpired(long nowMs, int limit, KeyVisitor visit)
    {
        var visited = 0;
        if (ExpiringCount == 0)
        {
            return visited;
        }

        var hash = 0UL;
        walking++;
        try
        {
            do
            {
                ref var bucket = ref buckets.Of(hash, out var bucketLevel);
                if (bucket.Expiring > 0 && bucket.EarliestExpiry <= nowMs && bucket.VisitExpired(nowMs, limit, visit, ref visited))
                {
                    break;
                }

                hash = HashRange.EndOf(hash, bucketLevel) + 1;
            }
            while (hash != 0 && visited < limit);
        }
        finally
        {
            walking--;
        }

        return visited;
    }

    /// <summary>The bucket of a key under a bucket count, a power of two.</summary>
    public static int BucketOf(ReadOnlySpan<byte> key, int bucketCount) =>
        (int)HashRange.HighBits(TableHash.OfKey(key), HashRange.BitsOf(bucketCount));

    /// <summary>
    /// Digest of one bucket under a bucket count: keys, kinds, values, expiries. Up to <see cref="BucketCount"/> it is a sum of what is kept; beyond, the bucket's keys are hashed.
    /// </summary>
    public BucketDigest Digest(int bucket, int bucketCount) =>
        HashRange.Of(bucket, bucketCount) is var range && RowCount > 0 ? BucketDigests.Sum(buckets, range) : default;

    /// <summary>Visits the keys and pages of one bucket under a bucket count.</summary>
    public void VisitBucket(int bucket, int bucketCount, KeyVisitor visit)
    {
        var (first, last) = HashRange.Of(bucket, bucketCount);
        if (RowCount == 0)
        {
            return;
        }

        walking++;
        try
        {
            VisitRange(first, last, visit);
        }
        finally
        {
            walking--;
        }
    }

    /// <summary>Removes all keys and pages of one bucket under a bucket count (the observer is not told).</summary>
    public void ClearBucket(int bucket, int bucketCount)
    {
        BeginChange();
        var (first, last) = HashRange.Of(bucket, bucketCount);
        if (RowCount == 0)
        {
            return;
        }

        var hash = first;
        do
        {
            ref var physical = ref buckets.Of(hash, out var bucketLevel);
            var before = BucketSums.Of(physical);
            RemoveRange(ref physical, first, last, bucketLevel);
            if (physical.Count == 0)
            {
                // What was damaged in memory was subtracted as it was found, not as it was added: nothing has the digest of nothing.
                physical.Digest = UInt128.Zero;
            }

            physical.MaybeShrink(buckets.Arena, bucketLevel);
            buckets.Settle(before, physical);
            hash = HashRange.EndOf(hash, bucketLevel) + 1;
        }
        while (hash != 0 && hash <= last);
    }

    /// <summary>
    /// Makes room for the rows that are about to fill one bucket under a bucket count. A table without buckets also gets as many as it
    /// needs if all are like this one. Copies arrive in hash order: growing row by row would move each several times, and crowd them at
    /// one end of an index. Physical buckets that are in use stay as they are.
    /// </summary>
    /// <param name="bytes">Bytes of the rows, about, without values over <see cref="LargeValueBytes"/>.</param>
    public void Expect(int bucket, int bucketCount, long rows, long bytes)
    {
        BeginChange();
        if (rows <= 0)
        {
            return;
        }

        buckets.Allocate(Math.Max(bucketCount, ((bytes * bucketCount) + buckets.SplitBytes - 1) / buckets.SplitBytes));
        var (hash, last) = HashRange.Of(bucket, bucketCount);
        do
        {
            ref var physical = ref buckets.Of(hash, out var bucketLevel);
            var finer = Math.Max(0, bucketLevel - HashRange.BitsOf(bucketCount));
            if (physical.IsUnused && bytes >> finer <= 2L * buckets.SplitBytes)
            {
                var (before, share) = (BucketSums.Of(physical), bytes >> finer);
                physical.Prepare(buckets.Arena, (int)Math.Min(rows >> finer, share), share + (share / 32));
                buckets.Settle(before, physical);
            }

            hash = HashRange.EndOf(hash, bucketLevel) + 1;
        }
        while (hash != 0 && hash <= last);
    }

    /// <summary>
    /// Hashes all keys and values of the bucket at a cursor (0 begins) anew and keeps what comes out as its digest: damage of memory, which no write has counted, becomes a
    /// difference between replicas.
    /// </summary>
    /// <param name="bytes">Bytes that were read.</param>
    /// <param name="differed">The bytes are not those that were written.</param>
    /// <returns>The next cursor, 0 at the end.</returns>
    public ulong Scrub(ulong cursor, out long bytes, out bool differed) => BucketDigests.Scrub(buckets, cursor, out bytes, out differed);

    /// <summary>
    /// Moves buckets into smaller blocks where they fit. A removal alone frees nothing until three quarters of a block are unused.
    /// </summary>
    /// <param name="budgetBytes">The bytes that may still be copied; it stops once they are spent.</param>
    public void Compact(ref long budgetBytes)
    {
        BeginChange();
        for (var hash = 0UL; buckets.IsAllocated;)
        {
            if (budgetBytes <= 0)
            {
                return;
            }

            ref var bucket = ref buckets.Of(hash, out var bucketLevel);
            var before = BucketSums.Of(bucket);
            budgetBytes -= bucket.Compact(buckets.Arena, bucketLevel);
            buckets.Settle(before, bucket);
            hash = HashRange.EndOf(hash, bucketLevel) + 1;
            if (hash == 0)
            {
                break;
            }
        }

        Probe.HitIf(MayCompact, RarePath.TableCompacted);
        MayCompact = false;
    }

    private void RemoveRange(ref TableBucket bucket, ulong first, ulong last, int bucketLevel)
    {
        for (var place = 0; place < bucket.Places;)
        {
            var item = bucket.At(place);
            if (item is not null && TableHash.OfKey(TableItem.Key(item)) is var hash && hash >= first && hash <= last)
            {
                // Another item may have moved to this place.
                Snapshot?.BeforeChange(TableItem.Key(item), TableItem.IsPage(item));
                Forget(item);
                RowEditor.RemoveAt(buckets.Arena, ref bucket, place, hash, bucketLevel);
                continue;
            }

            place++;
        }
    }

    private void VisitRange(ulong first, ulong last, KeyVisitor visit)
    {
        var hash = first;
        do
        {
            ref var physical = ref buckets.Of(hash, out var bucketLevel);
            var end = HashRange.EndOf(hash, bucketLevel);
            var left = int.MaxValue;
            var whole = new HashRange(first, last).Contains(HashRange.Around(hash, bucketLevel));
            if (whole ? physical.Visit(visit) : physical.VisitInOrder(hash, last, bucketLevel, withPages: true, visit, ref left, out _))
            {
                return;
            }

            hash = end + 1;
        }
        while (hash != 0 && hash <= last);
    }

    private bool WalkRange(ulong first, ulong last, KeyVisitor visit, ref int left, out ulong goOn)
    {
        goOn = 0;
        if (Count == 0)
        {
            return false;
        }

        walking++;
        try
        {
            var hash = first;
            do
            {
                ref var physical = ref buckets.Of(hash, out var bucketLevel);
                if (physical.VisitInOrder(hash, last, bucketLevel, withPages: false, visit, ref left, out goOn))
                {
                    return true;
                }

                hash = HashRange.EndOf(hash, bucketLevel) + 1;
            }
            while (hash != 0 && hash <= last);
        }
        finally
        {
            walking--;
        }

        return false;
    }
}
