using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Sharding.Health.Core;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>Real servers that withhold what managed services do.</summary>
[Trait("Tier", "Slow")]
public sealed class ManagedServiceTests
{
    [Fact]
    public async Task A_server_that_answers_NOPERM_is_watched_with_what_it_offers()
    {
        const string Offered = "user default on nopass ~* -@all +@read +@write +ping +info +cluster|info +cluster|nodes";
        await using var scene = await Scene.StartAsync(Engine.Valkey, [Offered, "maxmemory 0"]);

        var report = (await scene.Steering.ReportsAsync(scene.Cluster.A, 3))[^1];

        Assert.Equal(15, report.Segments.Sum(segment => segment.Keys));
        await AssertWatchedAsync(scene.Steering, "The service does not offer CLUSTER COUNTKEYSINSLOT.");
        Assert.Contains(scene.Steering.Explain(scene.Cluster.A).Unknown, text => text.Contains("does not offer SLOWLOG GET"));
    }

    [Fact]
    public async Task Behind_a_proxy_that_hides_the_CPU_the_load_is_unknown_and_not_zero()
    {
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey);
        using ServerProxy a = new(cluster.A, isManaged: true), b = new(cluster.B, isManaged: true), c = new(cluster.C, isManaged: true);
        await using var steering = await Steering.StartAsync(cluster, options => (options.Seeds, options.Map) =
            (a.Name, $"{cluster.A.Name}={a.Name},{cluster.B.Name}={b.Name},{cluster.C.Name}={c.Name}"));
        var first = steering.State.AnsweredAt;

        await steering.UntilAsync("it was polled again", state => state.AnsweredAt > first?.AddSeconds(2));

        Assert.Empty(steering.Reports);
        Assert.Equal((double.NaN, null), (steering.Node(cluster.A).Use.CpuMillicores, steering.Explain(cluster.A).Utilisation));
        await AssertWatchedAsync(steering, "does not report its CPU time");
    }

    private static async Task AssertWatchedAsync(Steering steering, string missing)
    {
        var findings = (await steering.Fleet.DiagnoseAsync(default)).SelectMany(node => node.Findings).ToList();
        var said = $"{string.Join('\n', findings)}{steering.State.LoadEstimated}{steering.State.AdviceOnly}";

        Assert.Equal(ClusterStatus.Ok, HealthCheck.Of(steering.State, steering.Fleet.Capabilities, isResponding: true).Status);
        Assert.Contains(missing, said, StringComparison.Ordinal);
        Assert.DoesNotMatch("CONFIG SET|ACL SETUSER", said);
    }
}
