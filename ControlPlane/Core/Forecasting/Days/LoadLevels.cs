using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Days;

/// <summary>
/// The level of a series over time, as a multiple of its typical day. A level counts if it held for most of the five days before or
/// after a moment, or if it holds now. Anything briefer is an unusual stretch. Reused from series to series.
/// </summary>
internal sealed class LoadLevels
{
    /// <summary>From this ratio on, two levels differ by a step and not by growth.</summary>
    public const float MinChange = 1.15f;

    /// <summary>The limit of the present level over the settled one. A nearly idle series can have any ratio.</summary>
    private const float MaxRise = 4;

    private const int BlocksPerDay = 4, WindowBlocks = 5 * BlocksPerDay, SamplesPerBlock = 9;

    /// <summary>A rise is settled after a day and a half, which no single busy weekday reaches.</summary>
    private const int SettlingBlocks = 6;

    private float[] ratios = [];
    private float[] trailing = [];
    private (float Low, float Own, float High)[] levels = [];

    /// <summary>Steps that share a level.</summary>
    public int Block { get; private set; }

    /// <summary>The level of the last five days, or a higher one that has lasted.</summary>
    public float Settled { get; private set; }

    /// <summary>The level of the last three hours, unless it has ended.</summary>
    public float Present { get; private set; }

    /// <summary>The same of the last hour.</summary>
    public float Latest { get; private set; }

    /// <summary>The level that the value at an index was divided by, and the range of levels that would be ordinary there.</summary>
    public (float Low, float Own, float High) At(int i) => levels[i / Block];

    /// <summary>Whether the series had stepped to its settled level at an index, and the days before were on another.</summary>
    public bool WasNewAt(int i) =>
        Distance(levels[i / Block].Own, Settled) < MinChange && Distance(trailing[i / Block], Settled) > MinChange * MinChange;

    /// <summary>The ratio of the higher level to the lower one.</summary>
    public static double Distance(double a, double b) => Math.Max(a / b, b / a);

    /// <summary>Measures the levels and divides the values by them.</summary>
    /// <param name="values">0 where nothing was measured.</param>
    public void Normalize(int day, Span<float> values, ReadOnlySpan<float> typical)
    {
        Block = Math.Max(1, day / BlocksPerDay);
        var count = (values.Length + Block - 1) / Block;
        if (ratios.Length < count)
        {
            (ratios, trailing, levels) = (new float[count], new float[count], new (float, float, float)[count]);
        }

        for (var b = 0; b < count; b++)
        {
            ratios[b] = MedianRatio(values[(b * Block)..Math.Min(values.Length, (b + 1) * Block)], typical[(b * Block)..], SamplesPerBlock);
        }

        FillTrailing(count);
        Settled = SettledLevel(count);
        Present = LevelOfLast(day / 8, values, typical);
        Latest = LevelOfLast(day / 24, values, typical);
        for (var b = 0; b < count; b++)
        {
            var after = b + WindowBlocks < count ? trailing[b + WindowBlocks] : Present;
            var before = trailing[Math.Min(count - 1, Math.Max(b, 2 * BlocksPerDay))];
            var (low, high) = (Math.Min(before, after), Math.Max(before, after));
            high = b + WindowBlocks < count ? high : Math.Max(high, Settled);
            levels[b] = (low, ratios[b] > 0 ? Math.Clamp(ratios[b], low, high) : before, high);
            VectorOps.Multiply(values[(b * Block)..Math.Min(values.Length, (b + 1) * Block)], 1 / levels[b].Own);
        }
    }

    // 0 if no sample was measured.
    private static float MedianRatio(ReadOnlySpan<float> values, ReadOnlySpan<float> typical, int samples)
    {
        Span<float> sample = stackalloc float[samples];
        var (count, every) = (0, (values.Length + samples - 1) / samples);
        for (var i = values.Length - 1; i >= 0; i -= every)
        {
            if (values[i] > 0 && typical[i] > 0)
            {
                sample[count++] = values[i] / typical[i];
            }
        }

        return count == 0 ? 0 : Ranks.Select(sample[..count], count / 2);
    }

    private float SettledLevel(int count)
    {
        Span<float> newest = stackalloc float[SettlingBlocks];
        ratios.AsSpan(Math.Max(0, count - SettlingBlocks)..count).CopyTo(newest);
        newest.Sort();
        return newest[0] > MinChange * trailing[count - 1] ? newest[(SettlingBlocks - 1) / 2] : trailing[count - 1];
    }

    private float LevelOfLast(int steps, ReadOnlySpan<float> values, ReadOnlySpan<float> typical)
    {
        var (from, end) = (Math.Max(0, values.Length - Math.Max(3, steps)), Math.Max(0, values.Length - 3));
        var level = MedianRatio(values[from..], typical[from..], 4 * SamplesPerBlock);
        var newest = MedianRatio(values[end..], typical[end..], 3);
        var hasEnded = newest > 0 && Distance(newest, Settled) < Distance(newest, level);
        return level == 0 || hasEnded ? Settled : Math.Min(level, MaxRise * Settled);
    }

    // The running median of the measured blocks, so a long gap keeps the level from before it.
    private void FillTrailing(int count)
    {
        Span<float> sorted = stackalloc float[WindowBlocks];
        var (size, oldest) = (0, 0);
        for (var b = 0; b < count; b++)
        {
            if (ratios[b] > 0)
            {
                if (size == WindowBlocks)
                {
                    oldest += ratios.AsSpan(oldest).IndexOfAnyExcept(0f);
                    var leaving = sorted.IndexOf(ratios[oldest++]);
                    sorted[(leaving + 1)..].CopyTo(sorted[leaving..]);
                    size--;
                }

                var at = size++;
                for (; at > 0 && sorted[at - 1] > ratios[b]; at--)
                {
                    sorted[at] = sorted[at - 1];
                }

                sorted[at] = ratios[b];
            }

            trailing[b] = size == 0 ? 1 : sorted[size / 2];
        }
    }
}
