using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Redis.Commands.Jobs;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.Transactions;

/// <summary>
/// The keys that one connection watches, all in one slot. A watch lives in the leader's memory only, so it breaks when the segment gets
/// another leader or owner.
/// </summary>
internal sealed class Watch(int slot) : IDisposable
{
    public const int MaxKeys = 65_536;
    public const int MaxBytes = 16 << 20;

    private readonly Dictionary<byte[], (long Writes, bool Existed)> keys = new(ByteStringComparer.Instance);
    private (SegmentTable Table, ulong Epoch, ulong Term)? origin;
    private long bytes;

    public int Slot => slot;

    /// <summary>The watch can no longer tell whether its keys have changed, so EXEC must fail.</summary>
    public bool IsBroken { get; set; }

    /// <summary>Adds a key. False if there are too many. Needs the lock of the route's segment, which must be served.</summary>
    public bool TryAdd(ReadOnlySpan<byte> key, in CommandRoute route, long nowMs)
    {
        var segment = route.Replica!.Segment(route.Segment);
        var current = (Table: segment.Table!, segment.Epoch, route.Term);
        origin ??= current;
        IsBroken |= origin != current;
        if (IsBroken || keys.GetAlternateLookup<ReadOnlySpan<byte>>().ContainsKey(key))
        {
            return true;
        }

        bytes += key.Length;
        if (keys.Count == MaxKeys || bytes > MaxBytes)
        {
            return false;
        }

        var copy = key.ToArray();
        var exists = current.Table.TryGet(key, out var value) && (value.ExpiresAtMs == 0 || value.ExpiresAtMs > nowMs);
        keys[copy] = ((current.Table.Watched ??= new WatchedKeys()).Add(copy), exists);
        return true;
    }

    /// <summary>Whether no key has been written or deleted, or has expired, since it was added.</summary>
    public bool IsIntact(SegmentDraft draft) =>
        !IsBroken && origin is var (table, epoch, term) && draft.Term == term && draft.IsOf(table, epoch)
        && keys.All(key => table.Watched!.Writes(key.Key) == key.Value.Writes && draft.Has(key.Key) == key.Value.Existed);

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var key in keys.Keys)
        {
            origin!.Value.Table.Watched!.Remove(key);
        }

        keys.Clear();
    }
}
