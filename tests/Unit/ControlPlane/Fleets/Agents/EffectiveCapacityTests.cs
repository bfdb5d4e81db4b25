using System.Text.Json;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Agents;
using ShardConsole.ControlPlane.Sharding.Queries;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Fleets.Agents;

public sealed class EffectiveCapacityTests
{
    [Fact]
    public void A_large_node_whose_busiest_thread_is_nearly_full_is_outside_its_comfort_zone()
    {
        var state = State(new NodeCapacity(8000, 1, 0, 0), new MeasuredCapacity(2000, 40, false));

        var rows = NodeRows.Of(state, null, null, 0.7);

        Assert.Equal((0.8, 0.25), (rows[0].Dimensions[0].Now, rows[0].Dimensions[2].Now));
        Assert.Contains("2000 of 8000", rows[0].CapacityNote, StringComparison.Ordinal);

        // The other node has measured nothing, and counts as the first one.
        Assert.Equal(new NodeCapacity(2000, 1, 40, 0), rows[1].Capacity);
    }

    [Fact]
    public void A_smaller_cpu_limit_and_a_configured_disk_stay()
    {
        var configured = new NodeCapacity(500, 1, 70, 0);

        var node = State(configured, new MeasuredCapacity(1000, 40, false)).Nodes[0];

        Assert.Equal((configured, null), (node.Member.Capacity, node.CapacityNote));
    }

    [Fact]
    public void Reports_are_readable_across_an_upgrade_in_both_directions()
    {
        var status = Reports.Status(Reports.N1) with { Measured = new MeasuredCapacity(2000, 40, true) };

        var released = JsonSerializer.Deserialize<ReleasedStatus>(Json(status), JsonSerializerOptions.Web)!;
        var current = JsonSerializer.Deserialize<NodeStatus>(Json(released), JsonSerializerOptions.Web)!;

        Assert.Equal((status.Use, 2, null), (current.Use, current.Replicas.Length, current.Measured));
    }

    private static string Json<T>(T value) => JsonSerializer.Serialize(value, JsonSerializerOptions.Web);

    private static FleetState State(NodeCapacity configured, MeasuredCapacity measured)
    {
        var status = Reports.Status(Reports.N1) with { Use = new NodeUse(1600, 0, 10, 0), Measured = measured };
        var cluster = Reports.ClusterState() with { Members = [.. Reports.Members.Select(m => m with { Capacity = configured })] };
        var heard = new Dictionary<NodeId, Heard> { [Reports.N1] = new(TestClock.Start, "1", status, []) };
        return FleetSnapshot.Build(cluster, heard, [], TestClock.Start, TimeSpan.FromSeconds(5));
    }

    private sealed record ReleasedStatus(
        ulong Epoch, ulong MapDigest, NodeUse Use, long ConnectedClients, NodeId MetaLeader, bool Halted, ReplicaStatus[] Replicas,
        MigrationStatus[] Migrations);
}
