using System.Text.Json;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Import;
using ShardConsole.ControlPlane.Load.Prometheus.Core;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Load.Prometheus;

/// <summary>
/// Records the cluster for imports from Prometheus, starts a forecast after one, and divides it again once a whole day was measured.
/// </summary>
internal sealed class EstimateWorker(
    EstimateStore store, FrameTable table, HistoryStore history, ImportQueue imports, IFleet fleet, ModelClock clock, TimeProvider realTime,
    ILogger<EstimateWorker> log) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2), RefinePeriod = TimeSpan.FromMinutes(10);

    // By then the forecast has two measured weeks, which outweigh the estimate.
    private static readonly TimeSpan NoticeFor = TimeSpan.FromDays(14);

    private readonly SemaphoreSlim one = new(1, 1);
    private volatile Estimate? estimate;
    private string savedCluster = "";
    private long? sources;
    private DateTimeOffset refineAt;

    /// <summary>The history is divided by the shares of less than a day, which may not be those of its peaks.</summary>
    public bool IsGuessed => estimate is { IsRefined: false };

    /// <summary>What users are told about the estimate; null without one.</summary>
    public string? Notice => estimate is not { } known || clock.GetUtcNow() > known.To + NoticeFor ? null
        : "The split of the history from Prometheus among slots is estimated"
            + (known.IsRefined ? " from one measured day." : ". For the first day, plans that rest on it need a person's approval.");

    public async Task TurnAsync(CancellationToken cancellation)
    {
        await one.WaitAsync(cancellation);
        try
        {
            if (ClusterOf(fleet.State) is { } cluster && JsonSerializer.Serialize(cluster) is var text && text != savedCluster)
            {
                await store.SaveClusterAsync(cluster, cancellation);
                savedCluster = text;
            }

            await RefineAsync(cancellation);
            if (table.ReadSourcesVersion() is var version && version != sources)
            {
                var (before, isFirst) = (estimate, sources is null);
                (estimate, sources) = (await store.ReadAsync(cancellation), version);
                if (!isFirst && estimate is { } now && (now.Import, now.IsRefined) != (before?.Import, before?.IsRefined))
                {
                    await history.NoteSourcesAsync(cancellation);
                    imports.Forecast();
                }
            }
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
        while (fleet.Capabilities.HasPrimaries && await timer.WaitForNextTickAsync(stopping))
        {
            try
            {
                await TurnAsync(stopping);
            }
            catch (System.Data.Common.DbException)
            {
                // The history's writer reports an outage of the database, and the next turn catches up.
            }
        }
    }

    private async Task RefineAsync(CancellationToken cancellation)
    {
        if (estimate is { IsRefined: false } guess && clock.GetUtcNow() is var now && now >= refineAt)
        {
            refineAt = now + RefinePeriod;
            if (await new EstimatedFrames(table, guess.Owners).RefineAsync(guess, now, cancellation) is { } frames)
            {
                await store.RefineAsync(guess, frames, cancellation);
            }
        }
    }

    private static WatchedCluster? ClusterOf(FleetState state)
    {
        var shards = state.Map.Owners.Distinct().OrderBy(shard => shard.Value).ToList();
        var primaries = shards.Select(shard => state.Find(state.LeaderOf(shard))?.Member.Name).OfType<string>().ToList();
        return shards.Count == 0 || primaries.Count < shards.Count ? null : new WatchedCluster(
            primaries,
            [.. state.Nodes.Select(
                n => new WatchedServer(n.Member.Name, n.RunId, n.Replicas is [var own, ..] ? shards.IndexOf(own.Shard) : -1))],
            [.. state.Map.Owners.Select(shard => shards.IndexOf(shard))])
        {
            CapacityMillicores = state.Nodes.Max(node => node.Member.Capacity.CpuMillicores),
            MemoryLimitBytes = state.Nodes.Max(node => node.Member.Capacity.MemoryBytes),
            IsValkey = state.Nodes.Any(node => node.Version.StartsWith("Valkey", StringComparison.Ordinal)),
            HasIoThreads = state.Nodes.Any(node => node.HasIoThreads),
        };
    }
}
