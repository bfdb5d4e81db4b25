using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Combining;

/// <summary>Quantiles from the combination's own errors, the newer the heavier, wider while the history is short: split-conformal, adapting online.</summary>
internal sealed class ErrorQuantiles(StreamOptions options)
{
    /// <summary>Standard deviation, as a share of the mean, that a series has at least while nothing is known of its errors.</summary>
    private const double LeastSpread = 0.1;

    private const int MostErrors = Cadence.MostResiduals;

    private readonly uint[] items = new uint[MostErrors];
    private readonly uint[] scratch = new uint[MostErrors];
    private readonly float[] weightsByAge = new float[MostErrors];
    private readonly float[] errors = new float[MostErrors];
    private readonly float[] weights = new float[MostErrors];

    /// <summary>Fills the quantiles of the errors at a grid horizon, in units of √(forecast + c), and their mean without the outermost. Returns their standard deviation.</summary>
    /// <param name="largest">Errors are clamped to this size, in the same units.</param>
    public double Fill(Workspace work, SeriesState state, int g, Span<double> quantiles, out double mean, float largest = float.MaxValue)
    {
        var cadence = state.Cadence;
        var (d, every) = (cadence.Day, cadence.ResidualEvery[g]);

        var days = options.QuantileDays + (options.QuantileDaysPerDay * cadence.Grid[g] / d);
        var (present, step) = (1.0, Math.Pow(0.5, every / (days * d)));
        var ring = new ResidualRing(state, g, work.ErrorsAt(state, g));
        var count = state.Waits ? 0 : ring.Items(items).Length;
        for (var age = 0; age < ring.Ages; age++, present *= step)
        {
            weightsByAge[age] = (float)present;
        }

        if (count < 3)
        {
            mean = 0;
            return Unknown(work, state, quantiles);
        }

        Ranks.Sort(items.AsSpan(0, count), scratch);
        var sorted = errors.AsSpan(0, count);
        var shares = weights.AsSpan(0, count);
        double total = 0, sum = 0, squares = 0;
        for (var k = 0; k < count; k++)
        {
            var (r, weight) = (float.ClampNative(Ranks.ValueOf(items[k]), -largest, largest), weightsByAge[Ranks.TagOf(items[k])]);
            (sorted[k], shares[k]) = (r, weight);
            total += weight;
            sum += weight * r;
            squares += weight * r * r;
        }

        mean = TrimmedMean(sorted, shares, total);
        double passed = 0;
        var q = 0;
        for (var k = 0; k < count && q < quantiles.Length; k++)
        {
            passed += shares[k];
            while (q < quantiles.Length && passed >= ForecastPath.Levels[q] * total)
            {
                quantiles[q++] = sorted[k];
            }
        }

        for (; q < quantiles.Length; q++)
        {
            quantiles[q] = sorted[count - 1];
        }

        var wider = 1 + (options.Widening * Math.Sqrt((double)cadence.Grid[g] / d) / Math.Max((double)state.Length / d, 0.5));
        var median = quantiles[ForecastPath.Median];
        foreach (ref var value in quantiles)
        {
            value = median + (wider * (value - median));
        }

        return wider * Math.Sqrt(Math.Max(0, (squares / total) - (sum / total * (sum / total))));
    }

    // The mean of sorted errors, the outermost hundredth on either side taken as the last value inside.
    private static double TrimmedMean(ReadOnlySpan<float> sorted, ReadOnlySpan<float> shares, double total)
    {
        var (low, high) = (0, sorted.Length - 1);
        for (double below = 0; low < high && (below += shares[low]) < 0.01 * total; low++)
        {
        }

        for (double above = 0; high > low && (above += shares[high]) < 0.01 * total; high--)
        {
        }

        double sum = 0;
        for (var k = 0; k < sorted.Length; k++)
        {
            sum += shares[k] * float.ClampNative(sorted[k], sorted[low], sorted[high]);
        }

        return sum / total;
    }

    // Too few errors to speak of: a guess from the last day, and where that is a minute or two, from the level alone.
    private static double Unknown(Workspace work, SeriesState state, Span<double> quantiles)
    {
        ReadOnlySpan<double> guess = [-0.5, -0.4, -0.2, 0, 0.2, 0.4, 0.6];
        var n = Math.Min(state.Length, state.Cadence.Day);
        double mean = 0, square = 0;
        for (var i = state.Length - n; i < state.Length; i++)
        {
            mean += work.Values[i] / (double)n;
        }

        for (var i = state.Length - n; i < state.Length; i++)
        {
            square += (work.Values[i] - mean) * (work.Values[i] - mean) / n;
        }

        square = Math.Max(square, LeastSpread * LeastSpread * mean * mean);
        for (var q = 0; q < quantiles.Length; q++)
        {
            quantiles[q] = guess[q] * Math.Sqrt(square) / Math.Sqrt(mean + state.Offset);
        }

        return 0.4 * Math.Sqrt(square) / Math.Sqrt(mean + state.Offset);
    }
}
