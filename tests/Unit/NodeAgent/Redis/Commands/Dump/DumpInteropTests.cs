using System.Text;
using ShardConsole.NodeAgent.Redis.Commands.Dump;
using ShardConsole.Unit.NodeAgent.Redis.Clients;
using ShardConsole.Unit.NodeAgent.Redis.Differential;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands.Dump;

/// <summary>Payloads go from redis-server 7.0 through a node and back, where Redis validates them in depth.</summary>
[Trait("Tier", "Slow")]
public sealed class DumpInteropTests : OneNodeScript
{
    private static readonly string[] Integers =
    [
        "0", "127", "128", "-1", "4095", "-4096", "32767", "-32768", "8388607", "-8388608", "2147483647", "-2147483648",
        "9223372036854775807", "-9223372036854775808",
    ];

    [Fact]
    public async Task Every_encoding_returns_to_Redis_unchanged()
    {
        using var redis = await ReferenceServer.StartAsync();
        await using var node = Connect();
        var servers = new ServerPair(node, redis);
        var payloads = Samples(servers, large: 600);

        foreach (var payload in payloads)
        {
            Assert.Equal("OK", (await servers.SameAsync("RESTORE", "a", 0, payload, "REPLACE")).Text);
            Assert.Equal("OK", servers.Redis("RESTORE", "back", 0, (await servers.NodeAsync("DUMP", "a")).Text, "REPLACE").Text);
            Assert.Equal(Content(servers, "a"), Content(servers, "back"));
        }

        Assert.Equal([0, 2, 3, 4, 5, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19], payloads.Select(p => (int)p[0]).Distinct().Order());
    }

    [Fact]
    public async Task A_large_collection_that_was_restored_can_be_searched_and_changed()
    {
        using var redis = await ReferenceServer.StartAsync();
        await using var node = Connect();
        var (servers, draw) = (new ServerPair(node, redis), new Draw(1));
        var members = Enumerable.Range(0, 5000).Select(_ => draw.Name()).Append(new string('y', 70_000)).ToList();
        servers.Redis("SADD", "set", members);
        servers.Redis("RPUSH", "list", members);
        servers.Redis("ZADD", "zset", members.Select(member => new object[] { draw.Random.Next(9), member }));
        foreach (var key in new[] { "set", "list", "zset" })
        {
            await servers.NodeAsync("RESTORE", key, 0, servers.Redis("DUMP", key).Text);
        }

        foreach (var some in members.Chunk(500))
        {
            await servers.SameAsync("ZRANK", "zset", some[0]);
            await servers.SameAsync("ZREM", "zset", some);
            await servers.SameAsync("SREM", "set", some);
            await servers.SameAsync("LINDEX", "list", 333);
            await servers.SameAsync("LPOP", "list", some.Length);
        }

        Assert.All(Enumerable.Range(0, 64), segment => Assert.Equal(0, Replica.Segment(new((ushort)segment)).Table!.RowCount));
    }

    [Fact]
    public async Task A_mutated_payload_is_refused_or_becomes_a_sound_value()
    {
        using var redis = await ReferenceServer.StartAsync();
        await using var node = Connect();
        var (servers, draw) = (new ServerPair(node, redis), new Draw(1));
        var payloads = Samples(servers, large: 6).Where(payload => payload.Length < 2000).ToArray();
        var accepted = 0;

        for (var i = 0; i < 4000; i++)
        {
            var reply = await servers.NodeAsync("RESTORE", "a", 0, Mutate(draw.OneOf(payloads), draw), "REPLACE");
            if (reply.IsError)
            {
                Assert.Matches("^ERR (Bad data format|stream consumer groups)", reply.Text);
                continue;
            }

            accepted++;
            Assert.Equal("OK", servers.Redis("RESTORE", "back", 0, (await servers.NodeAsync("DUMP", "a")).Text, "REPLACE").Text);
        }

        Assert.InRange(accepted, 200, 2000);
    }

    [Fact]
    public async Task A_stream_with_a_consumer_group_is_refused()
    {
        using var redis = await ReferenceServer.StartAsync();
        await using var node = Connect();
        var servers = new ServerPair(node, redis);
        servers.Redis("XADD", "a", "*", "f", "v");
        servers.Redis("XGROUP", "CREATE", "a", "group", 0);

        var reply = await servers.NodeAsync("RESTORE", "a", 0, servers.Redis("DUMP", "a").Text);

        Assert.Contains("XGROUP DESTROY", reply.Text, StringComparison.Ordinal);
    }

