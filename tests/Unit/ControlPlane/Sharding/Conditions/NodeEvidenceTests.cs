using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Load.Clients;
using ShardConsole.ControlPlane.Sharding.Health.Core;
using ShardConsole.Unit.ControlPlane.Sharding.Health;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Conditions;

public sealed class NodeEvidenceTests
{
    [Fact]
    public void A_node_names_its_main_error() =>
        Assert.Equal("NOSCRIPT", SampleOf(Readings.Calm with { Error = "NOSCRIPT" }).MainError?.Code);

    [Theory]
    [InlineData(10, 1)]
    [InlineData(800, 0)]
    public void Commands_are_not_ruled_out_while_much_work_has_no_key(int keyless, int knownBlockers) => Assert.Equal(
        knownBlockers, SampleOf(Readings.Calm with { Millicores = 900, KeylessMillicores = keyless }).Evidence!.Blockers.Count);

    [Theory]
    [InlineData(200, false, null)]
    [InlineData(900, false, "Clients waited at least 20 times")]
    [InlineData(900, true, "Clients waited at least 20 times")]
    public void A_long_script_is_one_stall_whether_or_not_a_probe_meets_it(int ms, bool isProbed, string? evidence)
    {
        var clients = new ClientHistory();
        var (nodes, node, now) = (new RecordedNodes(clients), HealthWorld.Serving().Nodes[0].Id, TestClock.Start);
        var states = new List<FleetState>();
        for (var poll = 0; poll < 20; poll++)
        {
            now = now.AddSeconds(IRecordedCluster.PollSeconds);
            clients.AddProbe(new(node, now.AddSeconds(-3), now.AddSeconds(-3), 1));
            clients.AddProbe(new(node, now.AddSeconds(-1), now, isProbed ? ms : 1));
            states.Add(nodes.Poll(Readings.Calm with { Node = new() { ScriptMs = ms } }, now));
        }

        var found = StallConditions.Of(states[^1].Nodes[0], states[^1], clients.Waits()[node], clients.Of(node), now);

        Assert.Equal(evidence, found?.Evidence.Split(" in ")[0]);
        Assert.True(found is null || found.Cause.StartsWith("Cause: the command EVAL", StringComparison.Ordinal), found?.Cause);
    }

    private static ClientSample SampleOf(Readings readings)
    {
        var clients = new ClientHistory();
        var nodes = new RecordedNodes(clients);
        var states = Enumerable.Range(0, 4).Select(i => nodes.Poll(readings, TestClock.Start.AddSeconds(i * IRecordedCluster.PollSeconds)));
        return clients.Of(states.ToList()[^1].Nodes[0].Id)[^1];
    }
}
