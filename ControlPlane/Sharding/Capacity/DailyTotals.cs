using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Days;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Load.History;

namespace ShardConsole.ControlPlane.Sharding.Capacity;

/// <summary>A past day of the whole cluster.</summary>
/// <param name="Quiet">Without the effect of calendar events and unusual stretches, at the present level.</param>
/// <param name="Measured">The CPU of the busiest five minutes of each measured hour.</param>
internal sealed record DayTotals(PastDay Quiet, IReadOnlyList<(DateTimeOffset Hour, double Cpu)> Measured);

/// <summary>Reads the history one day at a time, and keeps only the sums of the days that are over. Safe for concurrent use.</summary>
internal sealed class DailyTotals(HistoryStore history, ForecastOptions options)
{
    private readonly TimeZoneInfo zone = options.Zone;
    private volatile KeptDays kept = new(default, []);

    public DateOnly DayOf(DateTimeOffset at) => DateOnly.FromDateTime(TimeZoneInfo.ConvertTime(at, zone).DateTime);

    public DateTimeOffset TimeOf(DateOnly day, int hour = 0)
    {
        var local = day.ToDateTime(new TimeOnly(hour, 0));
        return new DateTimeOffset(local, zone.GetUtcOffset(local)).ToUniversalTime();
    }

    /// <summary>The last four weeks and today, oldest first.</summary>
    public async Task<IReadOnlyList<DayTotals>> ReadAsync(
        DateTimeOffset now, IReadOnlyList<FleetEvent> events, CancellationToken cancellation)
    {
        var days = await DaysAsync(now, events, cancellation);
        if (days.Count == 0)
        {
            return [];
        }

        var usual = BaselineOf(days, events).Expected().ToLookup(step => (step.Day, step.Hour), step => step.Load);
        double[] HoursOf(DateOnly day) => [.. Enumerable.Range(0, 24).Select(hour => usual[(day, hour)].DefaultIfEmpty(double.NaN).Max())];
        return days.ConvertAll(day => new DayTotals(new PastDay(day.Day, HoursOf(day.Day), day.Bytes), day.Measured));
    }

    /// <summary>The baseline of the days before today, which an outage that is going on has not lowered; null without any.</summary>
    public async Task<UsualHistory?> BaselineAsync(DateTimeOffset now, IReadOnlyList<FleetEvent> events, CancellationToken cancellation)
    {
        var days = (await DaysAsync(now, events, cancellation)).FindAll(day => day.Day < DayOf(now));
        return days.Count > 0 ? BaselineOf(days, events) : null;
    }

    private UsualHistory BaselineOf(List<ReadDay> days, IReadOnlyList<FleetEvent> events) =>
        new([.. days.SelectMany(day => day.Quiet)], TimeOf(days[0].Day), zone, events.Select(e => e.Event));

    private async Task<List<ReadDay>> DaysAsync(DateTimeOffset now, IReadOnlyList<FleetEvent> events, CancellationToken cancellation)
    {
        var inputs = (history.ReadSourcesVersion(), string.Join('\n', events.Select(e => $"{e.Event} {e.Factor} {e.Segments?.Count}")));
        var (known, days) = (kept is var last && last.Inputs == inputs ? last.Days : [], new List<ReadDay>());
        for (var day = DayOf(now).AddDays(-WeeklyForecast.MaxDays); TimeOf(day) < ForecastInput.Floor(now); day = day.AddDays(1))
        {
            var end = TimeOf(day.AddDays(1));
            if (end > history.Oldest)
            {
                days.Add(known.GetValueOrDefault(day)
                    ?? await ReadAsync(day, end < now ? end : ForecastInput.Floor(now), events, cancellation));
            }
        }

        // Late reports can still add to the last hour.
        kept = new KeptDays(inputs, days.Where(day => day.Day < DayOf(now.AddHours(-1))).ToDictionary(day => day.Day));
        return days;
    }

    private async Task<ReadDay> ReadAsync(
        DateOnly day, DateTimeOffset end, IReadOnlyList<FleetEvent> events, CancellationToken cancellation)
    {
        var cpu = await history.ReadDemandAsync(TimeOf(day), end, ForecastInput.Bucket, cancellation);
        var sizes = await history.ReadAsync(LoadMetric.DataBytes, TimeOf(day), end, TimeSpan.FromHours(1), cancellation);
        var sums = cpu.Starts.Zip(EventColumns.Total(cpu.Values, null), (at, sum) => (At: at, Cpu: (double)sum))
            .Where(sum => double.IsFinite(sum.Cpu));
        return new ReadDay(
            day, EventColumns.Total(EventColumns.Quiet(cpu.Values, TimeOf(day), ForecastInput.Bucket, events), null),
            EventColumns.Total(sizes.Values, null).LastOrDefault(bytes => bytes > 0, float.NaN),
            [.. sums.GroupBy(sum => sum.At.AddMinutes(-sum.At.Minute), (hour, its) => (hour, its.Max(sum => sum.Cpu)))]);
    }

    private sealed record KeptDays((long Sources, string Calendar) Inputs, Dictionary<DateOnly, ReadDay> Days);

    /// <param name="Quiet">The CPU of every five minutes, without the effect of calendar events.</param>
    private sealed record ReadDay(DateOnly Day, float[] Quiet, double Bytes, IReadOnlyList<(DateTimeOffset Hour, double Cpu)> Measured);
}
