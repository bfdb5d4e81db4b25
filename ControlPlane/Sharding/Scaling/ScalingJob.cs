using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Election;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Scores;

namespace ShardConsole.ControlPlane.Sharding.Scaling;

/// <summary>Runs the proposer and the driver of resizes side by side, since a provisioner can take minutes.</summary>
internal sealed class ScalingJob(
    ResizeProposer proposer, ResizeDriver driver, ScalingJournal journal, IFleet fleet, ForecastStore forecasts, ScoreKeeper scores,
    EpisodeStore episodes, SettingsStore settings, ModelClock clock, TimeProvider realTime, ILogger<ScalingJob> log,
    LeaseTerm? term = null) : BackgroundService
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(500);

    /// <summary>In real time, between two looks for a surge during a resize.</summary>
    private static readonly TimeSpan SurgeCheck = TimeSpan.FromSeconds(3);

    private int hasNews;

    private bool MayAct => fleet.State is { AnsweredAt: not null, Map.SegmentCount: > 0 } && term?.IsHeld != false;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    // Each is restarted alone, so that a fault of the proposer does not interrupt a provisioner's call.
    private Task WorkAsync(CancellationToken stopping) => Task.WhenAll(
        SteadyWork.KeepAsync(ProposeAsync, log, realTime, stopping), SteadyWork.KeepAsync(DriveAsync, log, realTime, stopping));

    private async Task ProposeAsync(CancellationToken stopping)
    {
        void OnNews() => Volatile.Write(ref hasNews, 1);

        forecasts.Changed += OnNews;
        episodes.Changed += OnNews;
        settings.Changed += OnNews;
        try
        {
            using var timer = new PeriodicTimer(2 * Tick, realTime);
            for (var looked = DateTimeOffset.MinValue; await timer.WaitForNextTickAsync(stopping);)
            {
                var period = journal.IsResizing ? clock.ToModel(SurgeCheck) : TimeSpan.FromSeconds(settings.Now.Planning.LookSeconds);
                if (MayAct && scores.Newest is not null
                    && (Interlocked.Exchange(ref hasNews, 0) == 1 || clock.GetUtcNow() - looked >= period))
                {
                    looked = clock.GetUtcNow();
                    await proposer.LookAsync(stopping);
                }
            }
        }
        finally
        {
            forecasts.Changed -= OnNews;
            episodes.Changed -= OnNews;
            settings.Changed -= OnNews;
        }
    }

    private async Task DriveAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(Tick, realTime);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            while (MayAct && await driver.TurnAsync(stopping))
            {
            }
        }
    }
}
