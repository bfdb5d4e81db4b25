using System.Globalization;

namespace ShardConsole.Unit.NodeAgent.Redis.Differential;

internal sealed class SortedSetGenerator : ICommandGenerator
{
    // Ranges by name are defined only among equal scores.
    private const string LexKey = "{t}lex";

    public Task StepAsync(ServerPair servers, Draw draw)
    {
        var (key, other) = (draw.Key("zset"), draw.Key("zset"));
        var options = draw.Maybe(40, draw.Maybe(60, Option(draw)), Option(draw));
        string End() => draw.Chance(97) ? draw.OneOf("MIN", "max") : "UP";
        return draw.Random.Next(30) switch
        {
            < 4 => servers.SameAsync("ZADD", key, options, draw.Many(() => new[] { ValidScore(draw), draw.Name() })),
            4 or 5 => servers.SameAsync("ZADD", key, options, Score(draw), draw.Name(), draw.Maybe(3, 1)),
            6 => servers.SameAsync("ZINCRBY", key, Score(draw), draw.Name()),
            7 => servers.SameAsync("ZREM", key, draw.Many(draw.Name)),
            8 => servers.SameAsync("ZCARD", key),
            9 or 10 => servers.SameAsync(draw.OneOf("ZSCORE", "ZRANK", "ZREVRANK"), key, draw.Name()),
            11 => servers.SameAsync("ZMSCORE", key, draw.Many(draw.Name)),
            12 => servers.SameAsync("ZRANGE", key, 0, -1, "WITHSCORES"),
            13 or 14 => RangeAsync(servers, draw, key, "RANK", draw.Integer),
            15 or 16 or 17 => RangeAsync(servers, draw, key, "SCORE", () => draw.OneOf("", "", "(") + Score(draw)),
            18 => servers.SameAsync("ZADD", LexKey, draw.Many(() => new[] { "0", draw.Name() })),
            19 or 20 => RangeAsync(servers, draw, LexKey, "LEX", () => LexBound(draw)),
            21 => servers.SameAsync(draw.OneOf("ZPOPMIN", "ZPOPMAX"), key, draw.Maybe(60, draw.Integer(), draw.Maybe(3, 1))),
            22 => servers.SameAsync("ZMPOP", PopDraws.Multi(draw, key, other, End())),
            23 => PopDraws.UnlessItBlocksAsync(servers, key, draw.OneOf<object[]>(
                [draw.OneOf("BZPOPMIN", "BZPOPMAX"), other, key, PopDraws.Timeout(draw)],
                ["BZMPOP", PopDraws.Timeout(draw), PopDraws.Multi(draw, key, other, End())])),
            24 => servers.SameScanAsync(2, "ZSCAN", key, draw.ScanOptions()),
            25 => RandomMembersAsync(servers, draw, key),
            _ => CombineAsync(servers, draw, key),
        };
    }

    private static string Option(Draw draw) => draw.OneOf("NX", "XX", "GT", "lt", "CH", "CH", "INCR");

    private static string ValidScore(Draw draw) => draw.Random.Next(100) switch
    {
        < 50 => draw.Random.Next(-5, 20).ToString(CultureInfo.InvariantCulture),
        < 98 => (draw.Random.Next(-500, 500) / 10.0).ToString(CultureInfo.InvariantCulture),
        _ => draw.OneOf("+inf", "-inf", "1e-5", "1e300", "1700000000123.5", "0x1.8p1"),
    };

    private static string Score(Draw draw) => draw.Chance(70) ? ValidScore(draw) : draw.Float();

    private static string LexBound(Draw draw) => draw.Chance(75) ? draw.OneOf("[", "(") + draw.Name() : draw.OneOf("-", "+", "-", "+", "x");

    private static Task RangeAsync(ServerPair servers, Draw draw, string key, string by, Func<string> bound)
    {
        var (suffix, isRank) = ($"BY{by}", by == "RANK");
        object[] range = [key, bound(), bound()];
        object[] limit = draw.Maybe(isRank ? 5 : 40, "LIMIT", draw.Integer(), draw.Integer());
        object[] options = [limit, draw.Maybe(by == "LEX" ? 4 : 50, "WITHSCORES"), draw.Maybe(3, "REV")];
        object[] mode = [draw.Maybe(isRank ? 0 : 100, suffix), draw.Maybe(40, "REV")];
        return draw.Random.Next(10) switch
        {
            < 3 => servers.SameAsync("ZRANGE", range, mode, options),
            < 6 => servers.SameAsync(draw.OneOf("ZRANGE", "ZREVRANGE") + (isRank ? "" : suffix), range, options),
            6 => servers.SameAsync("ZRANGESTORE", draw.Key("zset"), range, mode, limit, draw.Maybe(3, "WITHSCORES")),
            7 => servers.SameAsync($"ZREMRANGE{suffix}", range),
            _ => servers.SameAsync(by == "LEX" ? "ZLEXCOUNT" : "ZCOUNT", range),
        };
    }

    private static Task CombineAsync(ServerPair servers, Draw draw, string key)
    {
        var keys = Enumerable.Range(0, draw.Random.Next(1, 4)).Select(_ => draw.Key(draw.Chance(80) ? "zset" : "set")).ToList();
        var name = draw.OneOf("ZUNION", "ZINTER", "ZDIFF");
        var combines = name == "ZDIFF" ? 4 : 50;
        object[] sources = [draw.Chance(95) ? keys.Count : draw.OneOf<object>(0, 19, "x"), keys];

        // A weight of zero or less can make a negative zero, which a node stores as zero.
        var weights = keys.Select(_ => draw.OneOf("1", "2", "0.1", "2.5", "3", "inf", "7", "x")).ToList();
        object[] options =
        [
            draw.Maybe(combines, "WEIGHTS", weights), draw.Maybe(combines, "AGGREGATE", draw.OneOf("SUM", "min", "MAX", "MAX", "AVG")),
        ];
        return draw.Random.Next(6) switch
        {
            0 => servers.SameAsync("ZINTERCARD", sources, draw.Maybe(50, "LIMIT", draw.Integer()), draw.Maybe(3, "WITHSCORES")),
            1 or 2 => servers.SameAsync($"{name}STORE", key, sources, options, draw.Maybe(3, "WITHSCORES")),
            _ => servers.SameAsync(name, sources, options, draw.Maybe(70, "WITHSCORES")),
        };
    }

    private static async Task RandomMembersAsync(ServerPair servers, Draw draw, string key)
    {
        var count = draw.Integer();
        var words = draw.Maybe(80, count);
        var option = draw.Maybe(words.Length * 50, "WITHSCORES");
        var reply = await servers.SameAsync(RandomReplies.Shape, "ZRANDMEMBER", key, words, option);
        var picks = reply.IsError ? [] : reply.Texts.Chunk(1 + option.Length).ToList();
        RandomReplies.AssertDistinct(count, picks.Select(pick => pick[0]));
        foreach (var pick in picks)
        {
            var score = servers.Redis("ZSCORE", key, pick[0]);
            Assert.False(score.IsNil);
            Assert.All(pick[1..], text => Assert.Equal(score.Text, text));
        }
    }
}
