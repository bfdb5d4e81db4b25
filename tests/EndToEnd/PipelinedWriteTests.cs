using System.Globalization;
using System.Net.Sockets;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd;

/// <summary>Batches of writes under faults. Each write appends a unique element, so a list shows whether and when it ran.</summary>
[Trait("Tier", "Slow")]
public sealed class PipelinedWriteTests
{
    [Fact]
    public async Task Pipelined_writes_run_once_and_in_order_through_a_move_a_kill_and_a_leader_transfer()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.WaitUntilSettledAsync();
        await cluster.Admin.LimitAsync(TestCluster.Patient);
        var move = await SegmentMove.PickAsync(cluster, otherLeader: true);
        string[] keys = [.. move.Keys(4, "p"), .. move.KeysElsewhere(6)];
        using var stop = new CancellationTokenSource();
        var restarted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var writers = cluster.Nodes.SelectMany(node => new[] { node, node }).Select((node, id) => new Writer(id, node, keys)).ToList();
        var writing = Task.WhenAll(writers.Select(writer => Task.Run(() => writer.RunAsync(restarted.Task, stop.Token))));
        Task ProgressAsync()
        {
            var until = writers.Sum(writer => writer.Acknowledged) + 2000;
            return Eventually.TrueAsync(
                "more writes", () => Task.FromResult(writing.IsFaulted || writers.Sum(writer => writer.Acknowledged) >= until));
        }

        try
        {
            await ProgressAsync();
            await cluster.WaitForMigrationAsync(await move.StartAsync(), "the move is committed", m => m.Phase.IsCommitted());
            await ProgressAsync();
            var leader = await cluster.LeaderOfAsync(move.To);
            await leader.KillAsync();
            await cluster.LeaderOfAsync(move.To);
            await ProgressAsync();
            leader.Start();
            await cluster.WaitUntilServingAsync();
            restarted.SetResult();
            await cluster.WaitUntilSettledAsync();
            await ProgressAsync();
        }
        finally
        {
            await stop.CancelAsync();
            restarted.TrySetResult();
        }

        await writing;
        using var client = new ShardedClient([.. cluster.Nodes.Select(node => node.ClientPort)]);
        foreach (var key in keys)
        {
            var list = (await client.RepeatAsync("LRANGE", key, "0", "-1")).Items;
            var positions = list.Index().ToDictionary(element => element.Item.Text!, element => element.Index + 1);
            writers.ForEach(writer => writer.Verify(key, positions));
        }
    }

    /// <summary>Sends every pipeline to one node, whether or not it leads.</summary>
    private sealed class Writer(int id, NodeProcess node, string[] keys)
    {
        private const string Script = "return redis.call('RPUSH', KEYS[1], ARGV[1])";

        // A null reply is unknown.
        private readonly List<(string Key, string Element, RespReply? Reply)> writes = [];
        private int acknowledged;

        public int Acknowledged => Volatile.Read(ref acknowledged);

        public async Task RunAsync(Task restarted, CancellationToken stop)
        {
            while (!stop.IsCancellationRequested)
            {
                try
                {
                    using var connection = await RespConnection.OpenAsync(node.ClientPort);
                    while (!stop.IsCancellationRequested)
                    {
                        await SendPipelineAsync(connection);
                    }
                }
                catch (Exception e) when (e is IOException or SocketException)
                {
                    await restarted;
                }
            }
        }

        public void Verify(string key, Dictionary<string, int> positions)
        {
            var previous = 0;
            foreach (var (_, element, reply) in writes.Where(write => write.Key == key && write.Reply is not null))
            {
                if (!reply!.IsError)
                {
                    var position = int.Parse(reply.Text!, CultureInfo.InvariantCulture);
                    Assert.Equal(position, positions.GetValueOrDefault(element));
                    Assert.True(position > previous, $"{element} overtook an earlier write to {key}");
                    previous = position;
                }
                else if (!reply.Text!.StartsWith("UNKNOWN", StringComparison.Ordinal))
                {
                    Assert.Matches("^(MOVED|TRYAGAIN|CLUSTERDOWN|LOADING) ", reply.Text);
                    Assert.False(positions.ContainsKey(element), $"{element} was executed after {reply}");
                }
            }
        }

        private async Task SendPipelineAsync(RespConnection connection)
        {
            var (first, commands) = (writes.Count, new List<string>());
            foreach (var key in keys.SelectMany(key => Enumerable.Repeat(key, 4)))
            {
                var element = $"{id}:{writes.Count}";

                // A script's hold splits the batches of other connections.
                commands.Add(RespConnection.Encode(writes.Count % 97 == 0 ? ["EVAL", Script, "1", key, element] : ["RPUSH", key, element]));
                writes.Add((key, element, null));
            }

            await connection.SendAsync(string.Concat(commands));
            for (var i = first; i < writes.Count; i++)
            {
                var reply = await connection.ReceiveAsync();
                writes[i] = writes[i] with { Reply = reply };
                Interlocked.Add(ref acknowledged, reply.IsError ? 0 : 1);
            }
        }
    }
}
