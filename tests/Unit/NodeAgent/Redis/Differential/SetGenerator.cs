namespace ShardConsole.Unit.NodeAgent.Redis.Differential;

internal sealed class SetGenerator : ICommandGenerator
{
    public Task StepAsync(ServerPair servers, Draw draw)
    {
        var key = draw.Key("set");
        var keys = Enumerable.Range(0, draw.Random.Next(1, 4)).Select(_ => draw.Key("set")).ToList();
        return draw.Random.Next(20) switch
        {
            < 5 => servers.SameAsync("SADD", key, draw.Many(draw.Name)),
            5 or 6 => servers.SameAsync("SREM", key, draw.Many(draw.Name)),
            7 => servers.SameAsync("SISMEMBER", key, draw.Name()),
            8 => servers.SameAsync("SMISMEMBER", key, draw.Many(draw.Name)),
            9 => servers.SameAsync("SCARD", key),
            10 => servers.SameUnorderedAsync(1, "SMEMBERS", key),
            11 or 12 => servers.SameAsync("SMOVE", key, keys[0], draw.Name()),
            13 => servers.SameUnorderedAsync(1, draw.OneOf("SUNION", "SINTER", "SDIFF"), keys),
            14 => servers.SameAsync(draw.OneOf("SUNIONSTORE", "SINTERSTORE", "SDIFFSTORE"), key, keys),
            15 => servers.SameAsync(
                "SINTERCARD", draw.Chance(90) ? keys.Count : draw.OneOf(-1, 0, 1, 9), keys, draw.Maybe(50, "LIMIT", draw.Integer())),
            16 => servers.SameScanAsync(1, "SSCAN", key, draw.ScanOptions()),
            17 => RandomMembersAsync(servers, draw, key),
            _ => PopAsync(servers, draw, key),
        };
    }

    private static async Task RandomMembersAsync(ServerPair servers, Draw draw, string key)
    {
        var count = draw.Integer();
        var reply = await servers.SameAsync(RandomReplies.Shape, "SRANDMEMBER", key, draw.Maybe(70, count, draw.Maybe(3, "more")));
        if (!reply.IsError)
        {
            RandomReplies.AssertDistinct(count, reply.Texts);
            Assert.All(reply.Texts, member => Assert.Equal(1, servers.Redis("SISMEMBER", key, member).Integer));
        }
    }

    /// <summary>Redis pops from a copy, and then removes the members that the node chose.</summary>
    private static async Task PopAsync(ServerPair servers, Draw draw, string key)
    {
        var count = draw.Maybe(70, draw.Integer(), draw.Maybe(3, "more"));
        servers.Redis("COPY", key, "copy");
        var expected = servers.Redis("SPOP", "copy", count);
        servers.Redis("DEL", "copy");
        var reply = await servers.NodeAsync("SPOP", key, count);
        Assert.Equal(RandomReplies.Shape(expected).ToString(), RandomReplies.Shape(reply).ToString());
        if (!reply.IsError && reply.Texts.Any())
        {
            Assert.Equal(reply.Texts.Count(), servers.Redis("SREM", key, reply.Texts).Integer);
        }
    }
}
