using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace ShardConsole.ControlPlane.Core.Forecasting.Streaming;

/// <summary>
/// Observations that wait to be added to the normal equations of a regression, so that one pass over the matrix serves several.
/// Flush them before the equations are read, and with the newest value of a series. One instance per regression and thread.
/// </summary>
internal sealed class PendingRows(int terms)
{
    private const int Capacity = 16;
    private const int Width = 8;

    // A row holds the features, then the target, then zeros up to whole pairs of vectors.
    private readonly int stride = Stride(terms);
    private readonly float[] rows = new float[Capacity * Stride(terms)];
    private readonly float[] weighted = new float[Capacity * Stride(terms)];
    private readonly float[] weights = new float[Capacity];
    private readonly float[] sums = new float[((terms + 1) * (terms + 2) / 2) + (2 * Width)];
    private int count;

    /// <summary>A ← A + ω x xᵀ and b ← b + ω x r, at the latest with the next <see cref="Flush"/>.</summary>
    /// <param name="equations">A as a packed lower triangle, then b.</param>
    public void Add(Span<float> equations, ReadOnlySpan<float> x, float weight, float target)
    {
        var row = rows.AsSpan(count * stride, stride);
        x.CopyTo(row[..terms]);
        row[terms] = target;
        weights[count] = weight;
        if (++count == Capacity)
        {
            Flush(equations);
        }
    }

    /// <summary>Adds the waiting observations.</summary>
    public void Flush(Span<float> equations)
    {
        if (count == 0)
        {
            return;
        }

        ref var values = ref MemoryMarshal.GetArrayDataReference(rows);
        for (var r = 0; r < count; r++)
        {
            for (var j = r * stride; j < (r + 1) * stride; j += Width)
            {
                (Vector256.LoadUnsafe(ref values, (nuint)j) * weights[r]).StoreUnsafe(ref weighted[j]);
            }
        }

        ref var sum = ref MemoryMarshal.GetArrayDataReference(sums);
        var (step, end) = ((nuint)stride, (nuint)(count * stride));

        // The target's row of the triangle is b. Each row is written in whole vectors, and the next one overwrites the excess.
        for (nuint i = 0, at = 0; i <= (nuint)terms; at += ++i)
        {
            ref var factors = ref weighted[i];
            for (nuint j = 0; j <= i; j += 2 * Width)
            {
                Vector256<float> a = default, b = default;
                for (nuint row = 0; row < end; row += step)
                {
                    var factor = Vector256.Create(Unsafe.Add(ref factors, row));
                    a += factor * Vector256.LoadUnsafe(ref values, row + j);
                    b += factor * Vector256.LoadUnsafe(ref values, row + j + Width);
                }

                a.StoreUnsafe(ref sum, at + j);
                b.StoreUnsafe(ref sum, at + j + Width);
            }
        }

        VectorOps.Add(equations, sums);
        count = 0;
    }

    private static int Stride(int terms) => (terms + (2 * Width)) / (2 * Width) * (2 * Width);
}
