namespace ShardConsole.Unit.NodeAgent.Redis.Differential;

/// <summary>What the pops of lists and of sorted sets share.</summary>
internal static class PopDraws
{
    public static string Timeout(Draw draw) => draw.Chance(90) ? draw.OneOf("0", "0.5", "1e2") : draw.OneOf("-1", "x", "", "nan");

    /// <summary>The arguments of LMPOP and ZMPOP.</summary>
    public static object[] Multi(Draw draw, string key, string other, string end) =>
    [
        draw.Chance(94) ? 2 : draw.OneOf<object>(0, 9, "x"), other, key, end, draw.Maybe(60, "COUNT", draw.Integer()),
        draw.Maybe(4, "COUNT", draw.Maybe(50, 1)),
    ];

    /// <summary>Sends a blocking command only if one of its keys exists.</summary>
    public static Task UnlessItBlocksAsync(ServerPair servers, string key, object[] command) =>
        servers.Redis("EXISTS", key).Integer == 0 ? Task.CompletedTask : servers.SameAsync(command);
}
