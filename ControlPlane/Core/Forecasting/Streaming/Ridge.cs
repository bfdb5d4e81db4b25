using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace ShardConsole.ControlPlane.Core.Forecasting.Streaming;

/// <summary>
/// Linear algebra of a small symmetric system, packed lower triangle row by row. Nothing is allocated. Vectors are of a fixed width and nothing is fused, so that every
/// machine finds the same bits.
/// </summary>
internal static class Ridge
{
    private const int Floats = 8;
    private const int Doubles = 4;

    /// <summary>Multiplies A and b.</summary>
    public static void Decay(Span<float> gram, Span<float> cross, float factor)
    {
        VectorOps.Multiply(gram, factor);
        VectorOps.Multiply(cross, factor);
    }

    /// <summary>The sum of a vector's elements, in a fixed order.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static float Sum(Vector256<float> values)
    {
        var half = values.GetLower() + values.GetUpper();
        return (half[0] + half[1]) + (half[2] + half[3]);
    }

    /// <summary>The <see cref="Sum"/> of each of four vectors.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<float> Sums(Vector256<float> a, Vector256<float> b, Vector256<float> c, Vector256<float> d) => Sse3.IsSupported
        ? Sse3.HorizontalAdd(
            Sse3.HorizontalAdd(a.GetLower() + a.GetUpper(), b.GetLower() + b.GetUpper()),
            Sse3.HorizontalAdd(c.GetLower() + c.GetUpper(), d.GetLower() + d.GetUpper()))
        : Vector128.Create(Sum(a), Sum(b), Sum(c), Sum(d));

    /// <summary>Σ a b.</summary>
    public static float Dot(ReadOnlySpan<float> a, ReadOnlySpan<float> b)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(b.Length, a.Length);
        ref var x = ref MemoryMarshal.GetReference(a);
        ref var y = ref MemoryMarshal.GetReference(b);
        var sums = Vector256<float>.Zero;
        var i = 0;
        for (; i + (4 * Floats) <= a.Length; i += 4 * Floats)
        {
            // Four products per addition to the sum, whose latency would otherwise set the pace.
            sums += (Product(ref x, ref y, i) + Product(ref x, ref y, i + Floats))
                + (Product(ref x, ref y, i + (2 * Floats)) + Product(ref x, ref y, i + (3 * Floats)));
        }

        for (; i + Floats <= a.Length; i += Floats)
        {
            sums += Product(ref x, ref y, i);
        }

        var sum = Sum(sums);
        for (; i < a.Length; i++)
        {
            sum += a[i] * b[i];
        }

