using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Load.Clients;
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

    private static ClientSample SampleOf(Readings readings)
    {
        var clients = new ClientHistory();
        var nodes = new RecordedNodes(clients);
        var states = Enumerable.Range(0, 4).Select(i => nodes.Poll(readings, TestClock.Start.AddSeconds(i * IRecordedCluster.PollSeconds)));
        return clients.Of(states.ToList()[^1].Nodes[0].Id)[^1];
    }
}
