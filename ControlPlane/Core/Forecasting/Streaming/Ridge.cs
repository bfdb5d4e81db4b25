using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace ShardConsole.ControlPlane.Core.Forecasting.Streaming;

/// <summary>
/// Linear algebra of a small symmetric system, packed lower triangle row by row. Nothing is allocated. Vectors are of a fixed width and nothing is fused, so that every
/// machine finds the same bits.
/// </summary>
internal static class Ridge
{
    private const int Floats = 8;
    private const int Doubles = 4;

    /// <summary>A ← A + ω x xᵀ, b ← b + ω x r.</summary>
    [SkipLocalsInit]
    public static void Add(Span<float> gram, Span<float> cross, ReadOnlySpan<float> x, float weight, float target)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(gram.Length, x.Length * (x.Length + 1) / 2);

        // Each row of products is written in whole vectors, and the next row overwrites the excess.
        Span<float> padded = stackalloc float[x.Length + Floats];
        Span<float> products = stackalloc float[gram.Length + Floats];
        x.CopyTo(padded);
        padded.Slice(x.Length, Floats).Clear();
        ref var values = ref MemoryMarshal.GetReference(padded);
        ref var product = ref MemoryMarshal.GetReference(products);
        for (int i = 0, at = 0; i < x.Length; at += ++i)
        {
            var scaled = weight * x[i];
            var many = Vector256.Create(scaled);
            for (var j = 0; j <= i; j += Floats)
            {
                (many * Vector256.LoadUnsafe(ref values, (nuint)j)).StoreUnsafe(ref product, (nuint)(at + j));
            }

            cross[i] += scaled * target;
        }

        VectorOps.Add(gram, products);
    }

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
    public static bool Solve(ReadOnlySpan<float> gram, ReadOnlySpan<float> cross, ReadOnlySpan<double> ridge, ReadOnlySpan<double> prior, Span<double> beta)
    {
        // Elimination of the upper triangle, whose rows lie in a piece, with b as one more column. What gathers below the diagonal is never read.
        var n = cross.Length;
        ArgumentOutOfRangeException.ThrowIfNotEqual(gram.Length, n * (n + 1) / 2);
        var stride = (n + Doubles) / Doubles * Doubles;
        Span<double> rows = stackalloc double[(n + Doubles) * stride];
        for (int i = 0, from = 0; i < n; from += ++i)
        {
            for (var j = 0; j <= i; j++)
            {
                rows[(j * stride) + i] = gram[from + j];
            }

            rows[(i * stride) + i] += ridge[i];
            rows[(i * stride) + n] = cross[i];
        }

        ref var a = ref MemoryMarshal.GetReference(rows);
        for (var j = 0; j < n; j++)
        {
            var pivot = rows[(j * stride) + j];
            if (!(pivot > 0))
            {
                return false;
            }

            ref var above = ref Unsafe.Add(ref a, j * stride);
            var inverse = 1 / pivot;

            // Four rows at a time share the loads of the pivot's row. Rows past the last one are padding.
            for (var i = j + 1; i < n; i += Doubles)
            {
                var factors = Vector256.LoadUnsafe(ref above, (nuint)i) * inverse;
                var (first, second) = (Vector256.Create(factors[0]), Vector256.Create(factors[1]));
                var (third, fourth) = (Vector256.Create(factors[2]), Vector256.Create(factors[3]));
                for (var k = i / Doubles * Doubles; k < stride; k += Doubles)
                {
                    var source = Vector256.LoadUnsafe(ref above, (nuint)k);
                    ref var row = ref Unsafe.Add(ref a, (i * stride) + k);
                    Subtract(ref row, first * source);
                    Subtract(ref Unsafe.Add(ref row, stride), second * source);
                    Subtract(ref Unsafe.Add(ref row, 2 * stride), third * source);
                    Subtract(ref Unsafe.Add(ref row, 3 * stride), fourth * source);
                }
            }
        }

        Span<double> y = stackalloc double[n];
        for (var i = n - 1; i >= 0; i--)
        {
            var rest = rows[(i * stride) + n];
            for (var k = i + 1; k < n; k++)
            {
                rest -= rows[(i * stride) + k] * y[k];
            }

            y[i] = rest / rows[(i * stride) + i];
        }

        for (var i = 0; i < n; i++)
        {
            beta[i] = prior[i] + y[i];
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

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Subtract(ref double at, Vector256<double> values) => (Vector256.LoadUnsafe(ref at) - values).StoreUnsafe(ref at);
}
