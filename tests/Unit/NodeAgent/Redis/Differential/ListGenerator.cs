namespace ShardConsole.Unit.NodeAgent.Redis.Differential;

internal sealed class ListGenerator : ICommandGenerator
{
    public Task StepAsync(ServerPair servers, Draw draw)
    {
        var (key, other) = (draw.Key("list"), draw.Key("list"));
        string End() => draw.Chance(97) ? draw.OneOf("LEFT", "right") : "UP";

        // Redis overflows when it negates the lowest integer.
        string Rank() => draw.Integer().Replace("-9223372036854775808", "-2", StringComparison.Ordinal);
        return draw.Random.Next(24) switch
        {
            < 5 => servers.SameAsync(draw.OneOf("LPUSH", "RPUSH"), key, draw.Many(draw.Value)),
            5 => servers.SameAsync(draw.OneOf("LPUSHX", "RPUSHX"), key, draw.Many(() => draw.OneOf("n1", "n1", "n2"))),
            6 or 7 => servers.SameAsync(draw.OneOf("LPOP", "RPOP"), key, draw.Maybe(50, draw.Integer(), draw.Maybe(3, 1))),
            8 => servers.SameAsync("LLEN", key),
            9 => servers.SameAsync("LINDEX", key, draw.Integer()),
            10 => servers.SameAsync("LRANGE", key, draw.Integer(), draw.Integer()),
            11 => servers.SameAsync("LRANGE", key, 0, -1),
            12 => servers.SameAsync("LSET", key, draw.Integer(), draw.Value()),
            13 => servers.SameAsync("LINSERT", key, draw.OneOf("BEFORE", "after", "AFTER", "AT"), draw.Name(), draw.Value()),
            14 => servers.SameAsync("LREM", key, draw.Integer(), draw.OneOf("n1", draw.Name())),
            15 => servers.SameAsync("LTRIM", key, draw.Chance(80) ? 2 : draw.Integer(), draw.Chance(80) ? -3 : draw.Integer()),
            16 or 17 => servers.SameAsync(
                "LPOS", key, draw.OneOf("n1", draw.Name()), draw.Maybe(50, "RANK", Rank()), draw.Maybe(50, "COUNT", draw.Integer()),
                draw.Maybe(30, "MAXLEN", draw.Integer()), draw.Maybe(3, "RANK")),
            18 => servers.SameAsync("LMOVE", key, other, End(), End()),
            19 => servers.SameAsync("RPOPLPUSH", key, other),
            20 => servers.SameAsync("LMPOP", PopDraws.Multi(draw, key, other, End())),
            _ => PopDraws.UnlessItBlocksAsync(servers, key, draw.OneOf<object[]>(
                [draw.OneOf("BLPOP", "BRPOP"), other, key, PopDraws.Timeout(draw)],
                ["BLMOVE", key, other, End(), End(), PopDraws.Timeout(draw)],
                ["BRPOPLPUSH", key, other, PopDraws.Timeout(draw)],
                ["BLMPOP", PopDraws.Timeout(draw), PopDraws.Multi(draw, key, other, End())])),
        };
    }
}
