using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.Shared.Cluster;
using StackExchange.Redis;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>
/// Finds an upper bound of the memory of slots. A sample is none, since a few large elements can hide among many small ones. So every
/// element is inspected, in steps that hold the server for milliseconds only, and what is too large for that counts as unknown.
/// </summary>
internal sealed class SlotWeigher(ServerConnection server, CancellationToken cancellation)
{
    /// <summary>The most keys or elements that the server handles in one step.</summary>
    public const int MostAtOnce = MemoryRoom.MostWeighed;

    private const int BatchSize = 256;
    private const int FirstSample = 256;

    /// <summary>No element takes less, so a sampled size bounds the number of elements.</summary>
    private const int LeastElementBytes = 16;

    private static readonly Dictionary<string, string> Counters =
        new() { ["hash"] = "HLEN", ["set"] = "SCARD", ["zset"] = "ZCARD", ["list"] = "LLEN", ["stream"] = "XLEN" };

    private string? unknown;

    public async Task<MoveSize> WeighAsync(SlotSet slots)
    {
        var (keys, bytes) = (0L, 0L);
        foreach (var slot in slots.Slots)
        {
            var count = await SlotKeys.CountAsync(server, SlotSet.Of([slot]));
            keys += count;
            unknown ??= count > MostAtOnce ? MemoryRoom.TooManyKeys(slot, count) : null;
            var names = count == 0 || unknown is not null ? [] : (await AskAsync("CLUSTER", "GETKEYSINSLOT", slot, 2 * MostAtOnce)).Items();
            foreach (var batch in names.Chunk(BatchSize).TakeWhile(_ => unknown is null))
            {
                bytes += await WeighAsync(slot, Array.ConvertAll(batch, name => (RedisValue)name));
            }
        }

        return new MoveSize(keys, bytes) { Unknown = unknown };
    }

    private async Task<long> WeighAsync(int slot, RedisValue[] keys)
    {
        var sampled = await Task.WhenAll(keys.Select(key => UsageAsync(key, FirstSample)));
        var (bytes, pending, elements) = (0L, new List<Task<long>>(), 0L);
        foreach (var (key, size) in keys.Zip(sampled))
        {
            var most = size / LeastElementBytes <= MostAtOnce ? size / LeastElementBytes : await CountAsync(slot, key);
            if (most <= FirstSample || unknown is not null)
            {
                bytes += size;
                continue;
            }

            if (elements + most > MostAtOnce)
            {
                await Task.WhenAll(pending);
                elements = 0;
            }

            elements += most;
            pending.Add(UsageAsync(key, 2 * MostAtOnce));
        }

        return bytes + (await Task.WhenAll(pending)).Sum();
    }

    // Strings and the types of modules have no elements to sample.
    private async Task<long> CountAsync(int slot, RedisValue key)
    {
        var (type, error) = await AskAsync("TYPE", key).OrErrorAsync();
        if (type is null || !Counters.TryGetValue(type.ToString(), out var counter))
        {
            unknown ??= error is null ? null : $"Slot {slot} has a large key that cannot be weighed. {error.Message}.";
            return 0;
        }

        (var count, error) = await AskAsync(counter, key).OrErrorAsync();
        unknown ??= count is null ? $"Slot {slot} has a large {type} that cannot be weighed. {error!.Message}."
            : (long)count > MostAtOnce ? $"Slot {slot} has a {type} of {count} elements, too many to weigh without stalling the server."
            : null;
        return count is null ? 0 : (long)count;
    }

    private async Task<long> UsageAsync(RedisValue key, int samples) =>
        await AskAsync("MEMORY", "USAGE", key, "SAMPLES", samples) is { IsNull: false } size ? (long)size : 0;

    private Task<RedisResult> AskAsync(string command, params object[] arguments)
    {
        cancellation.ThrowIfCancellationRequested();
        return server.AskAsync(command, arguments);
    }
}
