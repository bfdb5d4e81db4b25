using ShardConsole.ControlPlane.Core.Forecasting.Days;

namespace ShardConsole.ControlPlane.Core.Forecasting.Events;

/// <summary>A rise that came at the same time on three days.</summary>
/// <param name="From">Index of its first step on the last of them.</param>
/// <param name="Steps">How many steps it lasts.</param>
/// <param name="Factor">Load over what was usual, geometric mean over the days.</param>
/// <param name="Strength">How many times as strong as the unrest of its time it is.</param>
internal readonly record struct RecurringRise(int From, int Steps, double Factor, double Strength);

/// <summary>
/// Finds what has begun to recur, also where a single occurrence would not stand out: three days that rise together above the hours beside, by much more than the same time does
/// on the other days.
/// </summary>
internal static class RecurringRiseFinder
{
    /// <summary>Occurrences that are looked for.</summary>
    public const int Occurrences = 3;

    /// <summary>How many times as strong as the time's unrest a shared rise must be. With 2, a few more spikes that were planted into public series are found, and half as many again that were not.</summary>
    private const double LeastStrength = 2.5;

    /// <summary>Least factor of a rise over the days.</summary>
    private const double LeastFactor = 1.4;

    /// <summary>A time of day counts as at least this part as restless as the mean one, and as at least this restless.</summary>
    private const double LeastUnrest = 0.1;

    /// <summary>Other days there must be: they say what is usual.</summary>
    private const int FewOthers = 4;

    /// <summary>All such rises that end within the last day, the strongest first; none where the history is too short to tell.</summary>
    /// <param name="values">Oldest first, up to now; NaN is a gap.</param>
    /// <param name="day">Steps in a day, at least 24.</param>
    /// <param name="asked">How many days ago the occurrences would have been, ascending, from 0 on.</param>
    public static List<RecurringRise> Find(ReadOnlySpan<float> values, int day, int[] asked)
    {
        var found = new List<RecurringRise>();
        if (values.Length / day < Math.Max(asked[^1] + 1, Occurrences + FewOthers) || !values.ContainsAnyInRange(float.Epsilon, float.MaxValue))
        {
            return found;
        }

        // The days in question do not count towards the baseline.
        var others = values.ToArray();
        Array.ForEach(asked, back => others.AsSpan(others.Length - ((back + 1) * day), day).Fill(float.NaN));
        var rises = new DayRises(values, SeasonalBaseline.Of(others, day, firstStep: null), day);
        var strong = new List<(double Strength, int Slot, int Steps)>();
        foreach (var steps in (int[])[Math.Max(2, day / 48), Math.Max(3, day / 28), Math.Max(4, day / 18)])
        {
            strong.AddRange(Strong(new WindowRises(rises, day, asked, steps), values.Length / day, day, asked, steps));
        }

        var taken = new bool[day];
        foreach (var (strength, slot, steps) in strong.OrderByDescending(s => s.Strength).ThenBy(s => s.Slot).ThenBy(s => s.Steps))
        {
            if (taken.AsSpan(slot, steps).Contains(true))
            {
                continue;
            }

            // What is shorter than the shortest that was looked for (a step may be missing at an edge) is a peak in it: such a one has to stand out by itself.
            var (from, to) = Edges(rises, day, asked, slot, steps);
            if (to - from < Math.Max(2, (day / 48) - 1))
            {
                continue;
            }

            taken.AsSpan(Math.Min(from, slot)..Math.Max(to, slot + steps)).Fill(true);
            if (FactorOf(values, day, asked, from, to) is var factor and >= LeastFactor)
            {
                found.Add(new RecurringRise(values.Length - day + from, to - from, Math.Min(factor, CalendarEvent.MaxFactor), strength));
            }
        }

        return found;
    }

    // Where the days in question rise together, in units of how much that time of day rises on the others.
    private static IEnumerable<(double Strength, int Slot, int Steps)> Strong(WindowRises rises, int days, int day, int[] asked, int steps)
    {
        var (squares, others, half) = (new double[rises.Slots + 1], days - asked.Length, day / 48);
        for (var slot = 0; slot < rises.Slots; slot++)
        {
            squares[slot + 1] = squares[slot];
            for (var back = 0; back < days; back++)
            {
                var rise = asked.Contains(back) ? 0 : Math.Max(0, rises[back, slot]);
                squares[slot + 1] += rise * rise;
            }
        }

        double Unrest(int slot)
        {
            var (first, last) = (Math.Max(0, slot - half), Math.Min(rises.Slots - 1, slot + half));
            return Math.Sqrt(Math.Max(0, squares[last + 1] - squares[first]) / (others * (last - first + 1)));
        }

        var least = (LeastUnrest * Enumerable.Range(0, rises.Slots).Average(Unrest)) + LeastUnrest;
        for (var slot = 0; slot < rises.Slots; slot++)
        {
            var strength = Shared(rises[asked[0], slot], rises[asked[1], slot], rises[asked[2], slot]) / (Unrest(slot) + least);
            if (strength >= LeastStrength)
            {
                yield return (strength, slot, steps);
            }
        }
    }

    // The geometric mean, each taken as at most twice the next lower one: one or two days alone make no habit.
    private static double Shared(double a, double b, double c)
    {
        var (low, high) = (Math.Min(a, Math.Min(b, c)), Math.Max(a, Math.Max(b, c)));
        var middle = Math.Min(a + b + c - low - high, 2 * low);
        return low > 0 ? Math.Cbrt(low * middle * Math.Min(high, 2 * middle)) : 0;
    }

    // The beginning and end between which the days together lie farthest above the time around, the longer the surer.
    private static (int From, int To) Edges(DayRises rises, int day, int[] asked, int slot, int steps)
    {
        var around = Math.Max(2, day / 24);
        var (first, end) = (Math.Max(0, slot - around), Math.Min(day, slot + steps + around));
        var (best, edges) = (0.0, (slot, slot + steps));
        for (var from = first; from < slot + steps - 1; from++)
        {
            for (var to = Math.Max(from + 2, slot + 1); to <= end && to - from < end - first; to++)
            {
                var higher = asked.Sum(back => rises.Of(back, from, to, (from, from)) - rises.Of(back, first, end, (from, to)));
                var clear = higher * Math.Sqrt((to - from) * (end - first - (to - from)));
                (best, edges) = clear > best ? (clear, (from, to)) : (best, edges);
            }
        }

        return edges;
    }

    // Load of those days over the median of the other days', geometric mean. Of the whole rise, as load that comes in single steps has a median of 0 at most of them.
    private static double FactorOf(ReadOnlySpan<float> values, int day, int[] asked, int from, int to)
    {
        var loads = new double[values.Length / day];
        for (var back = 0; back < loads.Length; back++)
        {
            var (sum, known) = (0.0, 0);
            foreach (var value in values.Slice(values.Length - ((back + 1) * day) + from, to - from))
            {
                (sum, known) = float.IsNaN(value) ? (sum, known) : (sum + value, known + 1);
            }

            loads[back] = known > 0 ? sum / known : double.NaN;
        }

        var others = loads.Where((load, back) => !asked.Contains(back) && !double.IsNaN(load)).Order().ToList();
        var came = asked.Select(back => loads[back]).Where(load => load > 0).ToList();
        return came.Count > 0 && others.Count > 0 && others[others.Count / 2] is var usual and > 0 ? Math.Exp(came.Average(load => Math.Log(load / usual))) : 0;
    }
}
