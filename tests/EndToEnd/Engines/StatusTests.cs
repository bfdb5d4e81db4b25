using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Sharding.Health.Core;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>The cluster status of real Valkey servers.</summary>
[Trait("Tier", "Slow")]
public sealed class StatusTests
{
    [Fact]
    public async Task A_lost_replica_degrades_the_cluster_and_a_lost_primary_takes_it_down()
    {
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey);
        var replica = await cluster.AddReplicaAsync(cluster.A);
        await using var steering = await Steering.StartAsync(cluster);
        Task UntilAsync(ClusterStatus status, int nodesDown, int underReplicated) => steering.UntilAsync($"the status is {status}", state =>
            HealthCheck.Of(state, steering.Fleet.Capabilities, isResponding: true) is var health
            && (health.Status, health.NodesDown, health.ShardsUnderReplicated) == (status, nodesDown, underReplicated));
        await UntilAsync(ClusterStatus.Ok, 0, 0);

        await replica.KillAsync();
        await UntilAsync(ClusterStatus.Degraded, 1, 1);

        await cluster.A.KillAsync();
        await UntilAsync(ClusterStatus.Down, 2, 0);
    }
}
