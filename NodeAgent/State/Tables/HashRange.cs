using System.Numerics;

namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>The key hashes of one bucket, from first to last. A bucket's number is the high bits of its hashes.</summary>
internal readonly record struct HashRange(ulong First, ulong Last)
{
    public const int MaxBucketCount = 1 << 24;

    /// <summary>The range of a bucket under a bucket count.</summary>
    public static HashRange Of(int bucket, int bucketCount)
    {
        var bits = BitsOf(bucketCount);
        ArgumentOutOfRangeException.ThrowIfNegative(bucket);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(bucket, bucketCount);
        return Around(bits == 0 ? 0 : (ulong)bucket << (64 - bits), bits);
    }

    /// <summary>The hashes that share their high bits with this one.</summary>
    public static HashRange Around(ulong hash, int bits) => new(hash & ~(ulong.MaxValue >> bits), EndOf(hash, bits));

    public static ulong EndOf(ulong hash, int bits) => hash | (ulong.MaxValue >> bits);

    public static ulong HighBits(ulong hash, int bits) => bits == 0 ? 0 : hash >> (64 - bits);

    public static int BitsOf(int bucketCount) => bucketCount is >= 1 and <= MaxBucketCount && BitOperations.IsPow2(bucketCount)
        ? BitOperations.Log2((uint)bucketCount)
        : throw new ArgumentOutOfRangeException(
            nameof(bucketCount), bucketCount, $"A bucket count is a power of two from 1 to {MaxBucketCount}.");

    public bool Contains(ulong hash) => hash >= First && hash <= Last;

    public bool Contains(HashRange other) => other.First >= First && other.Last <= Last;
}
