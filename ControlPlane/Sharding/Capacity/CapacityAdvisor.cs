using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.ControlPlane.Load.Prometheus;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Calendar;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Capacity.Core;

namespace ShardConsole.ControlPlane.Sharding.Capacity;

/// <summary>Computes capacity reports on request, and keeps a current one for metrics and webhooks.</summary>
internal sealed class CapacityAdvisor(
    IFleet fleet, LoadIntake intake, ScoreKeeper scores, HistoryStore history, ForecastStore forecasts, EventLearner calendar,
    ForecastOptions forecasting, SettingsStore settings, IScalingStatus scaling, TimeProvider realTime, ILogger<CapacityAdvisor> log,
    EvidenceReader evidence, DailyTotals totals, TermsSource terms, EstimateWorker estimates, EpisodeStore episodes)
    : BackgroundService, ICapacityQueries
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(30);

    private readonly SemaphoreSlim one = new(1, 1);
    private volatile CapacityReport? latest;
    private Cached? cached;

    public CapacityReport? Latest => latest;

    public async Task<CapacityReport?> ReportAsync(CapacityWhatIf? whatIf, CancellationToken cancellation)
    {
        await one.WaitAsync(cancellation);
        try
        {
            var known = await evidence.ReadAsync(cancellation);
            var inputs = new Inputs(
                whatIf, settings.Now, forecasts.Latest(LoadMetric.Cpu)?.MadeAt, CapacityBasis.SizeOf(fleet.State, fleet.Capabilities),
                history.ReadSourcesVersion(), known.IsInDoubt);
            if (cached?.Inputs != inputs || realTime.GetElapsedTime(cached.At) > Period / 2)
            {
                var report = await ComputeThreads.RunAsync(() => ComputeAsync(whatIf, known, cancellation), cancellation);
                report = report is null ? null : known.Limit(report);
                cached = report is null ? null : new Cached(inputs, report, realTime.GetTimestamp());
                latest = whatIf is null ? report : latest;
            }

            return cached is null ? null : cached.Report with
            {
                NoResize = scaling.NoResize,
                HistoryEstimated = estimates.Notice,
                UntilRebalanced = whatIf is null && cached.Report.Needed.All(hour => hour.Primaries <= hour.Present) ? HotSpot() : null,
            };
        }
        finally
        {
            one.Release();
        }
    }

    public override void Dispose()
    {
        one.Dispose();
        base.Dispose();
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(Period, realTime);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            // The weeks ahead change only with a forecast or a setting, and a large cluster's report takes a second.
            if ((await evidence.ReadAsync(stopping)).IsInDoubt != cached?.Inputs.IsInDoubt || episodes.Log.Open.Any(e => e.Resource is null)
                || (latest?.Needed is [var hour, ..] && hour.Primaries > hour.Present)
                || latest is not { HasForecast: true } report || report.At < forecasts.Latest(LoadMetric.Cpu)?.MadeAt.AddMinutes(1)
                || cached?.Inputs.Settings != settings.Now || report.Present != CapacityBasis.SizeOf(fleet.State, fleet.Capabilities))
            {
                await ReportAsync(null, stopping);
            }
        }
    }

    // By the planner's own test, so that the page asks for no move that the planner finds unnecessary.
    private CapacityHotSpot? HotSpot()
    {
        if (scores.Newest is not { Reactive: null } board)
        {
            return null;
        }

        return Evaluation.Of(new PlanningInput(board.MadeAt, board.Sustained(), [])).HotSpots(board.Field.StepCount)
            .Where(subject => subject is { IsNode: true, Resource: null } && board.Members[subject.Owner].TakesLoad)
            .Select(cpu => (cpu.Name, Score: board.Likely().Nodes[cpu.Owner])).Where(cpu => cpu.Score.CrossesAt is not null)
            .Select(cpu => new CapacityHotSpot(cpu.Name, cpu.Score.PeakRatio, cpu.Score.PeakAt))
            .MaxBy(spot => spot.Utilisation);
    }

    private async Task<CapacityReport?> ComputeAsync(CapacityWhatIf? whatIf, LoadEvidence known, CancellationToken cancellation)
    {
        var values = settings.Now.Values;
        if (CapacityBasis.Of(fleet, intake, scores, values, scaling, known) is not { } basis)
        {
            return null;
        }

        var events = await calendar.EventsAsync(cancellation);
        var past = await totals.ReadAsync(basis.Board.MadeAt, events, cancellation);
        return new CapacityReporter(basis, past, events, totals, whatIf).Report(values.ServerHourPrice, terms.Current.Keys) with
        {
            TimeZone = forecasting.Zone.Id,
            ScalingAllowed = scaling.IsAllowed,
        };
    }

    private sealed record Inputs(
        CapacityWhatIf? WhatIf, SettingsSnapshot Settings, DateTimeOffset? ForecastAt, int Size, long Sources, bool IsInDoubt);

    private sealed record Cached(Inputs Inputs, CapacityReport Report, long At);
}
