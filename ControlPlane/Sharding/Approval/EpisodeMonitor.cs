using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Drives the <see cref="EpisodeTracker"/> and the <see cref="OverloadRecorder"/>. One caller at a time.</summary>
internal sealed class EpisodeMonitor(EpisodeStore store, ModelClock clock)
{
    private DateTimeOffset? previous;
    private DateTimeOffset? forecastAt;

    public async Task<EpisodeLog> UpdateAsync(ScoreBoard board, CancellationToken cancellation)
    {
        var now = clock.GetUtcNow();
        var elapsed = now > previous ? clock.ToReal(now - previous.Value) : TimeSpan.Zero;
        var hasNewForecast = board.ForecastAt != forecastAt;
        (previous, forecastAt) = (now, board.ForecastAt);
        EpisodeLog Next(EpisodeLog log)
        {
            var next = EpisodeTracker.Next(log, ClusterLoad.Of(board), now, elapsed);
            return next with { Record = OverloadRecorder.Next(log.Record, board, next, hasNewForecast) };
        }

        await store.UpdateAsync(Next, cancellation);
        return store.Log;
    }
}
