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

    /// <summary>A burst of two hours may be the start of a pattern. A shorter one is more likely an accident.</summary>
    private const int LongBurst = Day / 12;

    private readonly SeriesState state = new(Cadence.Of((int)ForecastInput.Bucket.TotalSeconds, Day));
    private readonly Workspace work = new();
    private readonly DateTimeOffset begin;
    private readonly LocalBuckets buckets;

    /// <summary>Per step of the state, its index in the input.</summary>
    private readonly int[] order;

    /// <param name="values">Without the effect of the events; NaN is a gap.</param>
    public UsualHistory(float[] values, DateTimeOffset begin, TimeZoneInfo zone, IEnumerable<CalendarEvent> events)
    {
        buckets = new LocalBuckets(zone);
        var all = buckets.Order(begin, values.Length);
        foreach (var k in all)
        {
            SeriesIntake.Push(state, k == LocalBuckets.Skipped ? float.NaN : values[k]);
        }

        (this.begin, order, state.First) = (begin, all[^state.Length..], buckets.NextAt(begin) + all.Length - state.Length);
        if (state.Length > 0)
        {
            (state.Cycles, work.Kept) = (new CycleFinder().Find(state), StepRange.KeptBy(events, buckets));
            work.Unpack(state, ahead: 2 * Day);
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
        var levels = DayLevels();
        return from i in Enumerable.Range(0, state.Length)
               where work.Known[i]
               let number = state.First + i
               select (DateOnly.FromDayNumber((int)(number / Day)), (int)(number % Day * 24 / Day),
                   (MayBeWeekly(i) ? state.Values[i] : Usual(i)) * FactorAt(i, levels));
    }

    /// <summary>The steps of the long bursts that are set aside, without the retries after an outage.</summary>
    public List<(DateTimeOffset At, double Load)> LongBursts() =>
    [
        .. from stretch in work.Unusual.All
           where stretch.Kind == StretchKind.Burst && stretch.To - stretch.From >= LongBurst && !work.Unusual.FollowsOutage(stretch.From)
           from i in Enumerable.Range(stretch.From, stretch.To - stretch.From)
           where work.Known[i]
           select (begin + (ForecastInput.Bucket * order[i]), (double)state.Values[i]),
    ];

    /// <summary>The lowest usual load of a period within a day after the history; NaN if no day shows it.</summary>
    public double LowestIn(DateTimeOffset from, DateTimeOffset to)
    {
        var (days, lowest) = (work.Days, double.NaN);
        var (first, end) = ((int)(buckets.NextAt(from) - state.First), (int)(buckets.NextAt(to) - state.First));
        for (var i = Math.Max(0, first); i < Math.Min(end, state.Length + (2 * Day)) && days.HasLoad; i++)
        {
            // A weekday may be quieter than its type. The higher of two weeks outvotes an outage.
            double Before(int weeks) => i - (weeks * 7 * Day) is >= 0 and var j && work.Known[j] ? state.Values[j] : double.NaN;
            var usual = work.Cycles.Restore(i, days.UsualAt(i));
            lowest = double.MinNumber(lowest, double.MinNumber(usual, double.MaxNumber(Before(1), Before(2))));
        }

        return lowest;
    }

    private double Usual(int i) => work.Days.IsActive && work.Unusual.KindAt(i) != StretchKind.Ordinary
        ? work.Cycles.Restore(i, work.Usual[i]) : Math.Abs(state.Values[i]);

    // The next day's forecast plans for such a burst too, see PossiblePeaks.
    private bool MayBeWeekly(int i) => work.Days.IsActive && i < 7 * Day && i + (7 * Day) >= state.Length
        && work.Unusual.KindAt(i) == StretchKind.Burst && !work.Unusual.FollowsOutage(i);

    // By the age of a day. The factor undoes the steps of the level, and leaves gradual growth to the trend.
    private List<(double Level, double Factor)> DayLevels()
    {
        var days = new List<(double Level, double Factor)>();
        for (var end = state.Length; end > 0 && work.Days.IsActive; end -= Day)
        {
            var own = Enumerable.Range(Math.Max(0, end - Day), Math.Min(Day, end)).Select(i => work.Days.Levels.At(i).Own).Order().ToList();
            var (newer, factor) = days.LastOrDefault((work.Days.Levels.Settled, 1));
            var ratio = newer / own[own.Count / 2];
            days.Add((own[own.Count / 2], LoadLevels.Distance(ratio, 1) >= LoadLevels.MinChange ? factor * ratio : factor));
        }

        return days;
    }

    // The level may have changed in the middle of a day, so a step takes that of the adjacent day if it is nearer to it.
    private double FactorAt(int i, List<(double Level, double Factor)> days)
    {
        if (days.Count == 0)
        {
            return 1;
        }

        var (age, level) = ((state.Length - 1 - i) / Day, (work.Usual[i] + work.Days.Offset) / work.Days.Typical[i]);
        return days.Take(Math.Max(0, age - 1)..(age + 2)).MinBy(day => Math.Abs(day.Level - level)).Factor;
    }
}
