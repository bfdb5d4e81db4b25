using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Drives the <see cref="EpisodeTracker"/>. One caller at a time.</summary>
internal sealed class EpisodeMonitor(EpisodeStore store, ModelClock clock)
{
    private DateTimeOffset? previous;

    public async Task<EpisodeLog> UpdateAsync(ScoreBoard board, CancellationToken cancellation)
    {
        var now = clock.GetUtcNow();
        var elapsed = now > previous ? clock.ToReal(now - previous.Value) : TimeSpan.Zero;
        previous = now;
        await store.UpdateAsync(log => EpisodeTracker.Next(log, ClusterLoad.Of(board), now, elapsed), cancellation);
        return store.Log;
    }
}
