using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.ControlPlane.Sharding.Health.Core;
using ShardConsole.ControlPlane.Sharding.Members;
using ShardConsole.ControlPlane.Sharding.Queries;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.Support;
using static ShardConsole.Unit.ControlPlane.Sharding.Health.HealthWorld;
using static ShardConsole.Unit.ControlPlane.Sharding.Members.MemberWorld;

namespace ShardConsole.Unit.ControlPlane.Sharding.Health;

public sealed class HealthCheckTests
{
    private static readonly FleetCapabilities Primaries = FleetCapabilities.All with { HasPrimaries = true };
    private static readonly NodeProblem DiskFull = new("Disk full", "Free some space.", IsFault: true);

    [Theory]
    [InlineData("data-lost", true)]
    [InlineData("saturated", true)]
    [InlineData("overload", false)]
    public void The_status_is_not_ok_while_a_critical_incident_holds(string kind, bool isDegraded)
    {
        var condition = new IncidentCondition(kind, kind, "n1", ConditionTable.Of(kind).Severity, "Trouble on n1", "", "", default);
        var calm = new ClusterHealth(ClusterStatus.Ok, "", 0, new Dictionary<ShardId, ClusterStatus>());

        var health = calm.With([new Incident(7, CauseGroup.Other, default, [condition])]);

        Assert.Equal(isDegraded ? (ClusterStatus.Degraded, "Critical incident 7 is open: Trouble on n1.") : (ClusterStatus.Ok, ""),
            (health.Status, health.Reason));
    }

    [Fact]
    public void A_cluster_with_all_nodes_up_is_ok() => Assert.Equal("Ok 0/0/0 ", Describe(Serving()));

    [Fact]
    public void One_node_down_is_degraded() =>
        Assert.Equal("Degraded 1/0/6 6 of 6 shards are under-replicated. Node n3 is down.", Describe(Serving(1, 2).WithDown(3)));

    [Theory]
    [InlineData("Suspect")]
    [InlineData("Dead")]
    [InlineData("Unknown")]
    public void Two_of_three_nodes_down_is_an_outage_before_gossip_agrees(string gossip)
    {
        var state = Serving().With(n => n with { Health = Enum.Parse<NodeHealth>(gossip) }, 1, 2);

        Assert.Equal("Down 2/6/0 6 of 6 shards are unavailable. Nodes n1, n2 are down.", Describe(state));
        Assert.True(HealthCheck.Of(state, FleetCapabilities.All, isResponding: true).IsTotalOutage);
    }

    [Fact]
    public void A_lost_quorum_is_blamed_on_the_nodes_that_are_down_and_an_election_is_not()
    {
        var noQuorum = new NodeProblem(NodeProblem.NoQuorum, "") { Impact = Impact.Degraded };
        static IEnumerable<string> Conditions(FleetState state) =>
            HealthCheck.Of(state, FleetCapabilities.All, isResponding: true).Conditions.Select(c => $"{c.Key}: {c.Severity}");

        Assert.Equal(
            ["server-down n2: Critical", "server-down n3: Critical"],
            Conditions(Serving().WithDown(2, 3).With(n => n with { Problems = [noQuorum] }, 1)));
        Assert.Equal(["server-down n1: Warning", "shards-unavailable: Critical"], Conditions(Serving(1, 2).WithDown(1)));
    }

    [Fact]
    public void Nodes_that_are_down_lead_nothing_and_show_no_old_figures()
    {
        var state = Serving(1, 2).WithDown(1, 2);

        Assert.Null(state.ActingMetaLeader);
        Assert.All(NodeRows.Of(state, null, null, 0.7), node => Assert.Empty(node.Leads));
        Assert.Equal([double.NaN, double.NaN, 0], NodeRows.Of(state, null, null, 0.7).Select(node => node.Dimensions[0].Now));
        Assert.All(ShardRows.Of(state, null, null, 100), shard => Assert.True(shard.Leader.IsNone));
        Assert.All(MemberRows.Of(state, []), member => Assert.Equal((0, false), (member.Leads, member.LeadsMetaGroup)));
        Assert.DoesNotContain(MemberRows.Replicas(state, GroupId.Of(S(1)))!, replica => replica.Role == ReplicaRole.Leader);
    }

    [Fact]
    public void A_stale_snapshot_counts_every_node_as_down() =>
        Assert.Equal("Down 3/6/0 6 of 6 shards are unavailable. No node responds.", Describe(Serving(), isResponding: false));

    [Fact]
    public void A_full_disk_costs_a_replica_and_one_more_failure_costs_the_quorum()
    {
        var state = Serving(1).With(n => n with { Problems = [DiskFull] }, 2);

        Assert.Equal("Degraded 0/0/6 6 of 6 shards are under-replicated. Disk full on n2.", Describe(state));
        Assert.Equal("Down 1/6/0 6 of 6 shards are unavailable. Node n3 is down. Disk full on n2.", Describe(state.WithDown(3)));
    }

