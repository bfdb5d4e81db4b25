namespace ShardConsole.Unit.NodeAgent.Redis.Differential;

/// <summary>Restores either server's payload of any key on both. The other generators then compare the copies.</summary>
internal sealed class DumpGenerator : ICommandGenerator
{
    private const long FarFutureMs = 4_102_444_800_000;

    private readonly ICommandGenerator[] fillers = [new HashGenerator(), new SetGenerator(), new StreamGenerator(), new KeyGenerator()];

    public async Task StepAsync(ServerPair servers, Draw draw)
    {
        if (draw.Chance(70))
        {
            await (draw.Random.Next(10) switch
            {
                0 => servers.SameAsync("RPUSH", draw.Key("list"), draw.Many(draw.Name)),
                1 => servers.SameAsync("ZADD", draw.Key("zset"), draw.Many(() => new object[] { draw.Random.Next(9) / 4.0, draw.Name() })),
                2 => servers.SameAsync("LRANGE", draw.Key("list"), 0, 200),
                3 => servers.SameAsync("ZMSCORE", draw.Key("zset"), draw.Many(draw.Name)),
                _ => draw.OneOf(fillers).StepAsync(servers, draw),
            });
            return;
        }

        var key = draw.AnyKey();
        var ours = await servers.SameAsync(reply => reply with { Text = "" }, "DUMP", key);
        var payload = ours.IsNil ? "not a payload" : draw.Chance(50) ? ours.Text : servers.Redis("DUMP", key).Text;
        object[] options = draw.Random.Next(12) switch
        {
            0 => [draw.OneOf("IDLETIME", "FREQ"), draw.Integer()],
            1 => [draw.OneOf("IDLETIME", "FREQ", "other")],
            2 => ["FREQ", 1, "IDLETIME", 1],
            _ => [],
        };
        var (target, ttl) = (draw.Key(key[3..^1]), draw.Chance(80) ? 0 : draw.OneOf<object>(FarFutureMs, FarFutureMs, 5, -1, "x"));
        var mayBeBusy = ttl is long && draw.Chance(50);
        await servers.SameAsync(
            draw.OneOf("RESTORE", "RESTORE-ASKING"), target, ttl, payload, "ABSTTL", draw.Maybe(mayBeBusy ? 0 : 100, "REPLACE"), options);
        await servers.SameAsync("PEXPIRETIME", target);
    }
}
