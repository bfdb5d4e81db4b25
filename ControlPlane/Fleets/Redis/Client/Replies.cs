using StackExchange.Redis;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>Reads RESP2 replies, and turns expected refusals into values.</summary>
internal static class Replies
{
    public static RedisResult[] Items(this RedisResult reply) => reply.IsNull ? [] : (RedisResult[])reply!;

    /// <summary>A flat list of names and values.</summary>
    public static Dictionary<string, RedisResult> Fields(this RedisResult reply) =>
        reply.Items().Chunk(2).DistinctBy(pair => pair[0].ToString()).ToDictionary(pair => pair[0].ToString(), pair => pair[^1]);

    /// <inheritdoc cref="Fields"/>
    public static Dictionary<string, string> Texts(this RedisResult reply) =>
        reply.Fields().ToDictionary(f => f.Key, f => f.Value.ToString());

    /// <summary>The reply, or the server's error reply. A lost connection is still thrown.</summary>
    public static async Task<(T? Reply, ServerException? Error)> OrErrorAsync<T>(this Task<T> asked)
        where T : class
    {
        try
        {
            return (await asked, null);
        }
        catch (ServerException e) when (e.Fault != ServerFault.Unreachable)
        {
            return (null, e);
        }
    }
}
