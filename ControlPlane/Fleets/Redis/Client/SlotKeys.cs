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

    /// <summary>The number and the memory of the first keys of a slot.</summary>
    /// <param name="elements">How many elements of a collection the server inspects.</param>
    public static async Task<(int Keys, long Bytes)> WeighAsync(ServerConnection server, int slot, int mostKeys, int elements)
    {
        var (keys, bytes) = ((await server.AskAsync("CLUSTER", "GETKEYSINSLOT", slot, mostKeys)).Items(), 0L);
        foreach (var batch in keys.Chunk(BatchSize))
        {
            var sizes = await Task.WhenAll(batch.Select(key => server.AskAsync("MEMORY", "USAGE", (RedisValue)key, "SAMPLES", elements)));
            bytes += sizes.Sum(size => size.IsNull ? 0 : (long)size);
        }

        return (keys.Length, bytes);
    }
}
