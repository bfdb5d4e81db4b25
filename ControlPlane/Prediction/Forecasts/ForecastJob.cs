using System.Collections.Concurrent;
using System.Globalization;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Core.Forecasting.Models;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Import;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Calendar;

namespace ShardConsole.ControlPlane.Prediction.Forecasts;

/// <summary>
/// Makes the forecasts, one turn after the other. A turn learns the 5 min frames that came since the last one (of each segment, the CPU that its leader uses, and the metrics
/// that were chosen beside it), forecasts these metrics, derives the others from CPU, and stores everything. The effect of calendar events is taken out of what is learnt, and
/// added again to what is forecast. A turn that comes due while one runs is left out: on a fast clock or a busy machine they would queue up.
/// It follows at once only if an import, the calendar or the model has changed since the running one began.
/// </summary>
internal sealed partial class ForecastJob(
    HistoryStore history, ForecastStore store, EventLearner calendar, ForecastOptions options, SettingsStore settings, JobsOptions jobs, ForecastStateFile file, ModelClock clock, TimeProvider realTime, ILogger<ForecastJob> log,
    ImportCorrector? imports = null)
    : IForecastTrigger, IHorizonQueries
{
    private const int CollectFromSegments = 4096;

    /// <summary>Share of the time between two turns in which segments may be learnt anew after a change of the calendar, so that forecasts stay recent meanwhile.</summary>
    private const double RelearnShare = 0.25;

    /// <summary>Quality reports that are kept, to answer questions while a forecast is being made.</summary>
    private const int MostTold = 256;

    /// <summary>With this much history, derived metrics take their ratios from hourly frames: a twelfth of the reading.</summary>
    private static readonly TimeSpan HourlyRatiosAfter = TimeSpan.FromHours(6);

    private static readonly LoadMetric[] Others =
        [LoadMetric.FollowerCpu, LoadMetric.Reads, LoadMetric.Writes, LoadMetric.BytesIn, LoadMetric.BytesOut];

    private readonly SharedTurns turns = new(() => VersionOf(history, calendar, settings));

    // Guards what was learnt: one turn or one question at a time.
    private readonly SemaphoreSlim learning = new(1);
    private volatile IReadOnlyDictionary<LoadMetric, HorizonReport> whole = new Dictionary<LoadMetric, HorizonReport>();
    private readonly ConcurrentDictionary<(LoadMetric Metric, ulong Segments), HorizonReport?> told = [];
    private volatile bool awaitsHistory;
    private double learntShare = 1;
    private MetricLearner[]? learners;

    /// <summary>The versions of what the newest forecast was made from; null while some of its segments were untrained.</summary>
    private int? madeFrom;
    private readonly StreamOptions streams = new() { Zone = options.Zone };

    /// <inheritdoc/>
    public TimeSpan Interval => TimeSpan.FromMinutes(ForecastSchedule.IntervalMinutes(jobs, clock.Factor));

    /// <inheritdoc/>
    public long MergedTurns => turns.Merged;

    /// <inheritdoc/>
    public double LearntShare => awaitsHistory ? 0 : Volatile.Read(ref learntShare);

    /// <summary>While true, recurring turns do nothing: a history is about to be added, and a forecast without it would be of another load.</summary>
    public bool AwaitsHistory
    {
        get => awaitsHistory;
        set => awaitsHistory = value;
    }

    /// <summary>Changes with the calendar and with the model that is chosen.</summary>
    public int InputsVersion => CalendarVersion(calendar, settings);

    /// <summary>The recurring turn; while a history is being learnt, the next one follows at once. One that fails is not tried again: the next one comes soon.</summary>
    /// <param name="stopping">Ends it when the program stops.</param>
    [Hangfire.AutomaticRetry(Attempts = 0)]
    public async Task RunTurnAsync(CancellationToken stopping)
    {
        if (awaitsHistory || turns.TryLeave())
        {
            return;
        }

        while (await RunNowAsync(stopping) && Volatile.Read(ref learntShare) < 1)
        {
            // What is learnt by now is forecast, and seen, before the rest is.
        }
    }

    /// <inheritdoc/>
    public Task<bool> RunNowAsync(CancellationToken cancellation) =>
        turns.RunAsync(stop => ComputeThreads.RunAsync(() => MakeAsync(stop), CancellationToken.None), cancellation);

    /// <summary>Loads what was learnt before a restart, so that the quality of the last forecasts is known until the next one is made. Called before the first turn.</summary>
    public Task RecallAsync(CancellationToken cancellation) => ComputeThreads.RunAsync(
        async () =>
        {
            await learning.WaitAsync(cancellation);
            try
            {
                learners ??= Learners();
                var known = learners.Where(l => l.Recall() is not null).ToList();
                whole = known.ToDictionary(l => l.Metric, l => l.Learnt!.Fleet.Report(null)!);
                return known.Count > 0;
            }
            finally
            {
                learning.Release();
            }
        }, cancellation);

    /// <inheritdoc/>
    public async Task<HorizonReport?> HorizonsAsync(LoadMetric metric, IReadOnlyList<int>? segments, CancellationToken cancellation)
    {
        if (segments is null || !whole.ContainsKey(metric))
        {
            return segments is null ? whole.GetValueOrDefault(metric) : null;
        }

        // While a forecast is being made, answer with the report of the last one, if these segments were asked about before.
        var asked = (metric, XxHash64.HashToUInt64(MemoryMarshal.AsBytes(segments.ToArray().AsSpan())));
        if (!await learning.WaitAsync(0, cancellation))
        {
            if (told.TryGetValue(asked, out var last))
            {
                return last;
            }

            await learning.WaitAsync(cancellation);
        }

        try
        {
            if (told.Count >= MostTold)
            {
                told.Clear();
            }

            return told[asked] = Learnt_NeedsLock(metric)?.Report(segments);
        }
        finally
        {
            learning.Release();
        }
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> HabitsAsync(LoadMetric metric, IReadOnlyList<int> segments, CancellationToken cancellation)
    {
        await learning.WaitAsync(cancellation);
        try
        {
            var learnt = Learnt_NeedsLock(metric) ?? Learnt_NeedsLock(LoadMetric.Cpu);
            return [.. segments.Select(s => learnt?.HabitOf(s) ?? "")];
        }
        finally
        {
            learning.Release();
        }
    }

    private static int VersionOf(HistoryStore history, EventLearner calendar, SettingsStore settings) =>
        HashCode.Combine(history.ReadSourcesVersion(), CalendarVersion(calendar, settings));

    private static int CalendarVersion(EventLearner calendar, SettingsStore settings) =>
        HashCode.Combine(calendar.Version, settings.Now.Values.ForecastModel);

    private FleetForecaster? Learnt_NeedsLock(LoadMetric metric) => learners?.FirstOrDefault(l => l.Metric == metric)?.Learnt?.Fleet;

    private async Task<bool> MakeAsync(CancellationToken cancellation)
    {
        await learning.WaitAsync(cancellation);
        try
        {
            return await MakeAlone_NeedsLockAsync(cancellation);
        }
        finally
        {
            Volatile.Write(ref learntShare, (learners ?? []).Min(l => l.Learnt?.Fleet is { SegmentCount: > 0 } fleet ? 1 - ((double?)fleet.Waiting / fleet.SegmentCount) : null) ?? 1);
            learning.Release();

            // The runtime would let the garbage of several forecasts pile up, and a large one leaves 100 MB.
            if (history.SegmentCount >= CollectFromSegments)
            {
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
            }
        }
    }

    private async Task<bool> MakeAlone_NeedsLockAsync(CancellationToken cancellation)
    {
        var started = realTime.GetTimestamp();
        var now = ForecastInput.Floor(ForecastSchedule.ReportedUntil(clock));
        await history.NoteSourcesAsync(cancellation);
        if (history.SegmentCount == 0 || history.Oldest is not { } oldest || oldest >= now)
        {
            return false;
        }

        if (imports is not null)
        {
            await imports.CheckAsync(ForecastSchedule.ReportedUntil(clock), cancellation);
        }

        streams.Forced = Experts.NumberOf(settings.Now.Values.ForecastModel);
        learners ??= Learners();
        await calendar.TurnAsync(learners[0].Learnt?.Fleet.End ?? now, now, ForecastInput.Floor(oldest), cancellation);
        var inputs = VersionOf(history, calendar, settings);
        var events = await calendar.EventsAsync(cancellation);
        var (results, reports) = (new List<ForecastResult>(), new Dictionary<LoadMetric, HorizonReport>());
        foreach (var learner in learners)
        {
            var learnt = await learner.TurnAsync(now, oldest, events, share => Volatile.Write(ref learntShare, share), cancellation);
            var announced = EventColumns.Announced(learnt.Events.InForce(), now, now.AddDays(1));
            results.Add(ForecastEngine.Run(learnt.Fleet, learner.Metric, announced, cancellation));
            reports[learner.Metric] = learnt.Fleet.Report(null)!;
        }

        var (fleet, result) = (learners[0].Learnt!.Fleet, results[0]);
        var dayAgo = now.AddDays(-1) > oldest ? now.AddDays(-1) : ForecastInput.Floor(oldest);
        var step = now - dayAgo >= HourlyRatiosAfter ? TimeSpan.FromHours(1) : ForecastInput.Bucket;
        var lastDay = await ReadAsync(LoadMetric.Cpu, dayAgo, now, step, cancellation);
        foreach (var metric in Others.Except(reports.Keys))
        {
            var other = await ReadAsync(metric, dayAgo, now, step, cancellation);
            results.Add(ForecastEngine.Derive(result, lastDay, metric, other));
        }

        // Set before the forecast is saved: whoever is told of the new forecast finds its skill.
        whole = reports;
        results[0] = ForecastRevisions.After(madeFrom == inputs ? store.LatestResult(LoadMetric.Cpu) : null, result);
        madeFrom = fleet.Waiting == 0 ? inputs : null;
        await store.SaveAsync(results, cancellation);
        Made(log, now, fleet.SegmentCount, fleet.HistoryDays, realTime.GetElapsedTime(started).TotalSeconds, double.IsNaN(result.Skill.HourAhead) ? "not known yet" : result.Skill.HourAhead.ToString("0.00", CultureInfo.InvariantCulture));
        return true;
    }

    private MetricLearner[] Learners()
    {
        LoadMetric[] learnt = [LoadMetric.Cpu, .. options.LearntMetrics];
        var patience = clock.ToReal(Interval) * RelearnShare / learnt.Length;
        return [.. learnt.Select(m => new MetricLearner(m, history, options, streams, file, realTime, patience))];
    }

    // [segment][step]
    private async Task<float[][]> ReadAsync(
        LoadMetric metric, DateTimeOffset from, DateTimeOffset to, TimeSpan step, CancellationToken cancellation) =>
        ForecastInput.FromColumns(metric, to, (await history.ReadAsync(metric, from, to, step, cancellation)).Values).History;

    [LoggerMessage(Level = LogLevel.Information, Message = "Forecast of {Now:u}: {Segments} segments, {Days:0.0} days of history, {Seconds:0.0} s, skill {Skill}")]
    private static partial void Made(ILogger logger, DateTimeOffset now, int segments, double days, double seconds, string skill);
}
