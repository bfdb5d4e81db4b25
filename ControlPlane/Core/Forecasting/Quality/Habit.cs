using System.Globalization;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Quality;

/// <summary>Says in words what makes a series hard to forecast, from its last days alone. Pure; the first that holds is said.</summary>
internal static class Habit
{
    /// <summary>Days of a whole season of days and of weeks.</summary>
    private const int WholeDays = 7;

    /// <summary>Days that are looked at.</summary>
    private const int LookedDays = 3;

    /// <summary>Share of the steps without a measured value from which on that is the reason; and of steps without load.</summary>
    private const double Missing = 0.2;

    /// <inheritdoc cref="Missing"/>
    private const double Idle = 0.5;

    /// <summary>How many times as much as on the days before, or as little, is another level.</summary>
    private const double Shift = 1.6;

    /// <summary>Correlation with the day before from which on days resemble each other.</summary>
    private const double Alike = 0.3;

    /// <summary>Why.</summary>
    public static string Of(SeriesState state)
    {
        var day = state.Cadence.Day;
        if (state.Largest <= 0 || state.Length == 0)
        {
            return "no load yet";
        }

        if (state.Length < WholeDays * day)
        {
            return string.Create(CultureInfo.InvariantCulture, $"only {state.Length / day} of {WholeDays} days");
        }

        var looked = state.Values.AsSpan(state.Length - (LookedDays * day), LookedDays * day);
        int filled = 0, idle = 0;
        foreach (var value in looked)
        {
            filled += float.IsNegative(value) ? 1 : 0;
            idle += Math.Abs(value) < 1e-3 * state.Largest ? 1 : 0;
        }

        if (filled > Missing * looked.Length)
        {
            return string.Create(CultureInfo.InvariantCulture, $"{100.0 * filled / looked.Length:0} % of the last {LookedDays} days is missing");
        }

        if (idle > Idle * looked.Length)
        {
            return "mostly zero";
        }

        var hour = Math.Max(1, day / 24);
        double Mean(int end)
        {
            double sum = 0;
            for (var i = end - hour; i < end; i++)
            {
                sum += Math.Abs(state.Values[i]);
            }

            return sum / hour;
        }

        var (now, usual) = (Mean(state.Length), (Mean(state.Length - day) + Mean(state.Length - (2 * day))) / 2);
        if (usual > 0 && (now > Shift * usual || now * Shift < usual))
        {
            var times = now >= usual ? string.Create(CultureInfo.InvariantCulture, $"× {now / usual:0.#}") : now < 0.01 * usual ? "less than 1 %" : string.Create(CultureInfo.InvariantCulture, $"{100 * now / usual:0} %");
            return $"level shift: {times} of the previous days' load";
        }

        return state.Cycles.Count == 0 && Correlation(state, day) < Alike ? "no daily pattern" : "";
    }

    // Of the last days with the days before them.
    private static double Correlation(SeriesState state, int day)
    {
        double a = 0, b = 0, aa = 0, bb = 0, ab = 0;
        var (from, n) = (state.Length - (LookedDays * day), LookedDays * day);
        for (var i = from; i < state.Length; i++)
        {
            double x = Math.Abs(state.Values[i]), y = Math.Abs(state.Values[i - day]);
            (a, b, aa, bb, ab) = (a + x, b + y, aa + (x * x), bb + (y * y), ab + (x * y));
        }

        var spread = Math.Sqrt(Math.Max(0, aa - (a * a / n)) * Math.Max(0, bb - (b * b / n)));
        return spread > 0 ? (ab - (a * b / n)) / spread : 0;
    }
}
