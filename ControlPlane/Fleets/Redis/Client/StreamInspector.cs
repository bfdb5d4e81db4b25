using System.Collections.Concurrent;
using System.Globalization;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;
using ShardConsole.Shared.Cluster;
using StackExchange.Redis;
using SlotRange = ShardConsole.Shared.Cluster.SlotRange;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>Finds the slots in which a stream has a pending entry without a message. It sees only database 0.</summary>
/// <param name="leastMessages">Shorter streams are skipped.</param>
internal sealed class StreamInspector(ServerConnection server, long leastMessages)
{
    private const int RangesAtOnce = 16;
    private const int LeastScanCount = 100, MostScanCount = 2000;
    private const int PageSize = 256;

    /// <summary>Entries of one group that are looked up. A group with more before its last deleted message counts as orphaned.</summary>
    private const int MostLookups = 16 * PageSize;

    private readonly ConcurrentDictionary<int, bool> orphaned = [];

    /// <param name="keys">About how many keys the slots have.</param>
    /// <param name="cancellation">Ends the inspection with what it has found.</param>
    /// <exception cref="ServerException">The server did not answer.</exception>
    public async Task<StreamFindings> InspectAsync(SlotSet slots, long keys, CancellationToken cancellation)
    {
        var count = (int)Math.Clamp(keys / Math.Max(1, slots.Ranges.Length), LeastScanCount, MostScanCount);
        try
        {
            foreach (var ranges in slots.Ranges.Chunk(RangesAtOnce))
            {
                await Task.WhenAll(ranges.Select(range => ScanAsync(range, count, cancellation)));
            }

            return new StreamFindings(SlotSet.Of(orphaned.Keys));
        }
        catch (ServerException e) when (e.Fault != ServerFault.Unreachable)
        {
            var rights = e.Fault == ServerFault.Denied ? $" The inspection needs {PendingEntries.Rights}." : "";
            return new StreamFindings(SlotSet.Of(orphaned.Keys), e.Message + rights);
        }
    }

    private static (ulong Ms, ulong Sequence) Order(RedisResult id) => id.ToString().Split('-') is [var ms, var sequence]
        ? (ulong.Parse(ms, CultureInfo.InvariantCulture), ulong.Parse(sequence, CultureInfo.InvariantCulture))
        : throw new FormatException("A stream's id is not two numbers.");

    // In a cluster, both engines scan slot by slot, and keep the slot in the cursor's low 14 bits.
    private async Task ScanAsync(SlotRange range, int count, CancellationToken cancellation)
    {
        var cursor = (ulong)range.First;
        do
        {
            var reply = (await server.AskAsync("SCAN", cursor, "COUNT", count, "TYPE", "stream")).Items();
            cursor = ulong.Parse(reply[0].ToString(), CultureInfo.InvariantCulture);
            await Task.WhenAll(reply[1].Items().Select(async key =>
            {
                var slot = Slot.Of((byte[])key!);
                if (slot <= range.Last && await HasOrphanAsync((RedisValue)key))
                {
                    orphaned[slot] = true;
                }
            }));
        }
        while (cursor != 0 && (int)(cursor % Slot.Count) <= range.Last && !cancellation.IsCancellationRequested);
    }

    private async Task<bool> HasOrphanAsync(RedisValue key)
    {
        var (reply, error) = await server.AskAsync("XINFO", "STREAM", key, "FULL", "COUNT", 1).OrErrorAsync();
        if (reply is null)
        {
            // The key can be deleted or replaced after the scan.
            var isGone = error!.Message.StartsWith("WRONGTYPE", StringComparison.Ordinal)
                || error.Message.Contains("no such key", StringComparison.Ordinal);
            return isGone ? false : throw error;
        }

        var stream = reply.Fields();
        if ((long)stream["length"] < leastMessages)
        {
            return false;
        }

        foreach (var group in stream["groups"].Items().Select(item => item.Fields()))
        {
            if (group["pending"].Items() is not [var oldest, ..])
            {
                continue;
            }

            var isTrimmed = stream["entries"].Items() is not [var first, ..] || Order(oldest[0]).CompareTo(Order(first[0])) < 0;
            if (isTrimmed || await HasDeletedMessageAsync(key, (RedisValue)group["name"], stream["max-deleted-entry-id"].ToString()))
            {
                return true;
            }
        }

        return false;
    }

    private async Task<bool> HasDeletedMessageAsync(RedisValue key, RedisValue group, string lastDeleted)
    {
        var from = "-";
        for (var looked = 0; looked < MostLookups; looked += PageSize)
        {
            var page = (await server.AskAsync("XPENDING", key, group, from, lastDeleted, PageSize)).Items();
            var ids = Array.ConvertAll(page, entry => entry[0].ToString());
            var messages = await Task.WhenAll(ids.Select(id => server.AskAsync("XRANGE", key, id, id)));
            if (Array.Exists(messages, message => message.Items() is []))
            {
                return true;
            }

            if (ids.Length < PageSize)
            {
                return false;
            }

            from = $"({ids[^1]}";
        }

        return true;
    }
}
