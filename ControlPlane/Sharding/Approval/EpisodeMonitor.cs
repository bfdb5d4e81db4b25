using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Drives the <see cref="EpisodeTracker"/>. One caller at a time.</summary>
internal sealed class EpisodeMonitor(EpisodeStore store, PromiseMonitor promises, IFleet fleet, SettingsStore settings, ModelClock clock)
{
    private (DateTimeOffset At, MeasuredLoad Load)? previous;

    public async Task<EpisodeLog> UpdateAsync(ScoreBoard board, CancellationToken cancellation)
    {
        var now = clock.GetUtcNow();
        var (since, before) = previous ?? (now, board.Measured);
        var all = await promises.StartedAsync(board, cancellation);
        var plans =
            from started in all
            let plan = started.Stored.Plan
            where plan.Kind is Planner.Predictive or Planner.Reactive && !(started.EndedAt < since)
            where started.Actions.Any(action => action.Nodes.Length > 0)
            let price = SlowSeconds.Of(plan, fleet.State.Stalls, settings.Now.Planning)
            select new PlanInEffect(plan, started.StartedAt, price, before, IsRunning: started.EndedAt is null);
        var elapsed = now > since ? clock.ToReal(now - since) : TimeSpan.Zero;
        previous = (now, board.Measured);

        // A person who acknowledges a miss wants plans to run again, so it raises no price.
        var acknowledged = all.Where(one => one.Stored.Findings.Promise?.Promise.ClearedBy is not null).Select(one => one.Stored.Plan.Hash);
        EpisodeLog Forgive(EpisodeLog log) => log with { Remedies = [.. log.Remedies.ExceptBy(acknowledged, remedy => remedy.Plan)] };
        await store.UpdateAsync(log => EpisodeTracker.Next(Forgive(log), ClusterLoad.Of(board), now, elapsed, [.. plans]), cancellation);
        return store.Log;
    }
}
