using ShardConsole.Shared.Cluster;
using StackExchange.Redis;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>Counts and weighs the keys of slots. Commands are sent in small batches, so that clients are served in between.</summary>
internal static class SlotKeys
{
    private const int BatchSize = 256;
    private const int FirstKeys = 32, MostNameBytes = 2 << 20;

    public static async Task<long> CountAsync(ServerConnection server, SlotSet slots)
    {
        var keys = 0L;
        foreach (var batch in slots.Slots.Chunk(BatchSize))
        {
            keys += (await Task.WhenAll(batch.Select(slot => server.AskAsync("CLUSTER", "COUNTKEYSINSLOT", slot)))).Sum(count =>
                (long)count);
        }

        return keys;
    }

    /// <summary>The first keys of a slot; fewer if their names are long.</summary>
    public static async Task<RedisResult[]> ListAsync(ServerConnection server, int slot, int mostKeys)
    {
        var first = (await server.AskAsync("CLUSTER", "GETKEYSINSLOT", slot, Math.Min(mostKeys, FirstKeys))).Items();
        var affordable = first.Length < FirstKeys ? 0 : Math.Min(mostKeys, MostNameBytes / first.Max(key => 1 + ((byte[])key!).Length));
        return affordable <= FirstKeys ? first : (await server.AskAsync("CLUSTER", "GETKEYSINSLOT", slot, affordable)).Items();
    }

    /// <summary>The first keys of a slot with their memory.</summary>
    /// <param name="elements">How many elements of a collection the server inspects.</param>
    public static async Task<List<(byte[] Name, long Bytes)>> SampleAsync(ServerConnection server, int slot, int mostKeys, int elements)
    {
        var keys = await ListAsync(server, slot, mostKeys);
        var sizes = await Task.WhenAll(keys.Select(key => server.AskAsync("MEMORY", "USAGE", (RedisValue)key, "SAMPLES", elements)));
        return [.. keys.Zip(sizes, (key, size) => ((byte[])key!, size.IsNull ? 0 : (long)size))];
    }
}
