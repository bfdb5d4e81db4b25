using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.Unit.NodeAgent.Redis.Clients;
using ShardConsole.Unit.NodeAgent.Redis.Routing;

namespace ShardConsole.Unit.NodeAgent.Redis.PubSub;

/// <summary>Clients of node 1 of two. It leads one shard, which owns all segments. Channel "a" is in slot 15495, "b" in 3300.</summary>
public abstract class PubSubScene : IAsyncDisposable
{
    private protected const int SegmentOfA = 60;

    private readonly List<TestClient> clients = [];

    private protected PubSubScene()
    {
        var shard = View.Map.Shards.First(s => s.PreferredLeader == View.Self).Id;
        View.Map = View.Map with { Owners = [.. View.Map.Owners.Select(_ => shard)] };
        Replica = new FakeReplica(shard, 64, Clock) { Leader = View.Self }.Own(Enumerable.Range(0, 64));
        View.Add(Replica);
        Services = TestClient.NewServices(View, new ClientProtocolOptions(), Clock, Load);
    }

    private protected FakeNodeView View { get; } = new(nodes: 2, segmentCount: 64);

    private protected TimerClock Clock { get; } = TestClient.NewClock();

    private protected FakeLoad Load { get; } = new();

    private protected FakeReplica Replica { get; }

    private protected ClientServices Services { get; }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in clients)
        {
            await client.DisposeAsync();
        }

        Services.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>A RESP2 array of bulk strings, integers and nils.</summary>
    private protected static string Items(params object?[] items) => $"*{items.Length}\r\n" + string.Concat(items.Select(item => item switch
    {
        null => "$-1\r\n",
        string text => $"${text.Length}\r\n{text}\r\n",
        _ => $":{item}\r\n",
    }));

    /// <summary>The same as a RESP3 push.</summary>
    private protected static string Pushed(params object?[] items) => ">" + Items(items)[1..];

    private protected static async Task CheckAsync(TestClient client, string command, params string[] replies)
    {
        await client.SendAsync(command.StartsWith('*') ? command : command + "\r\n");
        await client.ExpectAsync(string.Concat(replies));
    }

    /// <param name="window">Bytes that the client's socket takes while the client does not read.</param>
    private protected TestClient Connect(long window = 1 << 24)
    {
        clients.Add(new TestClient(Services, window));
        return clients[^1];
    }

    private protected async Task<TestClient> SubscribeAsync(string command, string name, long window = 1 << 24)
    {
        var client = Connect(window);
        await CheckAsync(client, $"{command} {name}", Items(command, name, 1));
        return client;
    }

    /// <summary>Completes when a command begins to wait for a change.</summary>
    private protected Task NextHold()
    {
        var held = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Clock.OnTimer = () => held.TrySetResult();
        return held.Task;
    }
}
