using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Days;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Prediction.Calendar;

/// <summary>Lists the stretches of history that are set aside, and the calendar's marks. Safe for concurrent use.</summary>
internal sealed class UnusualReader(HistoryStore history, EventLearner calendar, ForecastOptions options, ModelClock clock)
    : IUnusualQueries, IDisposable
{
    // It reads four weeks of every segment, so requests wait for each other and share the last answer.
    private readonly SemaphoreSlim one = new(1, 1);
    private (object? Inputs, IReadOnlyList<UnusualView> Rows) cached = (null, []);

    public async Task<IReadOnlyList<UnusualView>> ListAsync(IReadOnlyList<int>? segments, CancellationToken cancellation)
    {
        await one.WaitAsync(cancellation);
        try
        {
            var (end, events) = (ForecastInput.Floor(clock.GetUtcNow()), await calendar.EventsAsync(cancellation));
            var inputs = (
                end, history.ReadSourcesVersion(), segments is null ? null : string.Join(',', segments),
                string.Join('\n', events.Select(e => $"{e.Id} {e.Event} {e.Factor} {string.Join(',', e.Segments ?? [])}")));
            if (!inputs.Equals(cached.Inputs))
            {
                cached = (inputs, await ComputeThreads.RunAsync(() => FindAsync(segments, end, events, cancellation), cancellation));
            }

            return cached.Rows;
        }
        finally
        {
            one.Release();
        }
    }

    public void Dispose() => one.Dispose();

    private async Task<IReadOnlyList<UnusualView>> FindAsync(
        IReadOnlyList<int>? segments, DateTimeOffset end, IReadOnlyList<FleetEvent> events, CancellationToken cancellation)
    {
        var (begin, scope) = (end.AddDays(-options.HistoryDays), segments?.Select(s => new SegmentId((ushort)s)).ToList());
        List<UnusualView> marks =
        [
            .. from entry in events
               where entry.Event.IsMark && (scope is null || entry.Segments is null || entry.Segments.Intersect(scope).Any())
               from span in entry.Event.Occurrences(begin, end)
               select new UnusualView(
                   span.From, span.To, entry.Event.IsBreak ? UnusualReason.Marked : UnusualReason.Kept, null, entry.Id, entry.Event.Name),
        ];
        begin = history.Oldest is { } oldest && history.SegmentCount > 0 ? (oldest > begin ? ForecastInput.Floor(oldest) : begin) : end;
        var total = (await new LoadScan(history, begin, end, events).TotalsAsync([scope], cancellation))[0];
        var found = new UsualHistory(total, begin, options.Zone, events.Select(e => e.Event)).Periods()
            .Where(period => period.Kind != StretchKind.Missing || !marks.Exists(mark => Explains(mark, period)))
            .Select(period => new UnusualView(period.From, period.To, ReasonOf(period.Kind), period.Ratio >= 0 ? period.Ratio : null));
        return [.. marks.Concat(found).OrderByDescending(row => row.From)];
    }

    // A marked stretch reaches the forecaster as a gap.
    private static bool Explains(UnusualView mark, UnusualPeriod gap) =>
        mark.Reason == UnusualReason.Marked && mark.From < gap.From + ForecastInput.Bucket && mark.To > gap.To - ForecastInput.Bucket;

    private static UnusualReason ReasonOf(StretchKind kind) => kind switch
    {
        StretchKind.Burst => UnusualReason.Burst,
        StretchKind.Dip => UnusualReason.Dip,
        _ => UnusualReason.Missing,
    };
}
