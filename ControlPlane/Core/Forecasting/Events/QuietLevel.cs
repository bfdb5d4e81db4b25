namespace ShardConsole.ControlPlane.Core.Forecasting.Events;

/// <summary>
/// What a series would have been at a moment without anything special: the median of the same slot (and its neighbours) on earlier days, moved by how the hours before
/// and after the moment compared with the same hours of those days. Event steps can be left out by making them NaN.
/// </summary>
internal static class QuietLevel
{
    /// <summary>Earlier days that are looked at.</summary>
    private const int Days = 14;

    /// <summary>Days there must be.</summary>
    private const int FewDays = 2;

    /// <summary>How the level around something special compares with what is <see cref="Usual"/> there; 1 where there is too little to tell.</summary>
    /// <param name="values">The series; NaN is left out.</param>
    /// <param name="from">First step of what is special.</param>
    /// <param name="to">Its end, exclusive: nothing between the two is read as normal.</param>
    /// <param name="day">Steps in a day.</param>
    public static double Moved(ReadOnlySpan<float> values, int from, int to, int day)
    {
        var near = Math.Max(2, day / 6);
        var (before, was) = Sums(values, Math.Max(0, from - near), from, day);
        var (after, willBe) = Sums(values, to, Math.Min(values.Length, to + near), day);
        if (!(before + after > 0 && was + willBe > 0))
        {
            return 1;
        }

        // What deviates on both sides did so between them. Of one side alone half is taken to last: it says something of the level, and something of noise.
        var lasts = was > 0 && willBe > 0 ? 1 : 0.5;
        return Math.Pow(Math.Clamp((before + after) / (was + willBe), 0.1, 10), lasts);
    }

    /// <summary>Median of the slot of index <paramref name="i"/> and its two neighbours over the days before; NaN where there are too few.</summary>
    public static double Usual(ReadOnlySpan<float> values, int i, int day)
    {
        Span<float> found = stackalloc float[3 * Days];
        int count = 0, days = 0;
        for (var back = 1; back <= Days && i - (back * day) >= 0; back++)
        {
            var before = count;
            for (var k = Math.Max(0, i - (back * day) - 1); k <= i - (back * day) + 1 && k < values.Length; k++)
            {
                if (!float.IsNaN(values[k]))
                {
                    found[count++] = values[k];
                }
            }

            days += count > before ? 1 : 0;
        }

        if (days < FewDays)
        {
            return double.NaN;
        }

        found[..count].Sort();
        return found[count / 2];
    }

    // What came, and what is usual, over the steps of which both are known.
    private static (double Came, double Usual) Sums(ReadOnlySpan<float> values, int from, int to, int day)
    {
        double came = 0, usual = 0;
        for (var k = from; k < to; k++)
        {
            var was = Usual(values, k, day);
            if (!float.IsNaN(values[k]) && !double.IsNaN(was))
            {
                came += values[k];
                usual += was;
            }
        }

        return (came, usual);
    }
}
