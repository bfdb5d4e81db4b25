using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Backup;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Backup;

/// <summary>
/// Copies every segment into a backup exactly once, one shard at a time. The map only says whom to ask: a shard returns the missing
/// segments that it owns at that moment. A segment that migrates meanwhile is fetched from its new owner in a later round.
/// </summary>
internal sealed class KeyCollector(Func<ShardMap> currentMap, IShardSnapshots snapshots, FrameWriter output, TimeProvider time)
{
    /// <summary>How long a shard may be unavailable, and a node silent.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>A discarded part stays in the file, so their number is limited.</summary>
    public const int MaxDiscardedParts = 3;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(250);

    private readonly SortedSet<int> missing = [.. Enumerable.Range(0, currentMap().SegmentCount)];
    private int discarded;
    private long keys;

    /// <summary>Returns the number of keys.</summary>
    /// <exception cref="BackupException">A segment cannot be read.</exception>
    public async Task<long> RunAsync(CancellationToken cancellation)
    {
        long? stuckSince = null;
        while (missing.Count > 0)
        {
            var map = currentMap();
            foreach (var shard in missing.Select(s => map.Owners[s]).Distinct().Order().ToList().TakeWhile(_ => missing.Count > 0))
            {
                var before = missing.Count;
                var failure = await TryCopyAsync(shard, cancellation);
                stuckSince = missing.Count < before ? null : stuckSince ?? time.GetTimestamp();
                if (discarded > MaxDiscardedParts || (stuckSince is { } since && time.GetElapsedTime(since) >= Patience))
                {
                    throw new BackupException($"Shard {shard} cannot be read. {failure ?? "A migration is stuck in cut-over."}");
                }
            }

            if (stuckSince is not null)
            {
                await Task.Delay(RetryDelay, time, cancellation);
            }
        }

        return keys;
    }

    /// <summary>Null, or why the shard could not be read.</summary>
    private async Task<string?> TryCopyAsync(ShardId shard, CancellationToken cancellation)
    {
        var begun = false;
        try
        {
            await using var stream = await snapshots.OpenAsync(shard, new ShardPartRequest([.. missing]), cancellation);
            var reader = new FrameReader(stream, Patience);
            var part = (await reader.ReadAsync(cancellation)).As<ShardPart>();
            if (part.Segments.Count == 0)
            {
                return null;
            }

            await output.WriteJsonAsync(FrameKind.Part, part, cancellation);
            begun = true;
            while (await reader.ReadAsync(cancellation) is { Kind: not FrameKind.End } frame)
            {
                await output.WriteAsync(frame.Kind, frame.Payload, cancellation);
            }

            await output.WriteAsync(FrameKind.PartEnd, default, cancellation);
            missing.ExceptWith(part.Segments);
            keys += part.Keys;
            return null;
        }
        catch (BackupException e)
        {
            if (begun)
            {
                discarded++;
                await output.WriteAsync(FrameKind.PartDiscarded, default, cancellation);
            }

            return e.Message;
        }
    }
}
