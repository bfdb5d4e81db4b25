using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Combining;

/// <summary>
/// What the days and weeks of a series say of a moment, and how far it lay off that. Some neighbouring values are taken together, as noise is no level; distances are in units of √(usual + c),
/// as load varies the more the more of it there is.
/// </summary>
internal static class UsualLoad
{
    /// <summary>Days that tell how far a series lies off anyway: twice as many as a new level takes to be in the profile.</summary>
    private const int OrdinaryDays = 14;

    /// <summary>Part of the usual load that a series is taken to lie off at least: without any noise each change would be a level.</summary>
    private const double LeastError = 0.01;

    /// <summary>What the profiles of day and week say of an index, from seasons that end at or before another.</summary>
    public static (double Low, double High) At(Workspace work, SeriesState state, int i, int newest)
    {
        var (linear, d, w) = (work.Scales[1], state.Cadence.Day, state.Cadence.Week);
        var last = newest - state.Cadence.SmoothHalf;
        var yesterday = i - ((i - newest + d - 1) / d * d);
        var weekAgo = i - ((i - newest + w - 1) / w * w);
        var day = linear.DayProfile(Math.Min(yesterday, last), 0);
        var week = weekAgo >= 0 ? linear.WeekProfile(Math.Min(weekAgo, last), 0) : day;
        return (Value(state, Math.Min(day, week)), Value(state, Math.Max(day, week)));
    }

    /// <summary>How far the load lies above (or, negative, below) both the day's and the week's profile as they were at an earlier index; 0 between them.</summary>
    public static double Off(Workspace work, SeriesState state, int i, int newest)
    {
        var ((low, high), load) = (At(work, state, i, newest), Around(work, state, i));
        return load > high ? (load - high) / Math.Sqrt(high + state.Offset) : Math.Min(0, load - low) / Math.Sqrt(low + state.Offset);
    }

    /// <summary>How far it lies off the daily profile of the day before on most days: the median, as a much larger level of late would make others no more than noise beside a mean.</summary>
    public static double OrdinaryError(Workspace work, SeriesState state)
    {
        var (linear, d) = (work.Scales[1], state.Cadence.Day);
        Span<float> errors = stackalloc float[OrdinaryDays * 24];
        var (count, every) = (0, Math.Max(1, d / 24));
        for (var i = state.Length - 1; i >= d && count < errors.Length; i -= every)
        {
            var usual = Value(state, linear.DayProfile(i - d, 0));
            errors[count++] = (float)(Math.Max(Math.Abs(Around(work, state, i) - usual), LeastError * usual) / Math.Sqrt(usual + state.Offset));
        }

        return count == 0 ? 0 : Ranks.Select(errors[..count], count / 2);
    }

    private static double Value(SeriesState state, double z) => Math.Max(0, (z * state.Scale[1]) + state.Centre[1]);

    private static double Around(Workspace work, SeriesState state, int i)
    {
        var half = state.Cadence.SmoothHalf;
        var (from, to) = (Math.Max(0, i - half), Math.Min(state.Length - 1, i + half));
        double sum = 0;
        for (var k = from; k <= to; k++)
        {
            sum += work.Values[k];
        }

        return sum / (to - from + 1);
    }
}
