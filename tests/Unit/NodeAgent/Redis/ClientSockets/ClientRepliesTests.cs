using System.Net;
using System.Net.Sockets;
using System.Text;
using ShardConsole.NodeAgent.Redis.Clients;
using ShardConsole.NodeAgent.Redis.ClientSockets;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.Shared.Startup;
using ShardConsole.Unit.NodeAgent.Redis.Clients;
using ShardConsole.Unit.NodeAgent.Redis.Routing;

namespace ShardConsole.Unit.NodeAgent.Redis.ClientSockets;

public sealed class ClientRepliesTests
{
    [Fact]
    public async Task A_client_that_reads_late_gets_small_copied_and_lent_replies_in_order()
    {
        Assert.SkipUnless(HostSystem.IsLinux, "epoll is Linux's");
        var clock = TestClient.NewClock();
        var view = new FakeNodeView(nodes: 1, segmentCount: 64);
        view.Add(new FakeReplica(view.Map.Shards[0].Id, 64, clock) { Leader = view.Self }.Own(Enumerable.Range(0, 64)));
        using var node = TestClient.NewServices(view, new ClientProtocolOptions(), clock, new FakeLoad());
        await using var listener = await new ClientSocketTransport().BindAsync(new ClientEndPoint(IPAddress.Loopback, 0), TestContext.Current.CancellationToken);
        using var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await client.ConnectAsync(listener.EndPoint, TestContext.Current.CancellationToken);
        await using var connection = (await listener.AcceptAsync(TestContext.Current.CancellationToken))!;
        var serving = new ClientConnectionHandler(node).OnConnectedAsync(connection);

        var (asked, expected) = (new StringBuilder("SETRANGE lent 99999 x\r\nSETRANGE copied 49999 x\r\n"), new StringBuilder(":100000\r\n:50000\r\n"));
        for (var i = 100; i < 300; i++)
        {
            asked.Append($"GET lent\r\nECHO {i}\r\nGET copied\r\n");
            expected.Append($"$100000\r\n{new string('\0', 99_999)}x\r\n$3\r\n{i}\r\n$50000\r\n{new string('\0', 49_999)}x\r\n");
        }

        // More than the system's buffers take: the rest waits for the client.
        await client.SendAsync(Encoding.ASCII.GetBytes(asked.ToString()));
        var heard = new byte[expected.Length];
        for (var at = 0; at < heard.Length;)
        {
            var count = await client.ReceiveAsync(heard.AsMemory(at), TestContext.Current.CancellationToken);
            Assert.NotEqual(0, count);
            at += count;
        }

        Assert.True(heard.AsSpan().SequenceEqual(Encoding.ASCII.GetBytes(expected.ToString())));

        // It is as quick as before: small replies are sent at once again.
        await client.SendAsync("PING\r\n"u8.ToArray());
        Assert.Equal(7, await client.ReceiveAsync(heard, TestContext.Current.CancellationToken));
        client.Shutdown(SocketShutdown.Both);
        await serving;
        Assert.Equal(0, node.ReplyMemory.HeldBytes);
    }
}
