using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Load.KeyGroups.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Load.Intake;

namespace ShardConsole.Unit.ControlPlane.Load.KeyGroups;

public sealed class HeatCausesTests
{
    [Fact]
    public void Causes_are_marked_as_old_while_slots_move() => Assert.Contains(
        HeatCauses.Of(Reports.State().Nodes[0], FleetState.Unknown with { IsResharding = true }, [], _ => null, null, [], null).Unknown,
        note => note.StartsWith("Slots are moving", StringComparison.Ordinal));

    [Fact]
    public void Sixteen_tenants_outrank_a_small_remainder_and_rose_when_the_overload_began()
    {
        var (start, jump) = (DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddMinutes(9));
        var node = Reports.State().Nodes[0] with
        {
            Replicas = [new(new(1), ReplicaRole.Leader, 1, Reports.N1, 1, 1, 1, 1)],
            Account = new("h", new(default, default, default)) { Cpu = new(500, 0, 0) },
        };
        var tenants = Enumerable.Range(0, 16)
            .Select(n => new HotSlot(n, n, $"t{n}", "n1", 28, 0, 0, 1, 1, false) { Usual = new(7, start) });

        var server = HeatCauses.Of(node, FleetState.Unknown, [.. tenants], _ => new(120, start), null, [], jump);

        Assert.Equal(CauseKind.Tenant, server.Causes[0].Kind);
        Assert.Equal("16 slots rose from 22 % to 90 % of the capacity at 00:09 UTC", server.Change);
    }

    [Theory]
    [InlineData(60, 20, 0)]
    [InlineData(490, 190, 0)]
    [InlineData(490, 210, 1)]
    [InlineData(510, 20, 2)]
    public void A_calm_server_gets_a_remedy_only_for_a_cause_that_is_large_by_itself(double total, double ofKey, int remedies)
    {
        var member = new Member(new(1), "n1", "", new(1000, 0, 0, 0), new("h", 1, 2, 3, 4));
        var node = new FleetNode(
            member, NodeHealth.Alive, new(total, 0, 0, 0), 0, "", [new(new(1), ReplicaRole.Leader, 1, member.Id, 1, 1, 1, 1)],
            new Dictionary<NodeId, int>(), null);
        var slot = new HotSlot(5, 0, "feed:1", "n1", ofKey, 0, 0, 1, 1, false) { Key = "feed:1" };

        var causes = HeatCauses.Of(node, FleetState.Unknown, [slot], _ => null, null, [], null).Causes;

        Assert.Equal((2, remedies), (causes.Count, causes.Count(cause => cause.Remedy.Length > 0)));
    }

    [Theory]
    [InlineData(30, 150, 100, false)]
    [InlineData(30, 150, 0, true)]
    [InlineData(30, 300, 300, true)]
    [InlineData(900, 150, 100, true)]
    public void With_little_history_only_a_new_or_dominant_cause_is_named(double seconds, double load, double usual, bool isNamed)
    {
        var node = Reports.State().Nodes[0] with
        {
            Replicas = [new(new(1), ReplicaRole.Leader, 1, Reports.N1, 1, 1, 1, 1)],
            Account = new("h", new(default, default, default)) { Cpu = new(500, 0, 0), BaselineSeconds = seconds },
        };
        var tenant = new HotSlot(1, 1, "t1", "n1", load, 0, 0, 1, 1, false) { Usual = new Baseline(usual).After(load, 500, 0, default) };

        var server = HeatCauses.Of(node, FleetState.Unknown, [tenant], _ => new(500), null, [], null);

        Assert.Equal(isNamed, HeatText.MainCause(server, withRemedy: false).Contains("t1", StringComparison.Ordinal));
        Assert.Equal(isNamed, server.Causes[0].Slot == 1);
        Assert.Equal(!isNamed, server.Unknown.Any(note => note.StartsWith("The main cause is not known", StringComparison.Ordinal)));
    }
}
