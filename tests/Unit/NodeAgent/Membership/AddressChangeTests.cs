using ShardConsole.NodeAgent.Hosting.Node;
using ShardConsole.NodeAgent.Membership.Core;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.NodeAgent.Membership;

public sealed class AddressChangeTests
{
    private static readonly string Recovered = ClusterLineage.Successor("c", 1);

    private readonly SwimNetwork network = new(1);

    [Fact]
    public void Clients_get_the_address_from_gossip_and_no_dead_member_at_a_live_ones_address()
    {
        var first = network.Start(1);
        network.Start(2, at: 3);
        network.Run(3);

        var current = MemberDirectory.Current([Member(1), Member(2), Member(3), Member(4)], first.View());

        var moved = Member(2) with { Addresses = Member(3).Addresses };
        Assert.Equal([Member(1), moved, Member(4)], MemberDirectory.WithoutDisplaced(current, first.View()));
    }

    [Fact]
    public void A_seed_that_starts_late_is_not_queued_behind_outdated_member_addresses()
    {
        var core = network.Start(2);
        core.SetMemberAddresses(Enumerable.Range(100, 100).Select(SwimNetwork.Address));
        network.Run(3);

        network.Start(1);
        network.Run(3);

        Assert.Equal("1:Alive 2:Alive", SwimNetwork.States(core));
    }

    [Fact]
    public void An_old_node_ends_when_its_seed_answers_for_the_recovered_cluster()
    {
        var (recovered, old) = (network.Start(1, clusterId: Recovered), network.Start(2, clusterId: "c"));

        network.Run(3);

        Assert.Equal((null, Recovered), (recovered.SupersededBy, old.SupersededBy));
        Assert.Equal(("1:Alive", "2:Alive"), (SwimNetwork.States(recovered), SwimNetwork.States(old)));
    }

    [Fact]
    public void A_recovery_drill_that_calls_the_live_cluster_does_not_stop_it()
    {
        var (live, drill) = (network.Start(1, clusterId: "c"), network.Start(2, clusterId: Recovered));

        network.Run(10);

        Assert.True(live.Counts.Foreign > 0);
        Assert.Equal((null, null), (live.SupersededBy, drill.SupersededBy));
    }

    [Fact]
    public void Announced_ports_replace_the_bound_ones_one_by_one()
    {
        var start = Read("--announce", "db.example", "--announce-client-port", "6379", "--announce-gossip-port", "9000");

        Assert.Empty(start.Problems);
        Assert.Equal(new NodeAddresses("db.example", 6379, 7101, 9000, 7301), start.Options.ToMember(new NodeId(1)).Addresses);
    }

    [Theory]
    [InlineData("70000", "--announce-admin-port 70000 is outside 0..65535.")]
    [InlineData("7001", "--announce-admin-port 7001 is also announced for another port; the ports must differ.")]
    public void A_bad_announced_port_is_refused(string port, string problem) =>
        Assert.Equal([problem], Read("--announce-admin-port", port).Problems);

    private static Member Member(int number) => SwimNetwork.Meta(number).Member;

    private static NodeStart Read(params string[] arguments) => NodeOptionsReader.Read(arguments, _ => null, null);
}
