namespace ShardConsole.ControlPlane.Core.Forecasting.Cycles;

/// <summary>The coarse daily season of a series, which would otherwise leak into the profile of a long cycle.</summary>
internal static class DailyShape
{
    private const int Knots = 24;
    private const int Iterations = 4;

    /// <summary>Fills one day of it, with mean 0; index 0 is the time of day of the first value.</summary>
    /// <param name="period">A cycle that is fitted along with it (backfitting), so that neither absorbs the other; 0 for none.</param>
    public static void Fill(ReadOnlySpan<float> values, ReadOnlySpan<bool> known, double period, Span<float> day)
    {
        var block = Math.Max(1, day.Length / Knots);
        var rest = Detrended(values, known, block, day.Length / block);
        var daily = new Fold(day.Length, block, rest.Length);
        Fold[] folds = period < 2 * block ? [daily]
            : period < day.Length ? [new Fold(period, block, rest.Length), daily] : [daily, new Fold(period, block, rest.Length)];
        for (var step = 0; step < (folds.Length == 1 ? 1 : Iterations * folds.Length); step++)
        {
            folds[step % folds.Length].Absorb(rest);
        }

        var (knots, mean) = (daily.Means, daily.Means.Average());
        for (var i = 0; i < day.Length; i++)
        {
            var at = ((i + 0.5) * knots.Length / day.Length) - 0.5 + knots.Length;
            var (before, after) = (knots[(int)at % knots.Length], knots[((int)at + 1) % knots.Length]);
            day[i] = (float)(before + ((after - before) * (at - (int)at)) - mean);
        }
    }

    // Block means less their moving average over a day; NaN where a block has no measured value.
    private static float[] Detrended(ReadOnlySpan<float> values, ReadOnlySpan<bool> known, int block, int blocksPerDay)
    {
        var (means, level) = (new float[values.Length / block], new float[values.Length / block]);
        for (var b = 0; b < means.Length; b++)
        {
            foreach (var value in values.Slice(b * block, block))
            {
                means[b] += value;
            }

            means[b] /= block;
        }

        MovingAverage.Fill(means, blocksPerDay, level);
        for (var b = 0; b < means.Length; b++)
        {
            means[b] = known.Slice(b * block, block).Contains(true) ? means[b] - level[b] : float.NaN;
        }

        return means;
    }

    // The mean of the blocks by their phase in one period.
    private sealed class Fold
    {
        private readonly int[] bins;

        public Fold(double period, int block, int blocks)
        {
            Means = new float[(int)Math.Round(period / block)];
            bins = new int[blocks];
            for (var b = 0; b < blocks; b++)
            {
                var turns = (b + 0.5) * block / period;
                bins[b] = (int)((turns - (int)turns) * Means.Length);
            }
        }

        public float[] Means { get; }

        // Moves what is periodic in the rest into the means.
        public void Absorb(float[] rest)
        {
            var (sums, counts) = (new float[Means.Length], new int[Means.Length]);
            for (var b = 0; b < rest.Length; b++)
            {
                if (!float.IsNaN(rest[b]))
                {
                    sums[bins[b]] += rest[b];
                    counts[bins[b]]++;
                }
            }

            for (var k = 0; k < sums.Length; k++)
            {
                sums[k] /= Math.Max(1, counts[k]);
                Means[k] += sums[k];
            }

            for (var b = 0; b < rest.Length; b++)
            {
                rest[b] -= sums[bins[b]];
            }
        }
    }
}
