using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Prediction.Calendar;

/// <summary>After a turn of the forecast: measures occurrences that have ended, and once a day of model time looks for recurring spikes, of the fleet and of its busiest segments. One turn at a time.
/// Both compare a moment with the same time of earlier days by the operator's clock.</summary>
internal sealed class EventLearner(HistoryStore history, EventDesk desk, ForecastOptions options)
{
    /// <summary>Segments with the most load that are looked at one by one; the rest only as a sum.</summary>
    private const int SingleSegments = 16;

    /// <summary>Days of hours that are held at a time: of many segments two months are much.</summary>
    private const int DaysAtOnce = 7;

    private static readonly TimeSpan Measured = TimeSpan.FromDays(28);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly LocalBuckets buckets = new(options.Zone);
    private DateTimeOffset lookedAt;
    private long lookedSources;

    /// <inheritdoc cref="EventDesk.ReadVersion"/>
    public int Version => desk.ReadVersion();

    /// <summary>The calendar as the forecast takes it.</summary>
    public async Task<IReadOnlyList<FleetEvent>> EventsAsync(CancellationToken cancellation) =>
        [.. (await desk.EventsAsync(cancellation)).Select(e => new FleetEvent(e.Event, e.Scope.Segments, e.FactorInForce) { Id = e.Id })];

    /// <summary>Learns from what ended in (from, to].</summary>
    /// <param name="oldest">Beginning of the history.</param>
    public async Task TurnAsync(DateTimeOffset from, DateTimeOffset to, DateTimeOffset oldest, CancellationToken cancellation)
    {
        var events = await desk.EventsAsync(cancellation);
        var ended = events.Where(e => !e.IsNew && !e.Event.IsMark
            && e.Event.Occurrences(from - CalendarEvent.MaxLength, to).Any(s => s.To > from && s.To <= to)).ToList();
        var added = events.Where(e => e.IsNew && !e.Event.IsMark).ToList();
        foreach (var mark in events.Where(e => e.IsNew && e.Event.IsMark))
        {
            await desk.PlaceAsync(mark.Id, null, cancellation);
        }

        // An import can bring weeks of history at once.
        var sources = history.ReadSourcesVersion();
        var look = to - lookedAt >= TimeSpan.FromDays(1) || sources != lookedSources;
        if (ended.Count + added.Count == 0 && !look)
        {
            return;
        }

        var begin = to - Measured > oldest ? to - Measured : oldest;
        if (begin >= to || history.SegmentCount == 0)
        {
            return;
        }

        var totals = await new LoadScan(history, begin, to, [])
            .TotalsAsync([.. added.Concat(ended).Select(e => e.Scope.Segments)], cancellation);
        foreach (var (known, total) in added.Zip(totals))
        {
            await PlaceAsync(known, total, begin, to, cancellation);
        }

        foreach (var (known, total) in ended.Zip(totals.Skip(added.Count)))
        {
            if (Measure(known, total, begin) is var (factor, past))
            {
                await desk.LearnAsync(known.Id, factor, past, cancellation);
            }
        }

        if (look)
        {
            (lookedAt, lookedSources) = (to, sources);
            var busiest = await ProposeAsync(begin, to, cancellation);
            await ProposeMonthlyAsync(busiest, to, cancellation);
        }
    }

    // What is announced may be what has happened for long (its profile holds it then), or begin with the next occurrence.
    private async Task PlaceAsync(ScopedEvent known, float[] total, DateTimeOffset begin, DateTimeOffset now, CancellationToken cancellation)
    {
        var before = Measure(known with { Event = known.Event with { Factor = null } }, total, begin);
        var isHabit = before is { } told && FactorLearning.IsHabit(known.Event.Factor, told.Factor);
        if (isHabit && Measure(known, total, begin) is var (factor, past))
        {
            await desk.LearnAsync(known.Id, factor, past, cancellation);
        }

        // Where neither the operator nor the history can tell yet, what came before will be judged with what comes.
        await desk.PlaceAsync(known.Id, isHabit || (before is null && known.Event.Factor is null) ? null : now, cancellation);
    }

    // Returns the segments that were looked at one by one.
    private async Task<IReadOnlyList<SegmentId>> ProposeAsync(DateTimeOffset begin, DateTimeOffset now, CancellationToken cancellation)
    {
        var scan = new LoadScan(history, begin, now, await EventsAsync(cancellation));
        List<SegmentId> busiest = [.. await scan.BusiestAsync(SingleSegments, cancellation)];
        var totals = await scan.TotalsAsync([null, .. busiest.Select(segment => new[] { segment })], cancellation);
        float[] TotalOf(IReadOnlyList<SegmentId>? segments) => totals[segments is [var segment] ? 1 + busiest.IndexOf(segment) : 0];
        await ProposeAsync(busiest, segments => Find(Lay(TotalOf(segments), begin), buckets.ClockAt(begin)), now, cancellation);
        return busiest;
    }

