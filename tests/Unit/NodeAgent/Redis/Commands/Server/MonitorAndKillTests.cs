using ShardConsole.NodeAgent.Redis.Commands.Server.Statistics;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands.Server;

public sealed class MonitorAndKillTests : ToolsNode
{
    [Fact]
    public async Task A_monitor_sees_executed_commands_without_passwords_until_it_resets()
    {
        const string From = "+1000000000.000000 [0 10.9.9.9:5]";
        await using var monitor = Join();
        await using var client = Join();
        await monitor.SendAsync("MONITOR\r\n");
        await monitor.ExpectAsync("+OK\r\n");

        await client.CallAsync("SETEX a 9 \"x\\n\\x01\\\"\\xff\"\r\nGET\r\nCONFIG GET hz\r\nAUTH default secret\r\nGET a");

        await monitor.ExpectAsync(
            $"{From} \"SETEX\" \"a\" \"9\" \"x\\n\\x01\\\"\\xff\"\r\n{From} \"AUTH\" \"(redacted)\" \"(redacted)\"\r\n"
            + $"{From} \"GET\" \"a\"\r\n{From} \"PING\" \"--mark--\"\r\n");
        await monitor.SendAsync("RESET\r\n");
        await monitor.ExpectAsync("+RESET\r\n");
        Assert.False(Services.Observer.Monitors.IsActive);
    }

    [Fact]
    public async Task A_monitor_that_falls_behind_is_disconnected()
    {
        var aborted = new TaskCompletionSource();
        var session = Services.Clients.TryAdd("a:1", "b:2", default, 10, () => aborted.TrySetResult())!;
        Services.Observer.Monitors.TryAdd(session);

        session.Monitor!.Add(new byte[MonitorQueue.MaxBytes]);
        session.Monitor.Add([1]);

        await aborted.Task.WaitAsync(Patience.Limit, TestContext.Current.CancellationToken);
        Services.Clients.Remove(session);
        Assert.False(Services.Observer.Monitors.IsActive);
    }

    [Fact]
    public async Task The_number_of_monitors_is_limited()
    {
        await using var client = Join();
        for (var i = 0; i < MonitorFeed.MaxMonitors; i++)
        {
            Assert.True(Services.Observer.Monitors.TryAdd(new ClientSession(100 + i, "a:1", "b:2", default)));
        }

        Assert.StartsWith("-ERR this node already has 16 MONITOR clients", await client.CallAsync("MONITOR"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("b:2", "+OK", "b:2")]
    [InlineData("ID 2", ":1", "a:1")]
    [InlineData("TYPE normal", ":1", "a:1")]
    [InlineData("TYPE pubsub", ":1", "b:2")]
    [InlineData("USER default", ":2", "a:1 b:2")]
    [InlineData("LADDR node:1 ADDR b:2", ":1", "b:2")]
    [InlineData("ID 2 ADDR b:2", ":0", "")]
    [InlineData("ID 1", ":0", "")]
    public async Task Kill_closes_the_other_clients_that_match_all_filters(string filters, string reply, string victims)
    {
        await using var client = Join();
        var aborted = new List<string>();
        Services.Clients.TryAdd("a:1", "node:1", default, 10, () => aborted.Add("a:1"));
        Services.Clients.TryAdd("b:2", "node:1", default, 10, () => aborted.Add("b:2"))!.Subscriptions = (1, 0, 0);

        Assert.Equal(reply, Words(await client.CallAsync($"CLIENT KILL {filters}")));
        Assert.Equal((victims, 3 - aborted.Count), (string.Join(' ', aborted), Services.Clients.Count));
    }

    [Fact]
    public async Task A_client_that_kills_itself_gets_the_reply_first()
    {
        await using var client = Join();

        await client.SendAsync("CLIENT KILL ID 1 SKIPME no\r\nPING\r\n");

        Assert.Equal(":1\r\n", await client.ReadToEndAsync());
    }

    [Fact]
    public async Task A_blocked_client_is_listed_counted_and_unblocked()
    {
        await using var client = Join();
        var asErrors = new List<bool>();
        Services.Clients.TryAdd("a:1", "node:1", default, 10)!.Unblock = asError =>
        {
            asErrors.Add(asError);
            return true;
        };

        Assert.Contains(" flags=b ", await client.CallAsync("CLIENT LIST ID 2"), StringComparison.Ordinal);
        Assert.Contains("blocked_clients:1\r\n", await client.CallAsync("INFO clients"), StringComparison.Ordinal);
        Assert.Equal(":1 :1 :0", Words(await client.CallAsync("CLIENT UNBLOCK 2\r\nCLIENT UNBLOCK 2 ERROR\r\nCLIENT UNBLOCK 1")));
        Assert.Equal([false, true], asErrors);
    }
}
