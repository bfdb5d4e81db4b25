using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Health;
using ShardConsole.ControlPlane.Sharding.Incidents;

namespace ShardConsole.ControlPlane.Sharding.Queries;

/// <summary>Gathers changes of the fleet, the load and the scores, refreshes what the queries answer from, and tells at most four times a second.</summary>
internal sealed partial class ClusterWatch(
    IFleet fleet, ScoreKeeper scores, ClusterQueries queries, HealthMonitor health, IncidentMonitor incidents, PlanStore plans,
    TimeProvider realTime, ILogger<ClusterWatch> log) : BackgroundService
{
    private const int TicksPerSecond = 4;

    private readonly ChangeGate gate = new(realTime);
    private int changed = 1;
    private int scoresChanged = 1;

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        fleet.Changed += OnChanged;
        health.Changed += OnChanged;
        incidents.Changed += OnChanged;
        scores.Refreshed += OnScores;
        try
        {
            using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1.0 / TicksPerSecond), realTime);
            for (var turn = 0; await timer.WaitForNextTickAsync(stopping); turn++)
            {
                try
                {
                    await TurnAsync(turn, stopping);
                }
                catch (System.Data.Common.DbException e)
                {
                    // What is shown is a turn older; all of it is read again with the next one.
                    NotRead(log, e.Message);
                }
            }
        }
        finally
        {
            fleet.Changed -= OnChanged;
            health.Changed -= OnChanged;
            incidents.Changed -= OnChanged;
            scores.Refreshed -= OnScores;
        }
    }

    private async Task TurnAsync(int turn, CancellationToken stopping)
    {
        if (turn % TicksPerSecond == 0 && gate.Opens(plans.Version))
        {
            await queries.RefreshAsync(stopping);
        }

        if (Interlocked.Exchange(ref scoresChanged, 0) == 1)
        {
            queries.KeepRates();
            OnChanged();
        }

        if (Interlocked.Exchange(ref changed, 0) == 1)
        {
            queries.RaiseChanged();
        }
    }

    private void OnChanged() => Volatile.Write(ref changed, 1);

    private void OnScores() => Volatile.Write(ref scoresChanged, 1);

    [LoggerMessage(Level = LogLevel.Error, Message = "Could not read the database ({Reason}); retrying")]
    private static partial void NotRead(ILogger logger, string reason);
}
