namespace ShardConsole.Unit.NodeAgent.Redis.Differential;

/// <summary>Generic, string and bit commands, on keys of every type.</summary>
internal sealed class KeyGenerator : ICommandGenerator
{
    // The year 2100: the node's clock is a fake one, so only absolute expiries can be compared.
    private const long FarFutureMs = 4_102_444_800_000;

    public Task StepAsync(ServerPair servers, Draw draw)
    {
        var key = draw.AnyKey();
        var sibling = draw.Key(key[3..^1]);
        var text = draw.Chance(75) ? draw.Key("string") : key;
        return draw.Random.Next(24) switch
        {
            0 => servers.SameAsync(draw.OneOf("DEL", "UNLINK"), key, draw.Maybe(20, draw.AnyKey())),
            1 => servers.SameAsync(draw.OneOf("EXISTS", "TOUCH"), key, draw.AnyKey()),
            2 or 3 => servers.SameAsync(draw.OneOf("TYPE", "PEXPIRETIME", "PERSIST"), key),
            4 => servers.SameAsync(draw.OneOf("RENAME", "RENAMENX"), key, sibling),
            5 or 6 => servers.SameAsync("COPY", key, sibling, draw.Maybe(70, "REPLACE")),
            7 or 8 => servers.SameAsync("PEXPIREAT", key, draw.Chance(10) ? 5 : FarFutureMs + draw.Random.Next(9), draw.Maybe(30, "GT")),
            9 => servers.SameAsync("DBSIZE"),
            10 => servers.SameUnorderedAsync(1, "KEYS", draw.OneOf("*", "*s*")),
            11 => servers.SameAsync(
                reply => reply.Items[1].Sorted(), "SCAN", 0, "COUNT", 1000, "TYPE", draw.OneOf("string", "hash", "set", "list", "zset")),
            12 => servers.SameAsync("SET", text, draw.Value(), draw.Maybe(50, draw.OneOf("NX", "XX", "GET", "KEEPTTL"))),
            13 => servers.SameAsync(draw.OneOf("GET", "STRLEN", "GETDEL", "GETEX", "INCR", "BITCOUNT"), key),
            14 => servers.SameAsync(draw.OneOf("GETSET", "SETNX", "APPEND", "MSET", "MSETNX"), text, draw.Value()),
            15 => servers.SameAsync("MGET", key, text),
            16 => servers.SameAsync(draw.OneOf("SETRANGE", "SETBIT"), text, draw.Random.Next(40), 1),
            17 => servers.SameAsync("BITOP", "OR", text, key, draw.Key("string")),
            18 => servers.SameAsync("INCRBY", text, draw.Integer()),

            // The other families keep the keys filled.
            19 or 20 or 21 => servers.SameAsync("HSET", draw.Key("hash"), draw.Many(() => new[] { draw.Name(), draw.Value() })),
            _ => servers.SameAsync("SADD", draw.Key("set"), draw.Many(draw.Name)),
        };
    }
}
