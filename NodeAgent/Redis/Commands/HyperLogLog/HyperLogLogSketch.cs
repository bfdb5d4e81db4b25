using System.Buffers.Binary;
using System.Numerics;

namespace ShardConsole.NodeAgent.Redis.Commands.HyperLogLog;

/// <summary>
/// The mathematics of a HyperLogLog with 2^14 registers, one byte each. Hash, seed and estimator are those of Redis, so the same
/// elements give the same registers and the same count there.
/// </summary>
internal static class HyperLogLogSketch
{
    public const int Registers = 1 << IndexBits;

    private const int IndexBits = 14;
    private const int RankBits = 64 - IndexBits;
    private const ulong Seed = 0xadc83b19;

    /// <summary>The register that an element falls into, and the value (1..51) to which it raises that register.</summary>
    public static (int Index, byte Rank) Locate(ReadOnlySpan<byte> element)
    {
        var hash = MurmurHash64A(element);
        return ((int)(hash & (Registers - 1)), (byte)(BitOperations.TrailingZeroCount((hash >> IndexBits) | (1UL << RankBits)) + 1));
    }

    /// <summary>The improved raw estimator of Ertl, "New cardinality estimation algorithms for HyperLogLog sketches" (2017).</summary>
    /// <param name="registers">Values 0..63. Those above 51 occur only in a damaged value and are ignored.</param>
    public static long Estimate(ReadOnlySpan<byte> registers)
    {
        Span<int> counts = stackalloc int[64];
        foreach (var register in registers)
        {
            counts[register]++;
        }

        const double M = Registers;
        var z = M * Tau((M - counts[RankBits + 1]) / M);
        for (var rank = RankBits; rank >= 1; rank--)
        {
            z = (z + counts[rank]) * 0.5;
        }

        z += M * Sigma(counts[0] / M);
        return (long)Math.Round(0.5 / Math.Log(2) * M * M / z, MidpointRounding.AwayFromZero);
    }

    private static double Sigma(double x)
    {
        if (x == 1)
        {
            return double.PositiveInfinity;
        }

        var (sum, before) = (x, double.NaN);
        for (var weight = 1.0; sum != before; weight *= 2)
        {
            x *= x;
            (before, sum) = (sum, sum + (x * weight));
        }

        return sum;
    }

    private static double Tau(double x)
    {
        if (x is 0 or 1)
        {
            return 0;
        }

        var (sum, before) = (1 - x, double.NaN);
        for (var weight = 0.5; sum != before; weight /= 2)
        {
            x = Math.Sqrt(x);
            (before, sum) = (sum, sum - ((1 - x) * (1 - x) * weight));
        }

        return sum / 3;
    }

    private static ulong MurmurHash64A(ReadOnlySpan<byte> data)
    {
        const ulong Multiplier = 0xc6a4a7935bd1e995;
        const int Shift = 47;
        var hash = Seed ^ ((ulong)data.Length * Multiplier);
        for (; data.Length >= 8; data = data[8..])
        {
            var word = BinaryPrimitives.ReadUInt64LittleEndian(data) * Multiplier;
            hash = (hash ^ ((word ^ (word >> Shift)) * Multiplier)) * Multiplier;
        }

        if (!data.IsEmpty)
        {
            for (var i = 0; i < data.Length; i++)
            {
                hash ^= (ulong)data[i] << (8 * i);
            }

            hash *= Multiplier;
        }

        hash = (hash ^ (hash >> Shift)) * Multiplier;
        return hash ^ (hash >> Shift);
    }
}
