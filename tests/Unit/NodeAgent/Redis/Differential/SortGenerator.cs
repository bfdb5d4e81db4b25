namespace ShardConsole.Unit.NodeAgent.Redis.Differential;

internal sealed class SortGenerator : ICommandGenerator
{
    public async Task StepAsync(ServerPair servers, Draw draw)
    {
        var type = draw.OneOf("set", "set", "list", "zset");
        var key = draw.Key(type);
        if (type == "set" && draw.Chance(40))
        {
            await (draw.Chance(25)
                ? servers.SameAsync("DEL", key)
                : servers.SameAsync("SADD", key, draw.Many(() => draw.Chance(80) ? draw.Random.Next(-99, 99) : draw.Float())));
            return;
        }

        // Redis 7.0's SORT fails if an earlier command has left errno at ERANGE. Parsing a score clears it.
        servers.Redis("ZADD", "absent", "XX", "1.5", "member");

        // Without sorting, a set's order is unspecified.
        var keepsOrder = draw.Chance(15) && servers.Redis("TYPE", key).Text != "set";
        await servers.SameAsync(
            WithoutZeroBytes,
            draw.OneOf("SORT", "SORT", "SORT_RO"), key, draw.Maybe(keepsOrder ? 100 : 0, "BY", "nosort"), draw.Maybe(50, "ALPHA"),
            draw.Maybe(40, draw.OneOf("ASC", "DESC")), draw.Maybe(40, "LIMIT", draw.Random.Next(-2, 9), draw.Integer()),
            draw.Maybe(30, "STORE", draw.Key("list")), draw.Maybe(3, draw.OneOf("LIMIT", "STORE", "other")));
    }

    // Redis compares with strcoll, to which a zero byte ends the text.
    private static Reply WithoutZeroBytes(Reply reply) =>
        reply with { Text = reply.Text.TrimEnd('\0'), Items = [.. reply.Items.Select(WithoutZeroBytes)] };
}
