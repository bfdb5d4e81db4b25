using ShardConsole.Unit.NodeAgent.Redis.Clients;
using ShardConsole.Unit.NodeAgent.Redis.Routing;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands;

public sealed class ExpiryTests
{
    /// <summary>The clock of the tests stands at 1,000,000,000,000 ms.</summary>
    [Theory]
    [InlineData("EXPIRE k 0")]
    [InlineData("PEXPIRE k 0")]
    [InlineData("EXPIREAT k 1000000000")]
    [InlineData("PEXPIREAT k 1000000000000")]
    [InlineData("SET k v PXAT 1000000000000")]
    [InlineData("GETEX k EXAT 1000000000")]
    public async Task A_key_that_expires_at_once_is_gone_for_the_next_write(string command)
    {
        var view = new FakeNodeView(nodes: 1, segmentCount: 64);
        view.Add(new FakeReplica(view.Map.Shards[0].Id, 64, TestClient.NewClock()) { Leader = view.Self, BehindMs = 1 }.Own(Enumerable.Range(0, 64)));
        await using var client = new TestClient(view);
        await client.CallAsync("SET k v");
        await client.CallAsync(command);

        Assert.Equal(":1\r\n", await client.CallAsync("SETNX k w"));
    }
}