    // On the last day that is over.
    private async Task ProposeMonthlyAsync(IReadOnlyList<SegmentId> busiest, DateTimeOffset now, CancellationToken cancellation)
    {
        var end = new DateTimeOffset(now.UtcTicks - (now.UtcTicks % Hour.Ticks), TimeSpan.Zero);
        var begin = end.AddDays(-MonthlyFinder.Days - 1);
        var events = await EventsAsync(cancellation);
        var (total, single) = (new List<float>(), busiest.ToDictionary(segment => segment, _ => new List<float>()));
        for (var at = begin; at < end; at = at.AddDays(DaysAtOnce))
        {
            var until = at.AddDays(DaysAtOnce) < end ? at.AddDays(DaysAtOnce) : end;
            var quiet = EventColumns.Quiet((await history.ReadDemandAsync(at, until, Hour, cancellation)).Values, at, Hour, events);
            total.AddRange(EventColumns.Total(quiet, null));
            foreach (var (segment, hours) in single)
            {
                hours.AddRange(EventColumns.Total(quiet, [segment]));
            }
        }

        var clock = new LocalBuckets(options.Zone, Hour);
        var order = clock.Order(begin, total.Count);
        var shown = clock.ClockAt(begin).AddHours(order.Length);
        await ProposeAsync(
            busiest,
            segments =>
            {
                var hours = segments is [var segment] ? single[segment] : total;
                float[] laid = [.. order.Select(k => k == LocalBuckets.Skipped ? float.NaN : hours[k])];
                return MonthlyFinder.Find(laid.AsSpan(0, laid.Length - shown.Hour), DateOnly.FromDateTime(shown.DateTime).AddDays(-1));
            },
            now,
            cancellation);
    }

    // Of the whole fleet (null), then of single segments; what the whole fleet does is not told again of each.
    private async Task ProposeAsync(IReadOnlyList<SegmentId> single, Func<IReadOnlyList<SegmentId>?, List<EventProposal>> find, DateTimeOffset now, CancellationToken cancellation)
    {
        var whole = find(null);
        foreach (var proposal in whole)
        {
            var risen = RisenSegments.Of(await SampleAsync(proposal, now, cancellation), proposal.Factor);
            var scope = risen is null ? EventScope.All : EventScope.Of(risen.Segments);
            await desk.ProposeAsync(scope, options.TimeZone, [proposal with { Factor = risen?.Factor ?? proposal.Factor }], now, cancellation);
        }

        var rules = whole.Select(p => p.Rule).ToHashSet();
        foreach (var segment in single)
        {
            await desk.ProposeAsync(EventScope.Of([segment]), options.TimeZone, [.. find([segment]).Where(p => !rules.Contains(p.Rule))], now, cancellation);
        }
    }

    private async Task<List<RiseSample>> SampleAsync(EventProposal proposal, DateTimeOffset now, CancellationToken cancellation)
    {
        var (length, samples) = (proposal.Length, new List<RiseSample>());
        var events = await EventsAsync(cancellation);
        var from = new[] { now - Measured, history.Oldest ?? now }.Max();
        foreach (var start in proposal.Rule.Beginnings(from, now - length, options.Zone).TakeLast(RecurrenceFinder.LeastSeen))
        {
            var (begin, end) = (ForecastInput.Floor(start), ForecastInput.Floor(start + length));
            var around = await new LoadScan(history, begin - Hour, begin, events).MeansAsync(cancellation);
            var after = await new LoadScan(history, end, new[] { end + Hour, now }.Min(), events).MeansAsync(cancellation);
            var during = await new LoadScan(history, begin, end, events).MeansAsync(cancellation);
            if (during is not null && (around ?? after) is { } before)
            {
                samples.Add(new RiseSample(during, [.. before.Zip(after ?? before, (one, other) => (one + other) / 2)]));
            }
        }

        return samples;
    }

    private float[] Lay(float[] total, DateTimeOffset begin) =>
        Array.ConvertAll(buckets.Order(begin, total.Length), k => k == LocalBuckets.Skipped ? float.NaN : total[k]);

    // The clock that the values are laid by is written as UTC: rules found in it are in the operator's time.
    private static List<EventProposal> Find(float[] laid, DateTimeOffset clock) =>
        ProposalFinder.Find(laid, ForecastSteps.BucketsPerDay, clock, ForecastInput.Bucket, TimeZoneInfo.Utc);

    // What is expected of the next occurrence, and what those within the history did. An event of another zone than the operator's falls on other times of his day after a change of clocks: it is measured in UTC.
    private (double Factor, IReadOnlyList<(DateTimeOffset At, double Came)> Past)? Measure(ScopedEvent known, float[] total, DateTimeOffset begin)
    {
        var local = known.Event.Zone.Id == options.Zone.Id;
        var (values, first) = local ? (Lay(total, begin), buckets.ClockAt(begin)) : (total, begin);
        var measured = local ? known.Event with { Zone = TimeZoneInfo.Utc, Since = buckets.ClockAt(ForecastInput.Floor(known.Event.Since)) } : known.Event;
        var adjustment = EventAdjustment.Of(values, first, ForecastInput.Bucket, ForecastSteps.BucketsPerDay, [measured]);
        var past = known.Event.Occurrences(begin, begin + (ForecastInput.Bucket * total.Length)).Select(s => s.From).Zip(adjustment.Observed[0]).Where(o => o.Second > 0).ToList();
        return adjustment.Factors is [var (_, factor)] ? (factor, past) : null;
    }
}
