using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace ShardConsole.ControlPlane.Core.Forecasting.Streaming;

/// <summary>
/// Consecutive observations of a profile regression, stored by column, so that a vector holds one feature of eight observations.
/// One instance per thread.
/// </summary>
internal sealed class RowBlock
{
    private const int Width = 8;
    private const int TargetAt = Features.Count;

    // The products take four columns at a time, so the weights also pad the features and the target to sixteen.
    private const int WeightsAt = TargetAt + 1;
    private const int ScaledAt = WeightsAt + 1;

    private Vector256<float>[] cells = [];
    private int rows;
    private int stride;

    public Span<float> Target => Column(TargetAt);

    public Span<float> Weights => Column(WeightsAt);

    /// <summary>Makes room for a number of observations. Their columns have to be filled.</summary>
    public void Resize(int count)
    {
        (rows, stride) = (count, (count + Width - 1) / Width);
        cells = cells.Length < (ScaledAt + 1) * stride ? new Vector256<float>[(ScaledAt + 1) * stride] : cells;
        for (var column = 0; column <= WeightsAt && stride > 0; column++)
        {
            cells[((column + 1) * stride) - 1] = default;
        }
    }

    public Span<float> Column(int index) => MemoryMarshal.Cast<Vector256<float>, float>(Vectors(index))[..rows];

    /// <summary>Sets a column to the target minus the features' prediction. The column may be the target itself.</summary>
    public void Residuals(ReadOnlySpan<double> beta, Span<float> column)
    {
        Span<Vector256<float>> factors = stackalloc Vector256<float>[Features.Count];
        for (var f = 0; f < factors.Length; f++)
        {
            factors[f] = Vector256.Create((float)beta[f]);
        }

        var (all, n) = (cells, stride);
        for (var k = 0; k < n; k++)
        {
            var rest = all[(TargetAt * n) + k];
            for (var f = 0; f < Features.Count; f += 2)
            {
                rest -= (factors[f] * all[(f * n) + k]) + (factors[f + 1] * all[((f + 1) * n) + k]);
            }

            if ((k + 1) * Width <= rows)
            {
                rest.CopyTo(column[(k * Width)..]);
                continue;
            }

            for (var row = k * Width; row < rows; row++)
            {
                column[row] = rest[row % Width];
            }
        }
    }

    /// <summary>A ← λ A + Σ ω x xᵀ and b ← λ b + Σ ω x r, with A as a packed lower triangle.</summary>
    [SkipLocalsInit]
    public void AddTo(Span<float> gram, Span<float> cross, float keep)
    {
        // The target's row of the triangle is b. Each row is written in whole vectors, and the next one overwrites the excess.
        Span<float> sums = stackalloc float[SeriesState.Packed + WeightsAt + 1];
        for (int i = 0, at = 0; i <= TargetAt; at += ++i)
        {
            Products(i, sums[at..]);
        }

        Ridge.Decay(gram, cross, keep);
        VectorOps.Add(gram, sums);
        VectorOps.Add(cross, sums[SeriesState.Packed..]);
    }

    private Span<Vector256<float>> Vectors(int column) => cells.AsSpan(column * stride, stride);

    // The weighted products of column i with the columns up to it, four at a time.
    private void Products(int i, Span<float> sums)
    {
        Span<Vector256<float>> own = Vectors(i), weights = Vectors(WeightsAt), scaled = Vectors(ScaledAt);
        for (var k = 0; k < scaled.Length; k++)
        {
            scaled[k] = own[k] * weights[k];
        }

        var n = (nuint)stride;
        for (var j = 0; j <= i; j += 4)
        {
            ref var others = ref MemoryMarshal.GetReference(cells.AsSpan(j * stride, 4 * stride));
            Vector256<float> a = default, b = default, c = default, d = default;
            foreach (var factor in scaled)
            {
                a += factor * others;
                b += factor * Unsafe.Add(ref others, n);
                c += factor * Unsafe.Add(ref others, 2 * n);
                d += factor * Unsafe.Add(ref others, 3 * n);
                others = ref Unsafe.Add(ref others, 1);
            }

            Ridge.Sums(a, b, c, d).CopyTo(sums[j..]);
        }
    }
}
