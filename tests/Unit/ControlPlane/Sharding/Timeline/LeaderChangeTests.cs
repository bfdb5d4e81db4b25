using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Sharding.Timeline.Core;
using ShardConsole.Unit.ControlPlane.Load.History;
using ShardConsole.Unit.ControlPlane.Sharding.Health;

namespace ShardConsole.Unit.ControlPlane.Sharding.Timeline;

public sealed class LeaderChangeTests
{
    [Theory]
    [InlineData(true, TimelineEventKind.Failover)]
    [InlineData(false, TimelineEventKind.LeaderChange)]
    internal void A_new_leader_is_a_failover_only_if_the_old_one_failed(bool hasFailed, TimelineEventKind expected)
    {
        var after = HealthWorld.Serving(2)
            .With(n => n with { Replicas = [.. n.Replicas.Select(r => r with { FailedOver = hasFailed })] }, 2);

        var versions = Timelines.Of((0, HealthWorld.Serving(1)), (1, after)).Versions;

        Assert.Equal([expected], versions.SelectMany(version => TimelineEvents.Of(version, hasPrimaries: false)).Select(e => e.Kind));
    }

    [Fact]
    public void A_frozen_node_takes_over_nothing()
    {
        var versions = Timelines.Of((0, HealthWorld.Serving(1)), (1, HealthWorld.Serving(2).WithDown(2))).Versions;

        Assert.Empty(versions.SelectMany(version => TimelineEvents.Of(version, hasPrimaries: false)));
    }
}
