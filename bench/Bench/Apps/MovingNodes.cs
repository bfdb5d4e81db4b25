using ShardConsole.Shared.Plans;

namespace ShardConsole.Bench;

/// <summary>Three nodes with three replicas of each shard. A slot migrates with its segment.</summary>
internal sealed class MovingNodes : MovingCluster
{
    private readonly ReshardCluster cluster = new(factor: 3);
    private int plans;

    /// <inheritdoc/>
    public override int[] Ports => cluster.Clients;

    /// <inheritdoc/>
    public override async Task StartAsync()
    {
        await base.StartAsync();
        await cluster.ReadyAsync();
        await cluster.LimitAsync(batch: 64);
    }

    /// <inheritdoc/>
    public override void Dispose() => cluster.Dispose();

    /// <inheritdoc/>
    protected override async Task MigrateAsync(IReadOnlyCollection<int> slots, int[] owners)
    {
        await cluster.ReadyAsync();
        foreach (var segments in slots.Select(cluster.Map.SegmentOf).Distinct().GroupBy(cluster.ShardOf))
        {
            await cluster.MoveAsync($"apps-{++plans}", [.. segments], segments.Key, (segments.Key + 1) % 3);
            if (cluster.Moved.FirstOrDefault(m => m.RetriedBy == 0 && m.Phase != MigrationPhase.Done) is { } failed)
            {
                throw new InvalidOperationException($"A migration ended as {failed.Phase}: {failed.Log[^1].Reason}");
            }
        }
    }
}
