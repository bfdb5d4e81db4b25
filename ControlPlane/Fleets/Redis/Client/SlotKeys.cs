using ShardConsole.Shared.Cluster;
using StackExchange.Redis;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>Counts and weighs the keys of slots. Commands are sent in small batches, so that clients are served in between.</summary>
internal static class SlotKeys
{
    private const int BatchSize = 256;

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

    /// <summary>The first keys of a slot with their memory.</summary>
    /// <param name="elements">How many elements of a collection the server inspects.</param>
    public static async Task<List<(byte[] Name, long Bytes)>> SampleAsync(ServerConnection server, int slot, int mostKeys, int elements)
    {
        var keys = (await server.AskAsync("CLUSTER", "GETKEYSINSLOT", slot, mostKeys)).Items();
        var sizes = await Task.WhenAll(keys.Select(key => server.AskAsync("MEMORY", "USAGE", (RedisValue)key, "SAMPLES", elements)));
        return [.. keys.Zip(sizes, (key, size) => ((byte[])key!, size.IsNull ? 0 : (long)size))];
    }
}
