using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Redis.Core;
using ShardConsole.ControlPlane.Sharding.Health.Core;
using ShardConsole.ControlPlane.Sharding.Members;
using ShardConsole.ControlPlane.Sharding.Queries;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.ControlPlane.Api;
using ShardConsole.Unit.ControlPlane.Load.Intake;

namespace ShardConsole.Unit.ControlPlane.Sharding.Queries;

/// <summary>The read models of a cluster with primaries and scattered slots.</summary>
public sealed class ServerClusterRowsTests
{
    // Slot s is in segment s mod 64, except slot 1, which is in segment 0.
    private static readonly SlotLayout Scattered =
        new([.. Enumerable.Range(0, Slot.Count).Select(slot => new SegmentId((ushort)(slot == 1 ? 0 : slot % 64)))]);

    private readonly FakeServers servers = new();
    private readonly FleetState state = Reports.State() with { OwnLayout = Scattered };

    [Fact]
    public void A_segment_has_the_slots_of_the_layout()
    {
        var detail = SegmentDetails.Of(new SegmentId(0), state, null, null, null, new SegmentMatrix([], [], []), []);

        Assert.Equal((0, 16_320), (detail.FirstSlot, detail.LastSlot));
        Assert.StartsWith("0-1 64 128 ", detail.Slots, StringComparison.Ordinal);
        Assert.Equal([8193, 8191], ShardRows.Of(state, null, null, 250).Select(shard => shard.SlotCount));
    }

    [Theory]
    [InlineData("slot:65", "heatmap?segment=1")]
    [InlineData("foo", "heatmap?segment=22")] // slot 12182
    public void Search_finds_the_segment_through_the_layout(string text, string link) =>
        Assert.Equal(link, ClusterSearch.Find(text, state, servers.Capabilities, FleetControls.OwnNodes).First().Link);

    [Fact]
    public void A_node_is_a_primary_or_the_replica_of_one()
    {
        var second = state.Nodes[1];
        var replica = second with
        {
            Member = second.Member with { Addresses = second.Member.Addresses with { Host = "::1", ClientPort = 7001 } },
            Replicas = [],
            ServerId = new string('a', 40),
            Aliases = ["cache-2:7001"],
        };
        var map = state.Map with { Shards = [state.Map.Shards[0]], Owners = [.. state.Map.Owners.Select(_ => Reports.S1)] };

        var rows = NodeRows.Of(state with { Map = map, Nodes = [state.Nodes[0], replica] }, null, null, 0.7, hasPrimaries: true);

        Assert.Equal([("primary", null, 16_384), ("replica", "n1", 0)], rows.Select(row => (row.Role, row.ReplicaOf, row.SlotCount)));
        Assert.Equal(("[::1]:7001", replica.ServerId), (rows[1].Address, rows[1].ServerId));
        Assert.Equal(replica.Aliases, rows[1].Aliases);
        Assert.True(double.IsNaN(rows[0].Dimensions.Single(d => d.Name == "disk").Now));
    }

    [Fact]
    public void A_primary_is_drained_when_it_owns_no_slot()
    {
        var map = state.Map with { Shards = [new(Reports.S1, [Reports.N1], Reports.N1), new(Reports.S2, [Reports.N2], Reports.N2)] };
        var draining = state with { Map = map, Draining = [Reports.N2] };
        var drained = draining with { Map = map with { Owners = [.. map.Owners.Select(_ => Reports.S1)] } };

        Assert.Equal(MemberStage.Draining, MemberRows.Of(draining, [], hasPrimaries: true)[1].Stage);
        Assert.Equal(MemberStage.Drained, MemberRows.Of(drained, [], hasPrimaries: true)[1].Stage);
        Assert.Equal(MemberStage.Empty, MemberRows.Of(drained with { Draining = [] }, [], hasPrimaries: true)[1].Stage);
    }

    [Fact]
    public void An_alert_needs_no_known_cluster()
    {
        var state = FleetState.Unknown with { Alerts = [FleetAlerts.Unreachable("No seed responds")] };

        var need = Assert.Single(HealthCheck.Of(state, FleetCapabilities.All, isResponding: false).Conditions).ToItem();

        Assert.Equal(("outage", "No seed responds", Urls.Doctor), (need.Kind, need.Detail, need.Link));
    }

    [Fact]
    public async Task Callers_share_a_recent_diagnosis()
    {
        var time = new FakeTimeProvider();
        var doctor = new Doctor(servers, time);

        await Task.WhenAll(doctor.CheckAsync(default), doctor.CheckAsync(default));
        var shared = servers.Diagnoses;
        time.Advance(TimeSpan.FromSeconds(3));
        await doctor.CheckAsync(default);

        Assert.Equal((1, 2), (shared, servers.Diagnoses));
    }
}
