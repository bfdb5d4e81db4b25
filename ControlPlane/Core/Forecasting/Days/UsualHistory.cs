using MathNet.Numerics.Statistics;
using ShardConsole.ControlPlane.Core.Forecasting.Cycles;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Days;

/// <summary>A stretch of history that is set aside.</summary>
/// <param name="Ratio">Its load over that of comparable days; NaN if either is unknown.</param>
internal sealed record UnusualPeriod(DateTimeOffset From, DateTimeOffset To, StretchKind Kind, double Ratio);

/// <summary>The forecaster's view of one series of five-minute values, such as the total of a cluster.</summary>
internal sealed class UsualHistory
{
    private const int Day = ForecastSteps.BucketsPerDay;

    /// <summary>From this ratio between the levels of two days on, it is a step and no growth.</summary>
    private const double MinStep = 1.15;

    /// <summary>The weeks ahead have the median level of so many of the newest days.</summary>
    private const int LevelDays = 3;

    private readonly SeriesState state = new(Cadence.Of((int)ForecastInput.Bucket.TotalSeconds, Day));
    private readonly Workspace work = new();
    private readonly DateTimeOffset begin;

    /// <summary>Per step of the state, its index in the input.</summary>
    private readonly int[] order;

    /// <param name="values">Without the effect of the events; NaN is a gap.</param>
    public UsualHistory(float[] values, DateTimeOffset begin, TimeZoneInfo zone, IEnumerable<CalendarEvent> events)
    {
        var buckets = new LocalBuckets(zone);
        var all = buckets.Order(begin, values.Length);
        foreach (var k in all)
        {
            SeriesIntake.Push(state, k == LocalBuckets.Skipped ? float.NaN : values[k]);
        }

        (this.begin, order, state.First) = (begin, all[^state.Length..], buckets.NextAt(begin) + all.Length - state.Length);
        if (state.Length > 0)
        {
            (state.Cycles, work.Kept) = (new CycleFinder().Find(state), StepRange.KeptBy(events, buckets));
            work.Unpack(state);
        }
    }

    /// <summary>In order of time. Those of one kind that are less than an hour apart count as one.</summary>
    public IReadOnlyList<UnusualPeriod> Periods()
    {
        var merged = new List<Stretch>();
        foreach (var stretch in work.Unusual.All.OrderBy(stretch => stretch.From))
        {
            if (merged is [.., var last] && last.Kind == stretch.Kind && stretch.From - last.To < Day / 24)
            {
                merged[^1] = last with { To = stretch.To };
            }
            else
            {
                merged.Add(stretch);
            }
        }

        // An hour that the clock skipped has no time, and is not missing.
        return
        [
            .. from stretch in merged
               let steps = Enumerable.Range(stretch.From, stretch.To - stretch.From).Where(i => order[i] != LocalBuckets.Skipped).ToList()
               where steps.Count > 0
               let usual = stretch.Kind == StretchKind.Missing ? 0 : steps.Sum(Usual)
               select new UnusualPeriod(
                   begin + (ForecastInput.Bucket * order[steps[0]]), begin + (ForecastInput.Bucket * (order[steps[^1]] + 1)), stretch.Kind,
                   usual > 0 ? steps.Sum(i => Math.Abs(state.Values[i])) / usual : double.NaN),
        ];
    }

    /// <summary>The measured steps as they are expected to come again, at the present level.</summary>
    public IEnumerable<(DateOnly Day, int Hour, double Load)> Expected()
    {
        var factors = LevelFactors();
        return from i in Enumerable.Range(0, state.Length)
               where work.Known[i]
               let number = state.First + i
               select (DateOnly.FromDayNumber((int)(number / Day)), (int)(number % Day * 24 / Day),
                   (MayBeWeekly(i) ? state.Values[i] : Usual(i)) * factors[(state.Length - 1 - i) / Day]);
    }

    private double Usual(int i) => work.Days.IsActive && work.Unusual.KindAt(i) != StretchKind.Ordinary
        ? work.Cycles.Restore(i, work.Usual[i]) : Math.Abs(state.Values[i]);

    // The next day's forecast plans for such a burst too, see PossiblePeaks.
    private bool MayBeWeekly(int i) => work.Days.IsActive && i < 7 * Day && i + (7 * Day) >= state.Length
        && work.Unusual.KindAt(i) == StretchKind.Burst && !work.Unusual.FollowsOutage(i);

    // By the age of a day. It undoes the steps of the level, and leaves gradual growth to the trend.
    private double[] LevelFactors()
    {
        double LevelOf(int age) => Enumerable.Range(Math.Max(0, state.Length - ((age + 1) * Day)), Day)
            .Where(i => i < state.Length - (age * Day)).Average(i => work.Days.Levels.At(i).Own);

        var steps = new double[(state.Length / Day) + 1];
        Array.Fill(steps, 1);
        for (var age = 1; work.Days.IsActive && age * Day < state.Length; age++)
        {
            var ratio = LevelOf(age) / LevelOf(age - 1);
            steps[age] = steps[age - 1] * (Math.Max(ratio, 1 / ratio) >= MinStep ? ratio : 1);
        }

        var present = steps.Take(LevelDays).Median();
        return Array.ConvertAll(steps, level => present / level);
    }
}
