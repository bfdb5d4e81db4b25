using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Prediction.Scores;

/// <summary>Refreshes the scores every two real seconds if their inputs have changed, and at once after a forecast.</summary>
internal sealed partial class ScoreRefresher(
    ScoreKeeper scores, ForecastStore forecasts, IFleet fleet, SettingsStore settings, ModelClock clock, TimeProvider realTime,
    ILogger<ScoreRefresher> log) : BackgroundService
{
    private const int TicksPerRefresh = 8;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    private readonly ChangeGate gate = new(realTime);
    private int hasForecast = 1;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        void OnForecast() => Volatile.Write(ref hasForecast, 1);

        forecasts.Changed += OnForecast;
        try
        {
            using var timer = new PeriodicTimer(Tick, realTime);
            for (var tick = 0; await timer.WaitForNextTickAsync(stopping); tick = (tick + 1) % TicksPerRefresh)
            {
                try
                {
                    // Every poll of the cluster gives a new state, so that stands for the measured load too.
                    var isDue = tick == 0 && gate.Opens((fleet.State, settings.Now, ForecastInput.Floor(clock.GetUtcNow())));
                    await (Interlocked.Exchange(ref hasForecast, 0) == 1 || isDue ? scores.RefreshAsync(stopping) : Task.CompletedTask);
                }
                catch (System.Data.Common.DbException e)
                {
                    NotRead(log, e.Message);
                }
            }
        }
        finally
        {
            forecasts.Changed -= OnForecast;
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "Could not read the database for the load scores ({Reason}); retrying")]
    private static partial void NotRead(ILogger logger, string reason);
}
