using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace ShardConsole.ControlPlane.Core.Patterns;

/// <summary>
/// One bucket of a <see cref="HeavyTable"/>: keys, counts and errors of its entries, one after the other in memory, because whoever needs one needs the others, and each look at memory that
/// is far away costs as much as all the rest.
/// </summary>
internal readonly ref struct HeavyBucket
{
    private const int Line = 64;

    private readonly ref ulong first;
    private readonly int ways;

    /// <param name="cells">Of as many buckets as there are times <see cref="CellsOf"/>.</param>
    public HeavyBucket(ulong[] cells, int bucket, int ways)
    {
        first = ref cells[bucket * CellsOf(ways)];
        this.ways = ways;
    }

    /// <summary>Keys of the entries.</summary>
    public Span<ulong> Keys => MemoryMarshal.CreateSpan(ref first, ways);

    /// <summary>Counts of the entries; 0 where there is none.</summary>
    public Span<double> Counts => MemoryMarshal.CreateSpan(ref Unsafe.As<ulong, double>(ref Unsafe.Add(ref first, ways)), ways);

    /// <summary>By how much each count may be too high.</summary>
    public Span<float> Errors => MemoryMarshal.CreateSpan(ref Unsafe.As<ulong, float>(ref Unsafe.Add(ref first, 2 * ways)), ways);

    /// <summary>The first of the entries with the least count.</summary>
    public int Lightest
    {
        get
        {
            var counts = Counts;
            if (ways % Vector256<double>.Count != 0)
            {
                return FirstLeast(counts);
            }

            // Without a branch on what is compared: which entry is the lightest nobody can guess.
            var vectors = MemoryMarshal.Cast<double, Vector256<double>>(counts);
            var least = vectors[0];
            for (var i = 1; i < vectors.Length; i++)
            {
                least = Vector256.Min(least, vectors[i]);
            }

            var half = Vector128.Min(least.GetLower(), least.GetUpper());
            var all = Vector256.Create(Math.Min(half[0], half[1]));
            var at = 0;
            while (!Vector256.EqualsAny(vectors[at], all))
            {
                at++;
            }

            return (at * Vector256<double>.Count) + int.TrailingZeroCount((int)Vector256.Equals(vectors[at], all).ExtractMostSignificantBits());
        }
    }

    /// <summary>Puts an entry at a place; its error is never rounded down.</summary>
    public void Set(int place, HeavyEntry entry) =>
        (Keys[place], Counts[place], Errors[place]) = (entry.Key, entry.Count, HeavyTable.Above(entry.Error));

    /// <summary>Numbers of eight bytes that a bucket takes.</summary>
    public static int CellsOf(int ways) => (2 * ways) + ((ways + 1) / 2);

    /// <summary>Has the processor fetch the bucket while it does something else. Changes nothing.</summary>
    public unsafe void Fetch()
    {
        if (!Sse.IsSupported)
        {
            return;
        }

        // An address that is stale by then does no harm.
        var at = (byte*)Unsafe.AsPointer(ref first);
        for (var end = at + (CellsOf(ways) * sizeof(ulong)); at < end; at += Line)
        {
            Sse.Prefetch0(at);
        }

        Sse.Prefetch0(at - 1);
    }

    private static int FirstLeast(ReadOnlySpan<double> counts)
    {
        var least = 0;
        for (var i = 1; i < counts.Length; i++)
        {
            least = counts[i] < counts[least] ? i : least;
        }

        return least;
    }
}
