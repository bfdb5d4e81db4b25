namespace ShardConsole.Unit.NodeAgent.Redis.Differential;

internal sealed class StreamGenerator : ICommandGenerator
{
    // The time of the node's fake clock, so that generated ids lie among the explicit ones.
    private const long FirstMs = 1_000_000_000_000;
    private const string Highest = "18446744073709551615";

    private int elapsedMs;

    public Task StepAsync(ServerPair servers, Draw draw)
    {
        var key = draw.Key("stream");
        return draw.Random.Next(40) switch
        {
            < 14 => servers.SameAsync(
                "XADD", key, draw.Maybe(10, "NOMKSTREAM"), draw.Maybe(8, Trim(draw)), NewId(draw), Fields(draw), draw.Maybe(3, "odd")),
            14 or 15 => AddGeneratedAsync(servers, key, Fields(draw)),
            16 or 17 => servers.SameAsync("XTRIM", key, Trim(draw)),
            18 or 19 or 20 => servers.SameAsync("XDEL", key, Id(draw), Id(draw), draw.Maybe(50, Id(draw))),
            21 => servers.SameAsync("XLEN", key),
            < 26 => servers.SameAsync("XRANGE", key, Bound(draw, "-"), Bound(draw, "+"), Count(draw)),
            < 30 => servers.SameAsync("XREVRANGE", key, Bound(draw, "+"), Bound(draw, "-"), Count(draw)),
            < 35 => servers.SameAsync(
                "XREAD", Count(draw), draw.Maybe(8, draw.OneOf<object>("NOACK", new[] { "GROUP", "g", "c" }, new[] { "BLOCK", "-1" })),
                "STREAMS", key, draw.Key("stream"), ReadId(draw), ReadId(draw), draw.Maybe(4, "0")),
            < 39 => servers.SameAsync(
                "XSETID", key, draw.Chance(70) ? $"{FirstMs + elapsedMs}-9" : Id(draw),
                draw.Maybe(40, "ENTRIESADDED", draw.Chance(50) ? 5000 : draw.Integer()), draw.Maybe(40, "MAXDELETEDID", Id(draw)),
                draw.Maybe(4, "ENTRIESADDED")),
            _ => servers.SameAsync(draw.Chance(30) ? "DEL" : "TYPE", key),
        };
    }

    /// <summary>The clocks differ, so Redis gets the id that the node generated, and must accept it.</summary>
    private static async Task AddGeneratedAsync(ServerPair servers, string key, List<object> fields)
    {
        var reply = await servers.NodeAsync("XADD", key, "*", fields);
        Assert.Equal(servers.Redis("XADD", key, reply.IsError ? "*" : reply.Text, fields).ToString(), reply.ToString());
    }

    private static List<object> Fields(Draw draw) => draw.Chance(50)
        ? ["event", draw.Value(), "job", draw.Integer()]
        : draw.Many(() => new[] { draw.Name(), draw.Integer() });

    private static object[] Count(Draw draw) => draw.Maybe(70, draw.Chance(97) ? "COUNT" : "LIMIT", draw.Integer());

    private string NewId(Draw draw)
    {
        elapsedMs += draw.Random.Next(2);
        return draw.Chance(10) ? Id(draw) : $"{FirstMs + elapsedMs}{draw.OneOf("", "-*", "-*", "-*", "-1", "-2")}";
    }

    private string Id(Draw draw) => draw.Chance(92)
        ? $"{FirstMs + elapsedMs - draw.Random.Next(draw.OneOf(8, 60))}{draw.OneOf("", "-0", "-1", "-2")}"
        : draw.OneOf("0", "0-0", "0-*", "1-1-*", "", "x", "-", "+", "1-", "-1", "1--1", "+01- 2", "5 ", "18446744073709551616", "1-1-1");

    private string ReadId(Draw draw) => draw.Chance(80) ? Id(draw) : draw.OneOf("$", "$", "0", ">", $"{Highest}-{Highest}");

    private string Bound(Draw draw, string open) => draw.Random.Next(20) switch
    {
        < 6 => open,
        6 => draw.OneOf("(", "(0-0", $"({Highest}-{Highest}", "(-", "(+"),
        < 11 => $"({Id(draw)}",
        _ => Id(draw),
    };

    // What "~" spares depends on the sizes of Redis's nodes, so its thresholds here remove everything or nothing.
    private object[] Trim(Draw draw) => draw.Random.Next(12) switch
    {
        < 4 => ["MAXLEN", draw.Maybe(30, "="), draw.Chance(70) ? 40 : draw.Integer()],
        < 8 => ["MINID", draw.Maybe(30, "="), Id(draw)],
        8 => ["MAXLEN", "~", draw.OneOf(0, 100_000), draw.Maybe(50, "LIMIT", draw.OneOf("0", "9000", "-1", "x"))],
        9 => ["MAXLEN", 5, "LIMIT", draw.OneOf(0, 5)],
        10 => ["LIMIT", draw.OneOf(0, 5)],
        _ => ["MAXLEN", 5, "MINID", 5],
    };
}
