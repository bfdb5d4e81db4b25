namespace ShardConsole.ControlPlane.Core.Forecasting.Cycles;

/// <summary>
/// How much better a cycle predicts the changes of a series than no cycle does, at the time scale where it gains most. Changes are
/// compared instead of levels, because a wandering level often looks periodic for a while.
/// </summary>
/// <param name="Score">Log-likelihood ratio under Laplace errors.</param>
/// <param name="Ratio">Error with the cycle over error without it.</param>
/// <param name="Block">The time scale, in steps.</param>
internal readonly record struct CycleEvidence(double Score, double Ratio, int Block)
{
    /// <summary>Expected number of equally regular runs in the earlier history above which a run is put down to chance.</summary>
    private const double MaxChance = 0.003;

    /// <summary>Ratio that a cycle must reach to be accepted after only three repetitions.</summary>
    private const double CloseMatch = 0.4;

    /// <summary>Repetitions from which a cycle may miss its latest run without counting as over.</summary>
    private const int Established = 8;

    /// <summary>Compares the errors without and with a cycle.</summary>
    public static CycleEvidence Of(float[] without, float[] with, double period)
    {
        var best = new CycleEvidence(0, 1, 1);
        for (var block = 1; block == 1 || block <= period / 4; block *= 2)
        {
            var (before, after) = (Changes(without, block), Changes(with, block));
            var ratio = Math.Max(0.01, Size(after) / Size(before));
            var score = -before.Length * (1 - (period / without.Length)) * Math.Log(ratio);
            best = score > best.Score ? new CycleEvidence(score, ratio, block) : best;
        }

        return best;
    }

    /// <summary>Whether the gain comes from enough repetitions, includes the newest ones, and is no coincidence of random bursts.</summary>
    /// <param name="earlier">The load before the cycle began.</param>
    public bool IsRegular(float[] without, float[] with, double period, ReadOnlySpan<float> earlier)
    {
        var (before, after) = (Changes(without, Block), Changes(with, Block));
        var gains = new double[(int)Math.Ceiling(without.Length / period)];
        var peaks = new float[gains.Length];
        for (var k = 0; k < before.Length; k++)
        {
            var repetition = (int)(k * Block / period);
            gains[repetition] += Math.Abs(before[k]) - Math.Abs(after[k]);
            peaks[repetition] = Math.Max(peaks[repetition], k > 0 ? Math.Abs(before[k] - before[k - 1]) : 0);
        }

        var mean = gains.Average();
        var matches = gains.Count(gain => gain > 0.3 * mean);
        var newest = gains.Length < Established ? 1 : Math.Max(3, gains.Length / 6);
        if (matches < Math.Max(Ratio <= CloseMatch ? 3 : 4, 0.5 * gains.Length) || gains.Take(newest).Sum() <= 0)
        {
            return false;
        }

        // Two bursts define a period. Each further one falls into place with the probability of a burst in any block.
        Array.Sort(peaks);
        var changes = Changes(earlier, Block);
        var bursts = Bursts(changes, 0.5f * peaks[peaks.Length / 2]);
        return bursts == 0 || bursts * Math.Pow(Math.Min(0.5, 2.0 * bursts / changes.Length), matches - 2) <= MaxChance;
    }

    // Differences between the sums of neighbouring blocks, newest first.
    private static float[] Changes(ReadOnlySpan<float> values, int block)
    {
        var changes = new float[Math.Max(0, (values.Length / block) - 1)];
        var later = 0f;
        for (var k = 0; k < values.Length / block; k++)
        {
            var sum = 0f;
            foreach (var value in values.Slice(values.Length - ((k + 1) * block), block))
            {
                sum += value;
            }

            if (k > 0)
            {
                changes[k - 1] = later - sum;
            }

            later = sum;
        }

        return changes;
    }

    private static double Size(float[] changes)
    {
        var sum = 0.0;
        foreach (var change in changes)
        {
            sum += Math.Abs(change);
        }

        return sum;
    }

    // Counts sharp bends, which the daily season does not have. Neighbouring ones are one burst.
    private static int Bursts(float[] changes, float size)
    {
        var count = 0;
        for (var k = 1; k < changes.Length; k++)
        {
            if (Math.Abs(changes[k] - changes[k - 1]) >= size)
            {
                count++;
                k += 2;
            }
        }

        return count;
    }
}
