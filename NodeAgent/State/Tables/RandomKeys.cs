namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>Picks keys of a table by the given random bits.</summary>
internal static unsafe class RandomKeys
{
    private const int Tries = 128;

    /// <summary>Any key, each about equally likely. There must be one.</summary>
    public static ReadOnlySpan<byte> Any(scoped in BucketDirectory buckets, ulong random)
    {
        ref var bucket = ref BucketAt(buckets, Below(buckets.Keys, ref random), expiring: false, out _);

        // Each key has one place, so a random place that holds a key is a random key.
        var place = 0;
        for (var tries = 0; tries < Tries; tries++)
        {
            place = (int)Below(bucket.Places, ref random);
            if (IsKey(bucket.At(place)))
            {
                break;
            }
        }

        while (!IsKey(bucket.At(place)))
        {
            place = (place + 1) % bucket.Places;
        }

        return TableItem.Key(bucket.At(place));
    }

    /// <summary>A key with an expiry, each equally likely. There must be one.</summary>
    public static ReadOnlySpan<byte> Expiring(scoped in BucketDirectory buckets, ulong random) =>
        TableItem.Key(BucketAt(buckets, Below(buckets.ExpiringKeys, ref random), expiring: true, out var rank).ExpiringAt(rank));

    private static long Below(long count, ref ulong random) => (long)Math.BigMul(TableHash.Next(ref random), (ulong)count, out _);

    private static bool IsKey(byte* item) => item is not null && !TableItem.IsPage(item);

    private static ref TableBucket BucketAt(scoped in BucketDirectory buckets, long rank, bool expiring, out int rankInBucket)
    {
        for (var hash = 0UL; ;)
        {
            ref var bucket = ref buckets.Of(hash, out var level);
            var count = expiring ? bucket.Expiring : bucket.Count - bucket.Pages;
            if (rank < count)
            {
                rankInBucket = (int)rank;
                return ref bucket;
            }

            (rank, hash) = (rank - count, HashRange.EndOf(hash, level) + 1);
        }
    }
}
