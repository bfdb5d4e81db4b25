using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Days;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;
using ShardConsole.ControlPlane.Load.History;

namespace ShardConsole.ControlPlane.Prediction.Forecasts;

/// <summary>
/// What was learnt of one metric of the fleet, kept up to date from the history and over a restart. The whole history is learnt again only when it changed behind
/// what was learnt (an import, another number of segments), after a long downtime, or another model was forced; of a changed calendar only by the segments in whose history it takes out other load, some in each turn.
/// Not safe for concurrent use.
/// </summary>
/// <param name="patience">Real time that a turn may spend on segments that are learnt anew for the calendar; a few are in any case.</param>
internal sealed class MetricLearner(LoadMetric metric, HistoryStore history, ForecastOptions options, StreamOptions streams, ForecastStateFile file, TimeProvider realTime, TimeSpan patience)
{
    /// <summary>Segments that are learnt anew at once.</summary>
    public const int Batch = 64;

    /// <summary>
    /// How long a turn learns a history that was only taken in. So the first forecast of a large cluster comes after seconds, and what is not learnt by then follows with the next turns.
    /// </summary>
    public static readonly TimeSpan LearningTime = TimeSpan.FromSeconds(15);

    /// <summary>Turns between two savings of what was learnt: what is lost by a kill is appended again from the history.</summary>
    private const int SaveEvery = 12;

    private const int MaxCatchUpSegmentDays = 2048;

    /// <summary>No forecast is made meanwhile, so rescaling may take at most one default interval.</summary>
    private static readonly TimeSpan RescalingTime = TimeSpan.FromMinutes(5);

    private bool looked;
    private int unsaved;

    /// <summary>What is forecast.</summary>
    public LoadMetric Metric => metric;

    /// <summary>What was learnt by the last turn; null before the first.</summary>
    public LearntState? Learnt { get; private set; }

    /// <summary>Reads what an earlier run had learnt, once; null where there is nothing that can be used.</summary>
    public LearntState? Recall()
    {
        if (!looked)
        {
            looked = true;
            Learnt = file.Load(metric, streams);
        }

        return Learnt;
    }

    /// <summary>Learns what came until <paramref name="now"/>. A saved state of an earlier run counts only where the history still begins where it did or earlier than it remembers.</summary>
    /// <param name="now">End of a bucket.</param>
    /// <param name="oldest">When the history begins.</param>
    /// <param name="events">The calendar as it is.</param>
    /// <param name="progress">Called with 0..1, from any thread, while a whole history is learnt; one that is long in doing so goes on with the next turns.</param>
    public async Task<LearntState> TurnAsync(DateTimeOffset now, DateTimeOffset oldest, IReadOnlyList<FleetEvent> events, Action<double> progress, CancellationToken cancellation)
    {
        Recall();
        streams.Kept = StepRange.KeptBy(events.Select(e => e.Event), new LocalBuckets(streams.Zone));
        var from = ForecastInput.Floor(now.AddDays(-options.HistoryDays));
        from = oldest > from ? ForecastInput.Floor(oldest) : from;
        var sources = history.ReadSourcesVersion();
        var known = Learnt;

        // Half changed it would count buckets twice, or mix models: a turn that ends before its end leaves nothing, and the next one learns anew.
        Learnt = null;
        if (known?.Fleet is not { } fleet || fleet.SegmentCount != history.SegmentCount || fleet.End > now || fleet.End < from || fleet.From > from || known.Sources != sources
            || IsTooFarBehind(fleet.SegmentCount, now - fleet.End))
        {
            progress(0);

            // Unless it may be rescaled, the old state must not stay in memory beside the history and the new one.
            var trained = known is not null && MayRescale(known, from, now) ? known.Fleet : null;
            (known, fleet) = (null, null!);
            fleet = FleetForecaster.Take([.. await QuietAsync(from, now, events, cancellation)], now, streams, cancellation);
            if (trained is not null)
            {
                var began = realTime.GetTimestamp();
                fleet.Rescale(trained, isCut: oldest < from, () => realTime.GetElapsedTime(began) >= RescalingTime, cancellation);
            }

            known = new LearntState(fleet, new LearntEvents(fleet.SegmentCount, events), streams.Forced, sources);
            unsaved = SaveEvery;
        }
        else
        {
            known = await FollowAsync(known, from, now, events, progress, cancellation);
        }

        var started = realTime.GetTimestamp();
        fleet.Learn(() => realTime.GetElapsedTime(started) >= LearningTime, cancellation, Of(progress));
        Learnt = known;
        if (unsaved >= SaveEvery && fleet.Waiting == 0)
        {
            file.Save(metric, known);
            unsaved = 0;
        }

        return known;
    }

    // Catching up cannot be interrupted, and takes minutes after days of downtime. Retraining gives a forecast after LearningTime.
    private static bool IsTooFarBehind(int segments, TimeSpan gap) => gap.TotalDays > 1 && segments * gap.TotalDays > MaxCatchUpSegmentDays;

    private bool MayRescale(LearntState known, DateTimeOffset from, DateTimeOffset now) =>
        known.Model == streams.Forced && known.Fleet.SegmentCount == history.SegmentCount && known.Fleet.From <= from
        && (now - known.Fleet.End).TotalHours is >= 0 and <= 1;

    private async Task<LearntState> FollowAsync(LearntState known, DateTimeOffset from, DateTimeOffset now, IReadOnlyList<FleetEvent> events, Action<double> progress, CancellationToken cancellation)
    {
        var fleet = known.Fleet;
        var stale = known.Events.Follow(events, from, fleet.End);
        if (fleet.End < now)
        {
            fleet.Advance(await QuietAsync(fleet.End, now, known.Events.InForce(), cancellation), cancellation);
            unsaved++;
        }

        if (known.Model != streams.Forced)
        {
            progress(0);
            fleet.Refit(cancellation, Of(progress));
            known = known with { Model = streams.Forced };
            unsaved = SaveEvery;
        }

        if (stale.Count == 0)
        {
            return known;
        }

        var columns = await QuietAsync(from, now, events, cancellation);
        var started = realTime.GetTimestamp();
        for (var done = 0; done < stale.Count && (done == 0 || realTime.GetElapsedTime(started) < patience); done += Batch)
        {
            int[] batch = [.. stale.Skip(done).Take(Batch)];
            var input = ForecastInput.FromColumns(metric, now, [.. columns.Select(column => Array.ConvertAll(batch, s => column[s]))]);
            fleet.Replace(batch, FleetForecaster.Fit(input, streams, cancellation));
            known.Events.Replace(batch, events);
        }

        return known;
    }

    private async Task<IReadOnlyList<float[]>> QuietAsync(DateTimeOffset from, DateTimeOffset to, IReadOnlyList<FleetEvent> events, CancellationToken cancellation)
    {
        var columns = (metric == LoadMetric.Cpu
            ? await history.ReadDemandAsync(from, to, ForecastInput.Bucket, cancellation)
            : await history.ReadAsync(metric, from, to, ForecastInput.Bucket, cancellation)).Values;
        return EventColumns.Quiet(columns, to - (ForecastInput.Bucket * columns.Count), ForecastInput.Bucket, events);
    }

    private Action<int> Of(Action<double> progress) => done => progress((double)done / history.SegmentCount);
}
