using System.Text.RegularExpressions;
using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Tools;

/// <summary>Compares three nodes with a Redis 7.0 cluster. It is one test, because starting both clusters is most of its cost.</summary>
[Trait("Tier", "Slow")]
public sealed partial class LikeRedisTests
{
    private static readonly string[] NewerThanRedis70 = ["client|no-touch", "client|setinfo", "cluster|myshardid", "cluster|slot-stats"];

    [Fact]
    public async Task Commands_HyperLogLogs_and_the_topology_look_like_those_of_a_Redis_cluster()
    {
        await using var redis = await EngineCluster.StartAsync(Engine.Redis7);
        Assert.SkipUnless((await redis.A.InfoAsync())["redis_version"].StartsWith("7.0.", StringComparison.Ordinal), "Needs Redis 7.0.");
        await using var cluster = await TestCluster.StartAsync(3, null, 1);
        var (ours, theirs) = (cluster.Nodes[0].ClientPort, redis.A.Port);
        Assert.NotEqual(1, (await cluster.Admin.ClusterAsync(cluster.Nodes[0])).CommandLevel);

        await CompareCommandsAsync(ours, theirs, protocol: 2);
        await CompareCommandsAsync(ours, theirs, protocol: 3);
        await CompareHyperLogLogsAsync(cluster, redis.A);
        await CompareTopologiesAsync(ours, theirs);

        // A dead node's shards get new leaders, so its counterpart is a dead master without slots.
        await cluster.Nodes[2].KillAsync();
        var dead = await redis.AddAsync();
        await redis.SettleAsync();
        await dead.KillAsync();
        await redis.RunOnAllAsync("CONFIG SET cluster-node-timeout 300");
        await Eventually.TrueAsync("Redis declares the master failed", async () =>
            (await redis.A.RunAsync("CLUSTER NODES")).Text!.Split('\n').Any(line =>
                line.StartsWith(dead.Id, StringComparison.Ordinal) && line.Contains("master,fail ", StringComparison.Ordinal)));
        await redis.RunOnAllAsync("CONFIG SET cluster-node-timeout 3000");
        await CompareTopologiesAsync(ours, theirs);
    }

    private static async Task CompareCommandsAsync(int ours, int theirs, int protocol)
    {
        static IEnumerable<TypedReply> Rows(TypedReply all) => all.Items.SelectMany(row => row.Items[9].Items.Prepend(row));

        // Without the subcommands, which are rows of their own, and the prose of key specifications.
        static string Show(TypedReply row) => string.Join(' ', row.Items[..8].AsEnumerable()) + $" {row.Items[8].Kind}{row.Items[9].Kind}"
            + string.Concat(row.Items[8].Items.Select(keys => keys with { Items = keys.Items[^6..] }));

        var expected = Rows(await TypedReply.CallAsync(theirs, protocol, "COMMAND")).ToDictionary(row => row.Items[0].Text, Show);
        var differences = Rows(await TypedReply.CallAsync(ours, protocol, "COMMAND"))
            .Where(row => !NewerThanRedis70.Contains(row.Items[0].Text) && expected.GetValueOrDefault(row.Items[0].Text) != Show(row))
            .Select(row => $"ours:  {Show(row)}\nRedis: {expected.GetValueOrDefault(row.Items[0].Text)}").ToList();
        Assert.True(differences.Count == 0, string.Join('\n', differences));

        var (ourDocs, theirDocs) = (
            await TypedReply.CallAsync(ours, protocol, "COMMAND DOCS"), await TypedReply.CallAsync(theirs, protocol, "COMMAND DOCS"));
        Assert.Equal(theirDocs.Kind, ourDocs.Kind);
        Assert.All(ourDocs.Items.Chunk(2), pair =>
        {
            var docs = theirDocs.Field(pair[0].Text)!;
            Assert.Equal($"{docs.Kind} {docs.Field("group")}", $"{pair[1].Kind} {pair[1].Field("group")}");
        });
    }

