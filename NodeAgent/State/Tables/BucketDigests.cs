namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>Reads and verifies the digests of a table's buckets.</summary>
internal static unsafe class BucketDigests
{
    /// <summary>The digest of a range. Buckets that lie wholly inside it add their stored digest; the rows of others are hashed.</summary>
    public static BucketDigest Sum(in BucketDirectory buckets, HashRange range)
    {
        var sum = UInt128.Zero;
        for (var hash = range.First; buckets.IsAllocated;)
        {
            ref var bucket = ref buckets.Of(hash, out var level);
            var own = HashRange.Around(hash, level);
            Refresh(ref bucket);
            sum += range.Contains(own) ? bucket.Digest : SumOfRows(bucket, range);
            if (own.Last >= range.Last)
            {
                break;
            }

            hash = own.Last + 1;
        }

        return BucketDigest.Of(sum);
    }

    /// <inheritdoc cref="SegmentTable.Scrub"/>
    public static ulong Scrub(in BucketDirectory buckets, ulong cursor, out long bytes, out bool differed)
    {
        (bytes, differed) = (0, false);
        if (buckets.Keys + buckets.Pages == 0)
        {
            return 0;
        }

        ref var bucket = ref buckets.Of(cursor, out var level);
        Refresh(ref bucket);
        var sum = UInt128.Zero;
        for (var place = 0; place < bucket.Places; place++)
        {
            var item = bucket.At(place);
            if (item is not null)
            {
                var key = TableItem.Key(item);
                var value = TableItem.Stored(item);
                var length = value.Bytes.Length;
                sum += TableHash.OfItem(TableHash.OfKey(key), value.Kind, TableHash.OfValue(value.Bytes), length, value.ExpiresAtMs);
                bytes += key.Length + length;
            }
        }

        differed = sum != bucket.Digest;
        bucket.Digest = sum;
        return HashRange.EndOf(cursor, level) + 1;
    }

    private static UInt128 SumOfRows(in TableBucket bucket, HashRange range)
    {
        var sum = UInt128.Zero;
        for (var place = 0; place < bucket.Places; place++)
        {
            var item = bucket.At(place);
            if (item is not null && TableHash.OfKey(TableItem.Key(item)) is var hash && range.Contains(hash))
            {
                sum += TableItem.Digest(item, hash);
            }
        }

        return sum;
    }

    /// <summary>Hashes the large values that were changed in place since the digest was last read.</summary>
    private static void Refresh(ref TableBucket bucket)
    {
        for (var place = 0; bucket.HasStaleHashes && place < bucket.Places; place++)
        {
            var item = bucket.At(place);
            if (item is not null && TableItem.IsLarge(item) && TableItem.Large(item)->IsHashStale)
            {
                var hash = TableHash.OfKey(TableItem.Key(item));
                bucket.Digest -= TableItem.Digest(item, hash);
                TableItem.Large(item)->Rehash();
                bucket.Digest += TableItem.Digest(item, hash);
            }
        }

        bucket.HasStaleHashes = false;
    }
}
