using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>Sends commands to the owners of some slots until it is disposed, and follows redirects.</summary>
internal sealed class SlotTraffic : IAsyncDisposable
{
    /// <summary>Costs the server a fraction of a millisecond, and the test next to nothing.</summary>
    private readonly string busy;

    private volatile bool isStopped;
    private readonly Task running;
    private readonly bool awaitsReplies;

    /// <param name="weights">Commands per round for each slot.</param>
    /// <param name="valueBytes">0 for scripts that use CPU; otherwise SET with values of this size.</param>
    /// <param name="loops">The length of a script.</param>
    public SlotTraffic(EngineCluster cluster, IReadOnlyDictionary<int, int> weights, int valueBytes = 0, int loops = 30_000)
    {
        busy = $"#!lua\nfor i = 1, {loops} do end return redis.call('INCR', KEYS[1])";
        (awaitsReplies, running) = (valueBytes == 0, Task.Run(() => RunAsync(cluster, weights, valueBytes)));
    }

    /// <summary>Per slot; read it after <see cref="DisposeAsync"/>.</summary>
    public Dictionary<int, long> Acknowledged { get; } = [];

    public static string Counter(int slot) => EngineCluster.Key(slot, -1);

    public async ValueTask DisposeAsync()
    {
        isStopped = true;

        // During a move, Valkey with I/O threads can leave a pipeline of writes unanswered. Nothing counts their replies.
        await (awaitsReplies ? running : Task.CompletedTask);
    }

    private async Task RunAsync(EngineCluster cluster, IReadOnlyDictionary<int, int> weights, int valueBytes)
    {
        var (ports, connections) = (weights.ToDictionary(w => w.Key, _ => cluster.A.Port), new Dictionary<int, RespConnection>());
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(valueBytes > 0 ? 2 : 100));
        while (!isStopped && await timer.WaitForNextTickAsync())
        {
            foreach (var (slot, count) in weights)
            {
                var connection = connections.GetValueOrDefault(ports[slot])
                    ?? (connections[ports[slot]] = await cluster.Servers.First(s => s.Port == ports[slot]).ConnectAsync());
                var command = valueBytes > 0
                    ? RespConnection.Encode("SET", EngineCluster.Key(slot), new string('v', valueBytes))
                    : RespConnection.Encode("EVAL", busy, "1", Counter(slot));
                await connection.SendAsync(string.Concat(Enumerable.Repeat(command, count)));
                for (var i = 0; i < count; i++)
                {
                    var reply = await connection.ReceiveAsync();
                    Acknowledged[slot] = Acknowledged.GetValueOrDefault(slot) + (reply.IsError ? 0 : 1);
                    ports[slot] = reply.Text!.StartsWith("MOVED", StringComparison.Ordinal)
                        ? int.Parse(reply.Text.Split(':')[^1], null) : ports[slot];
                }
            }
        }

        connections.Values.ToList().ForEach(connection => connection.Dispose());
    }
}
