using System.Globalization;
using System.Net.Sockets;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd;

/// <summary>Transactions, scripts and plain writes that contend for one counter, between real processes.</summary>
[Trait("Tier", "Slow")]
public sealed class TransactionTests
{
    private const string Increment = "local n = (redis.call('GET', KEYS[1]) or 0) + 1 redis.call('SET', KEYS[1], n) return n";

    private readonly List<long> results = [];
    private readonly int[] counts = new int[3];
    private int unknown;

    [Fact]
    public async Task No_increment_is_lost_or_repeated_through_a_migration_a_rollback_and_a_killed_leader()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.WaitUntilSettledAsync();
        await cluster.Admin.LimitAsync(TestCluster.Patient);
        var move = await SegmentMove.PickAsync(cluster, otherLeader: true);
        var key = move.Keys(1, "counter").Single();
        using var stop = new CancellationTokenSource();
        var clients = Enumerable.Range(0, 6).Select(i => Task.Run(() => CountAsync(cluster, key, kind: i % 3, stop.Token))).ToList();
        await MoreAsync(clients);

        var id = await move.StartAsync();
        await cluster.WaitForMigrationAsync(id, "is retained", m => m is { Phase: MigrationPhase.Retaining, RetainUntilUnixMs: > 0 });
        await MoreAsync(clients);
        Assert.True((await cluster.Admin.ChangeAsync(id, "rollback")).Accepted);
        await cluster.WaitForMigrationAsync(id, "ends", m => m.Phase.IsEnded());
        await MoreAsync(clients);
        await (await cluster.LeaderOfAsync(move.From)).KillAsync();
        await MoreAsync(clients);
        await stop.CancelAsync();
        await Task.WhenAll(clients);

        using var reader = new ShardedClient([.. cluster.Nodes.Select(n => n.ClientPort)]);
        Assert.Equal(results.Count, results.Distinct().Count());
        Assert.InRange(Number(await reader.RepeatAsync("GET", key)), results.Count, results.Count + unknown);
    }

    private static long Number(RespReply reply) => long.Parse(reply.Text ?? "0", CultureInfo.InvariantCulture);

    /// <summary>Returns the new value, an error, or nil if the watch failed.</summary>
    private static async Task<RespReply> IncrementWatchedAsync(RespConnection connection, string key)
    {
        var watched = await connection.ExecuteAsync("WATCH", key);
        var read = watched.IsError ? watched : await connection.ExecuteAsync("GET", key);
        if (read.IsError)
        {
            await connection.ExecuteAsync("UNWATCH");
            return read;
        }

        var next = (Number(read) + 1).ToString(CultureInfo.InvariantCulture);
        await connection.SendAsync($"MULTI\r\nSET {key} {next}\r\nGET {key}\r\nEXEC\r\n");
        foreach (var expected in new[] { "+OK", "+QUEUED", "+QUEUED" })
        {
            Assert.Equal(expected, (await connection.ReceiveAsync()).ToString());
        }

        var reply = await connection.ReceiveAsync();
        return reply.Items is [_, var value] ? value : reply;
    }

    /// <summary>Waits until scripts and plain writes have both made progress. A watch may lose every race against them.</summary>
    private Task MoreAsync(List<Task> clients)
    {
        var before = counts.ToArray();
        return Eventually.TrueAsync("more increments", async () =>
        {
            await Task.WhenAll(clients.Where(client => client.IsCompleted));
            return counts[0] > before[0] + 30 && counts[1] > before[1] + 30;
        });
    }

    /// <param name="kind">0: INCR, 1: a script, 2: WATCH and MULTI.</param>
    private async Task CountAsync(TestCluster cluster, string key, int kind, CancellationToken stop)
    {
        for (var node = 0; !stop.IsCancellationRequested; node++)
        {
            try
            {
                using var connection = await RespConnection.OpenAsync(cluster.Nodes[node % cluster.Nodes.Count].ClientPort);
                while (!stop.IsCancellationRequested && Record(kind, await (kind switch
                {
                    0 => connection.ExecuteAsync("INCR", key),
                    1 => connection.ExecuteAsync("EVAL", Increment, "1", key),
                    _ => IncrementWatchedAsync(connection, key),
                })))
                {
                }
            }
            catch (SocketException)
            {
                // The node is down, and nothing was sent.
            }
            catch (Exception e) when (e is IOException or OperationCanceledException)
            {
                Interlocked.Increment(ref unknown);
            }
        }
    }

    /// <summary>Returns false if the client should try another node.</summary>
    private bool Record(int kind, RespReply reply)
    {
        if (reply.IsError)
        {
            Assert.Matches("^(MOVED|TRYAGAIN|CLUSTERDOWN|UNKNOWN) ", reply.Text);
            Interlocked.Add(ref unknown, reply.Text!.StartsWith("UNKNOWN", StringComparison.Ordinal) ? 1 : 0);
            return false;
        }

        lock (results)
        {
            if (reply.Kind != '*' && reply.Text is not null)
            {
                results.Add(Number(reply));
                counts[kind]++;
            }
        }

        return true;
    }
}
