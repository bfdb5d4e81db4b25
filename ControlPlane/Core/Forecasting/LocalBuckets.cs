namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>
/// Numbers buckets (of five minutes unless told otherwise) by the operator's clock, so that a bucket and the one a day of numbers before it began at the same time of day, also where clocks changed between them.
/// An hour that clocks skip is a gap of an hour of numbers. Of an hour that they show twice the first counts: the second has no numbers of its own and is not learnt from. Immutable.
/// </summary>
internal sealed class LocalBuckets(TimeZoneInfo zone, TimeSpan bucket)
{
    /// <summary>Index of a number that no bucket has.</summary>
    public const int Skipped = -1;

    // Clocks are never put back by more than a day, so nothing older has a higher number than a bucket.
    private readonly int lookBack = (int)Math.Ceiling(TimeSpan.FromDays(1) / bucket) + 1;

    /// <summary>Buckets of five minutes.</summary>
    public LocalBuckets(TimeZoneInfo zone)
        : this(zone, ForecastInput.Bucket)
    {
    }

    /// <summary>The first number that no bucket which began before a moment has.</summary>
    /// <param name="at">Beginning of a bucket.</param>
    public long NextAt(DateTimeOffset at)
    {
        var next = long.MinValue;
        for (var back = 1; back <= lookBack; back++)
        {
            next = Math.Max(next, Shown(at - (bucket * back)) + 1);
        }

        return next;
    }

    /// <summary>What the operator's clock shows where the numbers of what begins at a moment go on, written as if it were UTC: rules read from it are in local time.</summary>
    public DateTimeOffset ClockAt(DateTimeOffset at) => new(NextAt(at) * bucket.Ticks, TimeSpan.Zero);

    /// <summary>Which of <paramref name="count"/> buckets from <paramref name="first"/> on has each number from <see cref="NextAt"/> on; <see cref="Skipped"/> where clocks skipped it.</summary>
    public int[] Order(DateTimeOffset first, int count)
    {
        var order = new List<int>(count);
        var start = NextAt(first);
        for (var k = 0; k < count; k++)
        {
            var place = Shown(first + (bucket * k)) - start;
            while (order.Count < place)
            {
                order.Add(Skipped);
            }

            if (order.Count == place)
            {
                order.Add(k);
            }
        }

        return [.. order];
    }

    /// <summary>Columns in the order of their numbers; a column of gaps where clocks skipped one.</summary>
    /// <param name="columns">[time][segment], a bucket each.</param>
    /// <param name="first">When the first one begins.</param>
    public IReadOnlyList<float[]> Lay(IReadOnlyList<float[]> columns, DateTimeOffset first)
    {
        var gaps = new float[columns.Count == 0 ? 0 : columns[0].Length];
        Array.Fill(gaps, float.NaN);
        return [.. Order(first, columns.Count).Select(k => k == Skipped ? gaps : columns[k])];
    }

    /// <summary>How many numbers each of the next buckets lies ahead of the newest number before <paramref name="now"/>: at least 1, as what comes in an hour that clocks show twice is forecast as the next.</summary>
    public int[] Ahead(DateTimeOffset now, int count)
    {
        var next = NextAt(now);
        return [.. Enumerable.Range(0, count).Select(k => (int)Math.Max(1, Shown(now + (bucket * k)) - next + 1))];
    }

    private long Shown(DateTimeOffset at) => (at.UtcTicks + zone.GetUtcOffset(at).Ticks) / bucket.Ticks;
}
