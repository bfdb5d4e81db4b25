using System.Runtime.CompilerServices;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Cycles;

/// <summary>What varies in a series at one time scale, and its autocorrelation. Gaps are 0.</summary>
internal sealed class BandPass
{
    /// <summary>Width of the moving average that is subtracted, in units of the scale.</summary>
    public const int Surround = 9;

    private readonly float[] values;
    private readonly double[] energy;

    private BandPass(float[] values, int scale)
    {
        (this.values, Scale, energy) = (values, scale, new double[values.Length + 1]);
        double sum = 0;
        for (var i = 0; i < values.Length; i++)
        {
            energy[i + 1] = sum += (double)values[i] * values[i];
        }
    }

    /// <summary>Steps that are averaged.</summary>
    public int Scale { get; }

    public int Length => values.Length;

    /// <summary>The mean over <paramref name="scale"/> steps, less the mean around them.</summary>
    public static BandPass Of(ReadOnlySpan<float> series, ReadOnlySpan<bool> known, int scale)
    {
        var n = series.Length;
        var (sums, counts, band) = (new double[n + 1], new int[n + 1], new float[n]);
        var (sum, count) = (0.0, 0);
        for (var i = 0; i < n; i++)
        {
            sums[i + 1] = sum += known[i] ? series[i] : 0;
            counts[i + 1] = count += known[i] ? 1 : 0;
        }

        for (var i = 0; i < n; i++)
        {
            band[i] = known[i] ? (float)(Mean(sums, counts, i, scale) - Mean(sums, counts, i, Surround * scale)) : 0;
        }

        return new BandPass(band, scale);

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        static double Mean(double[] sums, int[] counts, int centre, int width)
        {
            var (from, to) = (Math.Max(0, centre - (width / 2)), Math.Min(sums.Length - 1, centre - (width / 2) + width));
            return (sums[to] - sums[from]) / (counts[to] - counts[from]);
        }
    }

    /// <summary>One value per <see cref="Scale"/> steps; the newest <paramref name="most"/> of them.</summary>
    public BandPass Decimated(int most)
    {
        var samples = new float[Math.Min(most, Length / Scale)];
        for (var k = 0; k < samples.Length; k++)
        {
            samples[^(k + 1)] = values[^((k * Scale) + (Scale / 2) + 1)];
        }

        return new BandPass(samples, 1);
    }

    /// <summary>Each value less the one a season earlier, which cancels a seasonal shape however sharp it is.</summary>
    public BandPass Differenced(int season)
    {
        var differences = new float[Math.Max(0, Length - season)];
        for (var i = 0; i < differences.Length; i++)
        {
            differences[i] = values[i + season] - values[i];
        }

        return new BandPass(differences, Scale);
    }

    /// <summary>Sum of the products of the values in [from, to) with those one lag earlier.</summary>
    public double Products(int lag, int from, int to) => Ridge.Dot(values.AsSpan(from, to - from), values.AsSpan(from - lag, to - from));

    /// <summary>What <see cref="Products"/> up to the newest value would be at a correlation of 1.</summary>
    public double Norm(int lag, int from) => Math.Sqrt((energy[Length] - energy[from]) * (energy[Length - lag] - energy[from - lag]));

    /// <summary>Correlation of the newest <paramref name="pairs"/> values with those one lag earlier; 0 where there are none.</summary>
    public double Correlation(int lag, int pairs)
    {
        var from = Math.Max(lag, Length - pairs);
        return from < Length && Norm(lag, from) is > 0 and var norm ? Products(lag, from, Length) / norm : 0;
    }

    /// <summary><see cref="Correlation"/> at a lag between two steps. A spike divides its correlation between the two.</summary>
    public double Resemblance(double lag, int pairs)
    {
        var nearest = (int)Math.Round(lag);
        var isSplit = Scale == 1 && Math.Abs(lag - nearest) >= 0.1;
        return Correlation(nearest, pairs) + (isSplit ? Math.Max(0, Correlation(nearest > lag ? nearest - 1 : nearest + 1, pairs)) : 0);
    }
}