    private static async Task CompareHyperLogLogsAsync(TestCluster cluster, EngineServer redis)
    {
        using var client = new ShardedClient([.. cluster.Nodes.Select(node => node.ClientPort)]);
        async Task<RespReply> BothAsync(params string[] command)
        {
            var reply = await redis.TryAsync(command);
            Assert.Equal(reply.ToString(), (await client.RepeatAsync(command)).ToString());
            return reply;
        }

        var (random, union, imported) = (new Random(1), EngineCluster.Key(0, 0), EngineCluster.Key(0, 1));
        foreach (var size in (int[])[0, 1, 50, 1200, 3000, 60_000])
        {
            var key = EngineCluster.Key(0, size + 2);
            var elements = Enumerable.Range(0, size).Select(_ => random.GetHexString(random.Next(24))).ToArray();
            await redis.TryAsync(["PFADD", key, .. elements[..(size / 2)]]);
            await client.RepeatAsync(["PFADD", key, .. elements[..(size / 2)]]);
            await redis.TryAsync(["PFADD", key, .. elements]);
            await client.RepeatAsync(["PFADD", key, .. elements]);
            await BothAsync(["PFADD", key, .. elements.Take(10)]);
            await BothAsync("PFDEBUG", "ENCODING", key);
            var count = await BothAsync("PFCOUNT", key);

            await redis.TryAsync("SET", imported, (await client.RepeatAsync("GET", key)).Text!);
            await client.RepeatAsync("SET", imported, (await redis.TryAsync("GET", key)).Text!);
            Assert.Equal(count.Text, (await BothAsync("PFCOUNT", imported, key)).Text);
            await BothAsync("PFMERGE", union, imported);
            await BothAsync("PFCOUNT", union);
        }

        await BothAsync("PFDEBUG", "GETREG", union);
    }

    /// <summary>Waits for equal shapes, since either cluster may be electing or may briefly suspect a node.</summary>
    private static async Task CompareTopologiesAsync(int ours, int theirs)
    {
        var difference = "";
        await Eventually.TrueAsync("both clusters describe themselves alike", async () =>
        {
            var (our, their) = (await TopologyAsync(ours), await TopologyAsync(theirs));
            difference = $"Only ours:\n{string.Join('\n', our.Except(their))}\nOnly Redis:\n{string.Join('\n', their.Except(our))}";
            return our.SetEquals(their);
        }, () => difference);
    }

    private static async Task<HashSet<string>> TopologyAsync(int port)
    {
        var (shapes, id) = (new HashSet<string>(), (await TypedReply.CallAsync(port, 2, "CLUSTER MYID")).Text);
        string[] subcommands = ["SLOTS", "SHARDS", "NODES", "INFO", "LINKS", "MYID", $"REPLICAS {id}", $"SLAVES {id}", "REPLICAS x"];
        foreach (var (subcommand, protocol) in subcommands.SelectMany(subcommand => new[] { (subcommand, 2), (subcommand, 3) }))
        {
            var reply = await TypedReply.CallAsync(port, protocol, $"CLUSTER {subcommand}");
            shapes.UnionWith(Shapes(reply).Select(shape => $"RESP{protocol} {subcommand.Split(' ')[0]} {shape}"));
        }

        return shapes;
    }

    /// <summary>Each line of a text, or each innermost part with the types around it and the part before it.</summary>
    private static IEnumerable<string> Shapes(TypedReply reply) => reply.Items.Length > 0
        ? reply.Items.SelectMany((item, i) => Shapes(item).Select(shape =>
            $"{reply.Kind} after({(i == 0 || reply.Items[i - 1].Items.Length > 0 ? "" : General(reply.Items[i - 1].Text))}) {shape}"))
        : (reply.Kind == '=' ? reply.Text[4..] : reply.Text).Split('\n').Where(line => !CountOfOneMessageType().IsMatch(line))
            .Select(line => reply.Kind + General(line));

    /// <summary>Replaces ids, numbers and lists of slots. A node lists only its outgoing links, whose events vary.</summary>
    private static string General(string text) =>
        text is "from" ? "to" : text is "rw" ? "r" : Ranges().Replace(Number().Replace(text, "N"), " RANGES");

    [GeneratedRegex(@"[0-9a-f]{40}|\d+")]
    private static partial Regex Number();

    [GeneratedRegex("( N-N)+")]
    private static partial Regex Ranges();

    [GeneratedRegex("^cluster_stats_messages_.+_(sent|received):")]
    private static partial Regex CountOfOneMessageType();
}
