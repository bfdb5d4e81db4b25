using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.Shared.Cluster;
using StackExchange.Redis;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>Counts and weighs the keys of slots. Commands are sent in small batches, so that clients are served in between.</summary>
/// <remarks>ShardConsole needs no right to SELECT, so all but <see cref="CountInAllDatabasesAsync"/> see only database 0.</remarks>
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

    /// <summary>Counts with CLUSTER SLOT-STATS, which covers every database, but only the slots that the server owns.</summary>
    /// <exception cref="ServerException">The server refuses the command, or does not own all of the slots.</exception>
    public static async Task<long> CountInAllDatabasesAsync(ServerConnection server, SlotSet slots)
    {
        const string Unknown = "Keys outside database 0 cannot be counted.";
        var (counted, error) = await ReadStatsAsync(server, slots).OrErrorAsync();
        if (counted is null)
        {
            throw new ServerException(error!.Fault, $"{Unknown} {error.Message}");
        }

        return counted.Count == slots.Count ? counted.Sum(slot => slot.Keys)
            : throw new ServerException(ServerFault.Refused, $"{Unknown} The server does not own all of the slots {slots.Brief()}.");
    }

    /// <summary>The keys and memory of slots as Redis tracks them; null unless it reports the memory of every one.</summary>
    public static async Task<MoveSize?> TrackedSizeAsync(ServerConnection server, SlotSet slots)
    {
        var (counted, _) = await ReadStatsAsync(server, slots).OrErrorAsync();
        if (counted is null || counted.Count != slots.Count || counted.Exists(slot => slot.MemoryBytes is null))
        {
            return null;
        }

        return new MoveSize(counted.Sum(slot => slot.Keys), counted.Sum(slot => slot.MemoryBytes));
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

    private static async Task<List<SlotCounters>> ReadStatsAsync(ServerConnection server, SlotSet slots)
    {
        async Task<List<SlotCounters>> ReadAsync(Shared.Cluster.SlotRange range)
        {
            using var reply = await server.AskRawAsync("CLUSTER", "SLOT-STATS", "SLOTSRANGE", range.First, range.Last);
            var read = new List<SlotCounters>();
            SlotStatsReply.AddTo(read, reply, default);
            return read;
        }

        var counted = new List<SlotCounters>();
        foreach (var batch in slots.Slots.Chunk(BatchSize))
        {
            counted.AddRange((await Task.WhenAll(SlotSet.Of(batch).Ranges.Select(ReadAsync))).SelectMany(read => read));
        }

        return counted;
    }
}
