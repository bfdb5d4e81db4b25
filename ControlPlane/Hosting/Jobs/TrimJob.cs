using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Incidents;
using ShardConsole.ControlPlane.Sharding.Timeline;

namespace ShardConsole.ControlPlane.Hosting.Jobs;

/// <summary>Deletes what is older than it is kept.</summary>
internal sealed class TrimJob(
    HistoryStore history, ForecastStore forecasts, ServerHistoryStore servers, IncidentStore incidents,
    IDbContextFactory<ControlPlaneDb> databases, ModelClock clock, TimeProvider realTime)
{
    /// <summary>How long the taken sequences of a boot are remembered that reports no more, days of real time.</summary>
    private const int IntakeDays = 30;

    /// <summary>The recurring turn.</summary>
    public async Task RunTurnAsync()
    {
        await history.TrimAsync(CancellationToken.None);
        await forecasts.TrimAsync(clock.GetUtcNow(), CancellationToken.None);
        await servers.TrimAsync(clock.GetUtcNow(), CancellationToken.None);
        await incidents.TrimAsync(clock.GetUtcNow(), CancellationToken.None);
        var before = realTime.GetUtcNow().AddDays(-IntakeDays);
        await using var db = await databases.CreateDbContextAsync();
        await db.Intakes.Where(i => i.At < before).ExecuteDeleteAsync();
    }
}
