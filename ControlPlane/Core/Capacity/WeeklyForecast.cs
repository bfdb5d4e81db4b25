using MathNet.Numerics.Statistics;

namespace ShardConsole.ControlPlane.Core.Capacity;

/// <summary>A past day of the whole cluster, without the effect of calendar events.</summary>
/// <param name="Hours">The CPU of the busiest five minutes of each of the 24 local hours; NaN where it was not measured.</param>
/// <param name="Bytes">The stored data at its end; NaN if unknown.</param>
internal sealed record PastDay(DateOnly Day, IReadOnlyList<double> Hours, double Bytes)
{
    /// <summary>A day with more gaps may have missed its peak.</summary>
    public bool IsComplete => Hours.Count(double.IsFinite) >= 20;

    public double Peak => Hours.Where(double.IsFinite).DefaultIfEmpty(0).Max();
}

/// <summary>A day's peak CPU with its 80 % interval.</summary>
internal readonly record struct DayPeak(double Low, double Expected, double High);

/// <summary>Daily peaks for the coming weeks: the median of the same weekday, carried forward by a robust trend.</summary>
internal sealed class WeeklyForecast
{
    public const int MaxDays = 28;

    private const int Week = 7;
    private const double Quantile90 = 1.2816;

    /// <summary>Relative errors that are assumed while one week gives no estimate: of a day's peak, and of the daily growth.</summary>
    private const double UnknownError = 0.15, UnknownGrowthError = 0.005;

    private const double MinError = 0.03, MaxGrowth = 0.05;

    /// <summary>The level has shifted if the latest days each exceed the same day of the week before by this factor.</summary>
    private const double Shift = 1.25;

    private readonly PastDay[] days;
    private readonly double error = UnknownError;
    private readonly double growthError = UnknownGrowthError;

    /// <param name="history">The days that are over.</param>
    /// <param name="today">It counts only in place of the hours that the first day lacks.</param>
    public WeeklyForecast(IEnumerable<PastDay> history, PastDay? today = null)
    {
        days = [.. history.Where(day => day.IsComplete).Concat(PartialDay(history, today)).Where(day => day.Peak > 0).OrderBy(d => d.Day)];
        days = AtPresentLevel(days, today);
        var pairs = Pairs(days).Where(pair => pair.Apart % Week == 0)
            .Select(pair => (pair.Apart, Change: Math.Log(pair.Later.Peak / pair.Earlier.Peak))).ToList();
        if (pairs.Count >= Week)
        {
            Growth = Math.Clamp(pairs.Select(pair => pair.Change / pair.Apart).Median(), -MaxGrowth, MaxGrowth);
            error = Math.Max(MinError, pairs.Select(pair => pair.Change - (Growth * pair.Apart)).RootMeanSquare() / Math.Sqrt(2));
            growthError = error * Math.Sqrt(12 / Math.Pow(days.Length, 3));
        }

        // Sizes of the same weekday are compared where there are any, since data can follow a weekly cycle too.
        var sizes = Pairs([.. history.Where(day => double.IsFinite(day.Bytes)).OrderBy(day => day.Day)]).ToList();
        var compared = sizes.FindAll(pair => pair.Apart % Week == 0) is { Count: > 0 } weekly ? weekly : sizes;
        BytesPerDay = compared.Count == 0 ? 0 : compared.Select(pair => (pair.Later.Bytes - pair.Earlier.Bytes) / pair.Apart).Median();
    }

    /// <summary>The complete days of the history.</summary>
    public int HistoryDays => days.Length;

    /// <summary>The number of days that can be forecast: as many as were seen, and none until every weekday was.</summary>
    public int Reach => days.DistinctBy(day => day.Day.DayOfWeek).Count() < Week ? 0 : Math.Min(MaxDays, days.Length);

    /// <summary>The daily growth of the logarithm of the peak; 0 with less than two weeks.</summary>
    public double Growth { get; }

    public double BytesPerDay { get; }

    /// <summary>Requires a <see cref="Reach"/> above 0.</summary>
    /// <param name="events">The factor that calendar events put on each local hour of the day.</param>
    public DayPeak PeakOf(DateOnly day, Func<int, double> events)
    {
        var same = Array.FindAll(days, past => past.Day.DayOfWeek == day.DayOfWeek);
        double Usual(Func<PastDay, double> value) => same.Where(past => double.IsFinite(value(past)))
            .Select(past => value(past) * Math.Exp(Growth * (day.DayNumber - past.Day.DayNumber))).DefaultIfEmpty(0).Median();

        double[] hours = [.. Enumerable.Range(0, 24).Select(hour => Usual(past => past.Hours[hour]))];
        var lift = hours.Max() > 0 ? hours.Select((load, hour) => load * events(hour)).Max() / hours.Max() : 1;
        var (expected, ahead) = (lift * Usual(past => past.Peak), day.DayNumber - same.Average(past => past.Day.DayNumber));
        var spread = Math.Exp(Quantile90 * Math.Sqrt((error * error * (1 + (1.0 / same.Length))) + Math.Pow(growthError * ahead, 2)));
        return new DayPeak(expected / spread, expected, expected * spread);
    }

    // The median of a weekday would take weeks to follow a lasting rise. One high day is none, and a week of them is a trend.
    private static PastDay[] AtPresentLevel(PastDay[] days, PastDay? today)
    {
        double Ratio(PastDay day) => day.Peak / Array.Find(days, earlier => earlier.Day == day.Day.AddDays(-Week))?.Peak ?? 0;
        var known = today is not null && (today.IsComplete || Ratio(today) > Shift) ? days.Union([today]) : days;
        var risen = known.Reverse().TakeWhile(day => Ratio(day) > Shift).ToList();
        if (risen.Count is < 2 or > Week || risen[^1].Day <= days[0].Day.AddDays(Week))
        {
            return days;
        }

        var factor = risen.Select(Ratio).Median();
        return Array.ConvertAll(days, day => risen.Contains(day) ? day : day with { Hours = [.. day.Hours.Select(load => factor * load)] });
    }

    // A history of N times 24 hours has N - 1 whole days and two parts. The part that has the usual hour of the peak counts as a day.
    private static IEnumerable<PastDay> PartialDay(IEnumerable<PastDay> history, PastDay? today)
    {
        if (today is null || history.Where(day => day.Peak > 0).MinBy(day => day.Day) is not { IsComplete: false } first
            || first.Hours.Concat(today.Hours).Count(double.IsFinite) < 24)
        {
            return [];
        }

        var busiest = Enumerable.Range(0, 24).MaxBy(hour => history.Where(d => d.IsComplete).Sum(d => double.MaxNumber(0, d.Hours[hour])));
        return new[] { first, today }.Where(day => double.IsFinite(day.Hours[busiest])).OrderByDescending(day => day.Peak).Take(1);
    }

    private static IEnumerable<(PastDay Earlier, PastDay Later, int Apart)> Pairs(PastDay[] ordered) =>
        ordered.SelectMany((earlier, i) =>
            ordered.Skip(i + 1).Select(later => (earlier, later, later.Day.DayNumber - earlier.Day.DayNumber)));
}