    [Fact]
    public void A_warning_is_one_alert_for_all_nodes_and_leaves_the_status_ok()
    {
        var state = Serving().With(n => n with { Problems = [new("No client password", "Set one.")] }, 1, 3);

        Assert.Equal("Ok 0/0/0 ", Describe(state));
        Assert.Equal([new FleetAlert("No client password on n1, n3", "Set one.")], NodeAlerts.Of(state.Nodes));
    }

    [Fact]
    public void A_replica_that_its_node_does_not_report_is_missing() => Assert.Equal(
        "Degraded 0/0/1 1 of 6 shards is under-replicated.",
        Describe(Serving(1).With(n => n with { Replicas = [.. n.Replicas.Skip(1)] }, 2)));

    [Fact]
    public void A_shard_without_a_leader_is_unavailable_only_if_it_owns_keys()
    {
        var state = Serving(1)
            .With(n => n with { Replicas = [n.Replicas[0] with { Role = ReplicaRole.Candidate }, .. n.Replicas.Skip(1)] }, 1);
        var emptied = state with { Map = state.Map with { Owners = [.. state.Map.Owners.Select(_ => S(2))] } };

        Assert.Equal("Down 0/1/0 1 of 6 shards is unavailable.", Describe(state));
        Assert.False(HealthCheck.Of(state, FleetCapabilities.All, isResponding: true).IsTotalOutage);
        Assert.StartsWith("Degraded 0/0/1", Describe(emptied), StringComparison.Ordinal);
    }

    [Fact]
    public void A_meta_group_without_a_leader_is_degraded() =>
        Assert.Matches("^Degraded 0/0/0 The meta group has no leader", Describe(Serving() with { MetaLeader = default }));

    [Fact]
    public void A_simulated_fleet_is_ok_before_its_first_report()
    {
        var fleet = new SimulatedFleet(new SimulatedOptions { Nodes = 3 }, MigrationLimits.Default, TestClock.Real());
        fleet.Begin(null);

        Assert.Equal("Ok 0/0/0 ", Describe(fleet.State, fleet.Capabilities));
    }

    [Fact]
    public void With_primaries_only_the_primary_decides_availability()
    {
        var state = Of(["a", "a", "a", "a"], founders: 4, shards: 2);
        state = state with { Map = state.Map with { Shards = [new(S(1), [N(1), N(2)], N(1)), new(S(2), [N(3), N(4)], N(3))] } };
        var failedOver = state with { Map = state.Map with { Shards = [new(S(1), [N(2)], N(2)), state.Map.Shards[1]] } };

        Assert.Equal("Ok 0/0/0 ", Describe(state, Primaries));
        Assert.Equal("Degraded 1/0/1 1 of 2 shards is under-replicated. Node n2 is down.", Describe(state.WithDown(2), Primaries));
        Assert.Equal("Down 1/1/0 1 of 2 shards is unavailable. Node n1 is down.", Describe(state.WithDown(1), Primaries));
        Assert.Equal("Degraded 1/0/1 1 of 2 shards is under-replicated. Node n1 is down.", Describe(failedOver.WithDown(1), Primaries));
    }

    [Theory]
    [InlineData(true, "aof_last_write_status:ok\r\nmaster_link_status:up", "")]
    [InlineData(false, "role:master", "Cluster state \"fail\"")]
    [InlineData(true, "aof_last_write_status:err", "Disk error")]
    [InlineData(true, "master_link_status:down", "Replication link down")]
    public void A_server_that_responds_can_have_a_fault(bool isClusterOk, string info, string expected)
    {
        var server = new NodeSnapshot(
            new ServerAddress("127.0.0.1", 7000), TestClock.Start, new ServerInfo(info), isClusterOk,
            NodeEntry.ParseAll($"{new string('a', 40)} 127.0.0.1:7000@17000 myself,master - 0 0 1 connected 0-16383"),
            new NodeSetup(default, SlotStats.Enabled));

        var topology = Topology.Merge([server], new HashSet<string>(), null)!;
        var problems = ServerConditions.ProblemsOf(topology.Servers[0], topology);

        Assert.Equal(expected, string.Concat(problems.Where(p => p.IsFault).Select(p => p.Title)));
    }

    /// <summary>"Status nodes down/shards unavailable/shards under-replicated reason".</summary>
    private static string Describe(FleetState state, FleetCapabilities? can = null, bool isResponding = true)
    {
        var health = HealthCheck.Of(state, can ?? FleetCapabilities.All, isResponding);
        return $"{health.Status} {health.NodesDown}/{health.ShardsUnavailable}/{health.ShardsUnderReplicated} {health.Reason}";
    }
}
