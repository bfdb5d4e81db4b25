using System.Globalization;
using System.Text;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.EndToEnd;

public sealed class EvictionTests
{
    private const int Limit = 2_000_000;
    private const int Writers = 25;
    private const int ColdKeys = 2000;

    private static readonly string Value = new('v', 4000);

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task One_full_node_makes_all_leaders_evict_their_cold_keys_and_the_replicas_stay_equal()
    {
        await using var cluster = await TestCluster.StartAsync(3, null, 1, "--segments", "64", "--max-memory-policy", "allkeys-lfu");
        await cluster.WaitUntilSettledAsync();
        using var full = await RespConnection.OpenAsync(cluster.Nodes[0].ClientPort);
        using var client = NewClient(cluster);
        await client.RepeatAsync("XADD", "level 7 is reached", "*", "f", "v");
        await full.ExecuteAsync("CONFIG", "SET", "maxmemory", $"{Limit}");
        var hot = Enumerable.Range(0, 30).Select(i => $"hot:{i}").ToList();
        var terms = await TermsAsync(cluster);
        foreach (var key in hot)
        {
            // The counter is logarithmic and loses 1 at each full minute. So many uses put it about 20 above a new key's.
            await client.RepeatAsync("SET", key, "hot");
            await client.RepeatAsync(["TOUCH", .. Enumerable.Repeat(key, 2000)]);
        }

        // Four times the limit.
        var refusals = await Task.WhenAll(Enumerable.Range(0, Writers).Select(writer => WriteColdKeysAsync(cluster, writer)));
        await Eventually.TrueAsync("the node is below its limit", async () => await InfoAsync(full, "used_memory") <= Limit);

        Assert.Equal(0, refusals.Sum());
        var (survivors, map) = (new List<string>(), await cluster.MapAsync());
        foreach (var key in hot.Concat(Enumerable.Range(0, ColdKeys).Where(i => i % 4 == 0).Select(i => $"cold:{i}")))
        {
            survivors.AddRange((await client.RepeatAsync("EXISTS", key)).Text == "1" ? [key] : []);
        }

        // A new leader has no hints, so only shards without an election keep their hot keys. At random, five of six would go.
        ShardId ShardOf(string key) => map.OwnerOf(map.SegmentOf(Slot.Of(Encoding.ASCII.GetBytes(key))));
        var steady = terms.Intersect(await TermsAsync(cluster)).Select(shard => shard.Key).ToHashSet();
        var expected = hot.FindAll(key => steady.Contains(ShardOf(key)));
        Assert.InRange(expected.Intersect(survivors).Count(), expected.Count / 2, expected.Count);
        var byShard = survivors.Except(hot).CountBy(ShardOf).ToList();
        Assert.Equal(3, byShard.Count);
        Assert.InRange(byShard.Sum(shard => shard.Value) * 4 * Value.Length, Limit / 3, Limit * 1.2);
        var evicted = await Task.WhenAll(cluster.Nodes.Select(node => cluster.Admin.MetricAsync(node, "shardconsole_evicted_keys_total")));
        Assert.InRange(evicted.Sum(), ColdKeys / 2, ColdKeys);
        Assert.InRange(await InfoAsync(full, "evicted_keys"), evicted[0], ColdKeys);
        Assert.All(
            await Task.WhenAll(map.Shards.Select(shard => CompareReplicasAsync(cluster, shard.Id))),
            report => Assert.Equal((CheckOutcome.Equal, 0), (report.Outcome, report.Differences)));
    }

    [Fact]
    [Trait("Tier", "Soak")]
    public async Task A_volatile_policy_evicts_only_keys_that_expire_and_then_refuses_writes()
    {
        await using var cluster = await TestCluster.StartAsync(
            1, null, 1, "--max-memory-bytes", $"{Limit}", "--max-memory-policy", "volatile-ttl");
        using var client = NewClient(cluster);
        for (var i = 0; i < 30; i++)
        {
            await client.RepeatAsync("SET", $"expiring:{i}", new string('v', 100_000), "EX", "100000");
        }

        using var node = await RespConnection.OpenAsync(cluster.Nodes[0].ClientPort);
        var (stored, reply) = (0, "");
        while ((reply = $"{await node.ExecuteAsync("SET", $"kept:{stored}", new string('v', 100_000))}") == "+OK")
        {
            Assert.InRange(++stored, 1, 21);
        }

        Assert.StartsWith("-OOM", reply, StringComparison.Ordinal);
        Assert.Equal((30, $":{stored}"), (await InfoAsync(node, "evicted_keys"), $"{await node.ExecuteAsync("DBSIZE")}"));
        await node.ExecuteAsync("CONFIG", "SET", "maxmemory-policy", "allkeys-random");
        Assert.Equal("+OK", $"{await node.ExecuteAsync("SET", "more", "v")}");
    }

    private static ShardedClient NewClient(TestCluster cluster) => new([.. cluster.Nodes.Select(node => node.ClientPort)]);

    private static async Task<Dictionary<ShardId, ulong>> TermsAsync(TestCluster cluster) =>
        (await Task.WhenAll(cluster.Nodes.Select(node => cluster.Admin.StateAsync(node)))).SelectMany(state => state.Status.Replicas)
        .GroupBy(replica => replica.Shard).ToDictionary(shard => shard.Key, shard => shard.Max(replica => replica.Term));

    /// <summary>Returns how many writes got OOM.</summary>
    private static async Task<int> WriteColdKeysAsync(TestCluster cluster, int writer)
    {
        using var client = NewClient(cluster);
        var refusals = 0;
        for (var i = writer; i < ColdKeys; i += Writers)
        {
            var (_, reply) = await client.TryAsync("SET", $"cold:{i}", Value);
            refusals += reply?.Text?.StartsWith("OOM", StringComparison.Ordinal) == true ? 1 : 0;
        }

        return refusals;
    }

    private static async Task<long> InfoAsync(RespConnection node, string field)
    {
        var lines = (await node.ExecuteAsync("INFO")).Text!.Split("\r\n").Select(line => line.Split(':'));
        return long.Parse(lines.Single(line => line[0] == field)[1], CultureInfo.InvariantCulture);
    }

    private static Task<CheckReport> CompareReplicasAsync(TestCluster cluster, ShardId shard) =>
        Eventually.ValueAsync($"the replicas of {shard} are compared", async () =>
        {
            var leader = await cluster.LeaderOfAsync(shard);
            var status = (await cluster.Admin.IntegrityAsync(leader)).Shards.Single(s => s.Shard == shard);
            if (status.Last is { By: "test", Outcome: not (CheckOutcome.Incomplete or CheckOutcome.HandedOver) } report)
            {
                return report;
            }

            if (status.Step == "")
            {
                await cluster.Admin.CheckAsync(leader, shard);
            }

            return null;
        });
}
