using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Sharding.Health;
using ShardConsole.ControlPlane.Sharding.Health.Core;
using ShardConsole.Unit.ControlPlane.Contracts.Fleet;
using ShardConsole.Unit.Support;
using static ShardConsole.Unit.ControlPlane.Sharding.Health.HealthWorld;

namespace ShardConsole.Unit.ControlPlane.Sharding.Health;

public sealed class HealthMonitorTests : IDisposable
{
    private readonly FakeFleet fleet = new();
    private readonly FakeTimeProvider time = TestClock.Real();
    private readonly SaidLog<HealthMonitor> log = new();
    private readonly HealthMonitor monitor;

    public HealthMonitorTests() => monitor = new HealthMonitor(fleet, new(), new FleetOptions(), time, log);

    public void Dispose() => monitor.Dispose();

    [Fact]
    public void Each_change_is_logged_once()
    {
        Run(Serving(), seconds: 1);
        Run(Serving(1).WithDown(3), seconds: 5);
        Run(Serving(1).WithDown(2, 3), seconds: 5);
        Run(Serving(), seconds: 5);

        Assert.Equal(
            [
                "Cluster status is degraded. 6 of 6 shards are under-replicated. Node n3 is down.",
                "Cluster status is down. 6 of 6 shards are unavailable. Nodes n2, n3 are down.",
                "Cluster status is ok. All nodes are up and all shards are fully replicated.",
            ],
            log.Sentences);
    }

    [Fact]
    public void An_outage_is_logged_again_when_more_nodes_are_down()
    {
        Run(Serving(), seconds: 1);
        Run(Serving().WithDown(2), seconds: 4);
        Run(Serving().WithDown(2, 3), seconds: 4);
        Run(Serving().WithDown(2), seconds: 4);
        Run(Serving().WithDown(2, 3), seconds: 4);

        Assert.Equal(["Cluster status is down. 6 of 6 shards are unavailable. Nodes n2, n3 are down."], log.Sentences.Skip(1));
    }

    [Fact]
    public void Short_elections_change_nothing()
    {
        for (var election = 0; election < 5; election++)
        {
            Run(Serving(), seconds: 1);
            Run(Serving().WithDown(1), seconds: 2);
            Assert.Equal(ClusterStatus.Ok, monitor.Current.Status);
        }

        Assert.Empty(log.Sentences);
    }

    [Fact]
    public void Silence_of_all_nodes_is_an_outage_within_ten_seconds_even_if_no_poll_returns()
    {
        Run(Serving(), seconds: 1);
        Run(state: null, seconds: 9);

        Assert.Equal((ClusterStatus.Down, 3), (monitor.Current.Status, monitor.Current.NodesDown));
    }

    [Theory]
    [InlineData(false, 999, 30)]
    [InlineData(true, 999, 300)]
    [InlineData(true, 100, 130)]
    public void A_new_cluster_has_five_minutes_to_come_up(bool isNew, int degradedFrom, int notifiedAt)
    {
        var history = new HealthHistory(isNew);

        var first = Enumerable.Range(0, 999).First(second => history.Observe(
            ClusterHealth.Unknown with { Status = second < degradedFrom ? ClusterStatus.Down : ClusterStatus.Degraded },
            TimeSpan.FromSeconds(second)));

        Assert.Equal(notifiedAt, first);
    }

    [Fact]
    public void A_start_notifies_only_if_the_cluster_does_not_come_up()
    {
        Run(state: null, seconds: 29);
        Assert.Equal((ClusterStatus.Down, null, 0), (monitor.Current.Status, monitor.Settled, log.Sentences.Count));

        Run(state: null, seconds: 5);
        Assert.Equal(ClusterStatus.Down, monitor.Settled?.Status);
        Assert.Equal(["Cluster status is down. No node has responded yet."], log.Sentences);
    }

    /// <param name="state">What the nodes report each second; null if they are silent.</param>
    private void Run(FleetState? state, int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            fleet.Set(state is null ? fleet.State : state with { AnsweredAt = time.GetUtcNow() });
            monitor.Check();
        }
    }
}