    /// <summary>Changes a few bytes and makes the checksum right again.</summary>
    private static string Mutate(string payload, Draw draw)
    {
        var bytes = Encoding.Latin1.GetBytes(payload[..^PayloadFooter.Bytes]).ToList();
        for (var changes = draw.Random.Next(1, 4); changes > 0 && bytes.Count > 0; changes--)
        {
            var at = draw.Random.Next(Math.Min(bytes.Count, draw.OneOf(12, 2000)));
            var other = draw.OneOf<int>(0, 0x7F, 0x80, 0x81, 0xC3, 0xF0, 0xFF, bytes[at] ^ (1 << draw.Random.Next(8)), bytes[at] + 1);
            var (removed, inserted) = draw.OneOf((1, 1), (1, 1), (1, 1), (1, 1), (0, 1), (1, 0), (bytes.Count - at, 0));
            bytes.RemoveRange(at, removed);
            bytes.InsertRange(at, Enumerable.Repeat((byte)other, inserted));
        }

        return Payloads.Sealed([.. bytes]);
    }

    private static string Content(ServerPair servers, string key) => servers.Redis("TYPE", key).Text switch
    {
        "string" => $"{servers.Redis("GET", key)}",
        "list" => $"{servers.Redis("LRANGE", key, 0, -1)}",
        "set" => $"{servers.Redis("SMEMBERS", key).Sorted()}",
        "hash" => $"{servers.Redis("HGETALL", key).Sorted(2)}",
        "zset" => $"{servers.Redis("ZRANGE", key, 0, -1, "WITHSCORES")}",
        _ => $"{servers.Redis("XRANGE", key, "-", "+")} {servers.Redis("XREVRANGE", key, "+", "-")} "
            + string.Join(' ', servers.Redis("XINFO", "STREAM", key).Items.Chunk(2)
                .Where(field => !field[0].Text.StartsWith("radix", StringComparison.Ordinal)).Select(field => field[1])),
    };

    /// <summary>Payloads of all types, packed and not, with and without compression.</summary>
    private static List<string> Samples(ServerPair servers, int large)
    {
        servers.Redis("CONFIG", "SET", "sanitize-dump-payload", "yes", "set-max-intset-entries", 20);
        var texts = new[] { "", "text", new string('y', 64), new string('z', 7 * large), new string('w', 30 * large) };
        var many = Enumerable.Range(0, large).Select(i => $"member:{i}").Append(texts[2] + "y").ToArray();
        foreach (var text in Integers.Concat(texts).Append(string.Concat(many)))
        {
            servers.Redis("SET", $"string {text.Length} {text[..Math.Min(20, text.Length)]}", text);
        }

        string[][] contents = [Integers[..8], Integers[..12], Integers, [.. Integers, .. texts[..3]], [.. Integers, .. texts, .. many]];
        string[] scores = ["inf", "-inf", "0.1", "-3", "1e300", "4.9e-300"];
        foreach (var (i, members) in contents.Index())
        {
            servers.Redis("SADD", $"set {i}", members);
            servers.Redis("RPUSH", $"list {i}", members);
            servers.Redis("HSET", $"hash {i}", members.Zip(members.Reverse(), (field, value) => new[] { field, value }));
            servers.Redis("ZADD", $"zset {i}", members.Select((member, n) => new[] { scores[n % scores.Length], member }));
            foreach (var (n, member) in members.Index())
            {
                servers.Redis("XADD", $"stream {i}", $"{1 + (n * n * 1000L)}-{9000 - n}", n % 3 == 0 ? member : "field", member, "n", n);
            }

            servers.Redis("XDEL", $"stream {i}", "1-9000", "4001-8998");
        }

        servers.Redis("XADD", "empty stream", "MAXLEN", 0, "18446744073709551615-7", "f", "v");
        var keys = servers.Redis("KEYS", "*").Texts.Order(StringComparer.Ordinal).ToList();
        var plainNode = Payloads.Sealed("12 01 01 0161");
        List<string> payloads = [.. Payloads.Older, plainNode, .. keys.Select(key => servers.Redis("DUMP", key).Text)];
        servers.Redis("CONFIG", "SET", "rdbcompression", "no");
        return [.. payloads, .. keys.Select(key => servers.Redis("DUMP", key).Text)];
    }
}
