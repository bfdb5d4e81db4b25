namespace ShardConsole.Unit.NodeAgent.Redis.Differential;

internal sealed class HashGenerator : ICommandGenerator
{
    public Task StepAsync(ServerPair servers, Draw draw)
    {
        var key = draw.Key("hash");
        return draw.Random.Next(20) switch
        {
            < 4 => servers.SameAsync(
                draw.OneOf("HSET", "HMSET"), key, draw.Many(() => new[] { draw.Name(), draw.Value() }), draw.Maybe(3, "odd")),
            4 => servers.SameAsync("HSETNX", key, draw.Name(), draw.Value()),
            5 or 6 or 7 => servers.SameAsync("HDEL", key, draw.Many(draw.Name)),
            8 or 9 => servers.SameAsync(draw.OneOf("HGET", "HEXISTS", "HSTRLEN"), key, draw.Name()),
            10 => servers.SameAsync("HMGET", key, draw.Many(draw.Name)),
            11 => servers.SameAsync("HLEN", key),
            12 => servers.SameUnorderedAsync(1, draw.OneOf("HKEYS", "HVALS"), key),
            13 => servers.SameUnorderedAsync(2, "HGETALL", key),
            14 or 15 => servers.SameAsync("HINCRBY", key, draw.Name(), draw.Integer()),
            16 => servers.SameAsync("HINCRBYFLOAT", key, draw.Name(), draw.Float()),
            17 => servers.SameScanAsync(2, "HSCAN", key, draw.ScanOptions()),
            18 => RandomFieldsAsync(servers, draw, key),
            _ => draw.Chance(25) ? servers.SameAsync("DEL", key) : servers.SameAsync("HSCAN", key, draw.OneOf("x", "1 ", "0x1")),
        };
    }

    private static async Task RandomFieldsAsync(ServerPair servers, Draw draw, string key)
    {
        var count = draw.Integer();
        var option = draw.OneOf("", "", "WITHVALUES", "WITHVALUES", "other");
        var hasCount = draw.Chance(80);
        object[] words = ["HRANDFIELD", key, hasCount ? new[] { count, option }.Take(option == "" ? 1 : 2) : []];
        var reply = await servers.SameAsync(RandomReplies.Shape, words);
        if (reply.IsError)
        {
            return;
        }

        var picks = reply.Texts.Chunk(hasCount && option != "" ? 2 : 1).ToList();
        RandomReplies.AssertDistinct(count, picks.Select(pick => pick[0]));
        foreach (var pick in picks)
        {
            var value = servers.Redis("HGET", key, pick[0]);
            Assert.True(!value.IsNil && (pick.Length == 1 || pick[1] == value.Text));
        }
    }
}