        return sum;
    }

    /// <summary>beta ← prior + (A + ρI)⁻¹ b. False, and beta as it was, where the matrix is not positive definite.</summary>
    public static bool Solve(ReadOnlySpan<float> gram, ReadOnlySpan<float> cross, double ridge, ReadOnlySpan<double> prior, Span<double> beta)
    {
        Span<double> ridges = stackalloc double[cross.Length];
        ridges.Fill(ridge);
        return Solve(gram, cross, ridges, prior, beta);
    }

    /// <summary>The same with a penalty of its own for each coefficient.</summary>
    [SkipLocalsInit]
    public static bool Solve(ReadOnlySpan<float> gram, ReadOnlySpan<float> cross, ReadOnlySpan<double> ridge, ReadOnlySpan<double> prior, Span<double> beta)
    {
        // Elimination of the upper triangle, with b as one more column. What gathers below the diagonal is never read.
        var n = cross.Length;
        ArgumentOutOfRangeException.ThrowIfNotEqual(gram.Length, n * (n + 1) / 2);
        var stride = (n + (2 * Doubles)) / (2 * Doubles) * (2 * Doubles);
        Span<double> rows = stackalloc double[n * stride];
        Span<double> scaled = stackalloc double[n * stride];
        rows.Clear();
        for (int i = 0, from = 0; i < n; from += ++i)
        {
            ref var column = ref rows[i];
            var values = gram.Slice(from, i + 1);
            for (var j = 0; j < values.Length; j++)
            {
                Unsafe.Add(ref column, j * stride) = values[j];
            }

            rows[(i * stride) + i] += ridge[i];
            rows[(i * stride) + n] = cross[i];
        }

        for (var i = 0; i < n; i++)
        {
            if (!Eliminate(ref rows[0], ref scaled[0], stride, i))
            {
                return false;
            }
        }

        // By columns, so that the subtractions of one step do not wait for each other.
        for (var i = n - 1; i >= 0; i--)
        {
            var y = scaled[(i * stride) + n];
            beta[i] = prior[i] + y;
            for (var at = 0; at < i * stride; at += stride)
            {
                scaled[at + n] -= scaled[at + i] * y;
            }
        }

        return true;
    }

    /// <summary>Trace of a packed matrix.</summary>
    public static double Trace(ReadOnlySpan<float> gram, int n)
    {
        double trace = 0;
        for (var i = 0; i < n; i++)
        {
            trace += gram[(i * (i + 1) / 2) + i];
        }

        return trace;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<float> Product(ref float x, ref float y, int i) =>
        Vector256.LoadUnsafe(ref x, (nuint)i) * Vector256.LoadUnsafe(ref y, (nuint)i);

    // Subtracts all earlier rows from row i, in registers, and stores it also divided by its pivot. False if that is not positive.
    private static bool Eliminate(ref double rows, ref double scaled, int stride, int i)
    {
        var (step, row, first) = ((nuint)stride, (nuint)(i * stride), (nuint)(i / (2 * Doubles) * (2 * Doubles)));
        ref var factors = ref Unsafe.Add(ref scaled, i);
        var k = first;
        for (; k + (4 * Doubles) <= step; k += 4 * Doubles)
        {
            ref var column = ref Unsafe.Add(ref rows, k);
            var (a, b) = (Vector256.LoadUnsafe(ref column, row), Vector256.LoadUnsafe(ref column, row + Doubles));
            var (c, d) = (Vector256.LoadUnsafe(ref column, row + (2 * Doubles)), Vector256.LoadUnsafe(ref column, row + (3 * Doubles)));
            for (nuint above = 0; above < row; above += step)
            {
                var factor = Vector256.Create(Unsafe.Add(ref factors, above));
                a -= factor * Vector256.LoadUnsafe(ref column, above);
                b -= factor * Vector256.LoadUnsafe(ref column, above + Doubles);
                c -= factor * Vector256.LoadUnsafe(ref column, above + (2 * Doubles));
                d -= factor * Vector256.LoadUnsafe(ref column, above + (3 * Doubles));
            }

            a.StoreUnsafe(ref column, row);
            b.StoreUnsafe(ref column, row + Doubles);
            c.StoreUnsafe(ref column, row + (2 * Doubles));
            d.StoreUnsafe(ref column, row + (3 * Doubles));
        }

        if (k < step)
        {
            ref var column = ref Unsafe.Add(ref rows, k);
            var (a, b) = (Vector256.LoadUnsafe(ref column, row), Vector256.LoadUnsafe(ref column, row + Doubles));
            for (nuint above = 0; above < row; above += step)
            {
                var factor = Vector256.Create(Unsafe.Add(ref factors, above));
                a -= factor * Vector256.LoadUnsafe(ref column, above);
                b -= factor * Vector256.LoadUnsafe(ref column, above + Doubles);
            }

            a.StoreUnsafe(ref column, row);
            b.StoreUnsafe(ref column, row + Doubles);
        }

        var pivot = Unsafe.Add(ref rows, row + (nuint)i);
        var inverse = Vector256.Create(1 / pivot);
        for (k = first; k < step; k += Doubles)
        {
            (Vector256.LoadUnsafe(ref rows, row + k) * inverse).StoreUnsafe(ref scaled, row + k);
        }

        return pivot > 0;
    }
}
