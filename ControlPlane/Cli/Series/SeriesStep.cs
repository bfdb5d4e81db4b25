using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Cli.Series;

/// <summary>Finds the step of a series, and the step that each value falls on.</summary>
internal static class SeriesStep
{
    private const long MaxStep = 31 * TimeSpan.TicksPerDay;

    /// <summary>A time may be off by the step divided by this, as scrapes and cron jobs are.</summary>
    private const int Tolerance = 10;

    private static readonly int[] UsualSeconds =
        [1, 2, 5, 10, 15, 20, 30, 60, 120, 300, 600, 900, 1200, 1800, 3600, 7200, 10_800, 14_400, 21_600, 43_200, 86_400, 604_800];

    /// <param name="points">At least two, strictly ascending.</param>
    /// <returns>The step, and each point's number of steps from the first.</returns>
    /// <exception cref="InputException">The times are not regular.</exception>
    public static (TimeSpan Step, long[] Positions) Find(string name, List<SeriesPoint> points, TimeZoneInfo zone, InputWarnings warnings)
    {
        var times = points.Select(point => point.Ticks).ToArray();
        var steps = Steps(times);

        // Days follow the zone's clock, on which some have 23 or 25 hours.
        var local = steps[0] > TimeSpan.TicksPerHour ? points.Select(p => TimeZoneInfo.ConvertTime(p.At, zone).Ticks).ToArray() : null;
        if (((local is null ? null : Exact(local, Steps(local))) ?? Exact(times, steps)) is { } exact)
        {
            return exact;
        }

        var shown = RawText.Excerpt(name);
        var median = steps[(steps.Length - 1) / 2];
        if (steps[0] > 27 * TimeSpan.TicksPerDay)
        {
            throw new InputException(
                points[1].Line, $"series '{shown}' has steps of a month or more, and months differ in length; use daily or weekly values");
        }

        var usual = UsualSeconds.Select(seconds => seconds * TimeSpan.TicksPerSecond).MinBy(step => Math.Abs(step - median));
        var rounded = (long)Math.Round((double)median / TimeSpan.TicksPerSecond) * TimeSpan.TicksPerSecond;
        if ((Fit(times, usual, usual / Tolerance) ?? Fit(times, rounded, rounded / Tolerance)) is { } near)
        {
            warnings.Add(points[1].Line, $"times are slightly irregular and were rounded to steps of {near.Step}");
            return near;
        }

        var expected = Math.Max(rounded, TimeSpan.TicksPerSecond);
        var off = Enumerable.Range(1, times.Length - 1).FirstOrDefault(i => (times[i] - times[i - 1]) % expected != 0, 1);
        throw new InputException(
            points[off].Line,
            $"series '{shown}' goes from {points[off - 1].At:u} to {points[off].At:u}, but its usual step is {new TimeSpan(median)}; "
            + "steps must be regular, and whole seconds from 1 s to 31 days");
    }

    // Ascending.
    private static long[] Steps(long[] times)
    {
        var steps = new long[times.Length - 1];
        for (var i = 0; i < steps.Length; i++)
        {
            steps[i] = times[i + 1] - times[i];
        }

        Array.Sort(steps);
        return steps;
    }

    // The shortest step must be a frequent one, or a single stray row would turn most of the series into gaps.
    private static (TimeSpan Step, long[] Positions)? Exact(long[] times, long[] steps) =>
        steps[0] == steps[(steps.Length - 1) / 4] && steps[0] * Tolerance * Tolerance > steps[(steps.Length - 1) / 2]
            ? Fit(times, steps[0], 0) : null;

    private static (TimeSpan Step, long[] Positions)? Fit(long[] times, long step, long tolerance)
    {
        if (step is < TimeSpan.TicksPerSecond or > MaxStep || step % TimeSpan.TicksPerSecond != 0)
        {
            return null;
        }

        var positions = new long[times.Length];
        for (var i = 1; i < times.Length; i++)
        {
            positions[i] = (times[i] - times[0] + (step / 2)) / step;
            if (positions[i] <= positions[i - 1] || Math.Abs(times[i] - times[0] - (positions[i] * step)) > tolerance)
            {
                return null;
            }
        }

        return (new TimeSpan(step), positions);
    }
}
