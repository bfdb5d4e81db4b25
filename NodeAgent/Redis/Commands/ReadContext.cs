using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands;

/// <summary>
/// What a reading command sees: one segment's table at one moment. An expired key is absent, and is remembered, so that its deletion can be proposed.
/// Used again for every read of a connection; not safe for concurrent use.
/// </summary>
internal sealed class ReadContext(TimeProvider clock) : IKeyContext
{
    /// <summary>What it costs to look for a key, in bytes copied.</summary>
    public const int KeyWork = 128;

    /// <summary>What it costs to visit an element of a collection, in bytes copied.</summary>
    private const int ElementWork = 32;

    private SegmentTable? table;
    private ulong randomState;
    private long groupTimeMs;
    private long nowMs;

    /// <summary>Keys that were met expired, each as often as it was met.</summary>
    public List<byte[]> Expired { get; } = [];

    /// <summary>
    /// What the read may still cost where it runs: 1 for a byte that is copied, <see cref="KeyWork"/> for a key. A command that can cost much stops when this is below 0; it is
    /// then done again, on a worker of its own.
    /// </summary>
    public long WorkLeft { get; set; }

    /// <summary>Null, or what the command's second half needs. Disposed, if it can be, when the read is over, whether or not it was good.</summary>
    public object? Carried { get; set; }

    /// <summary>Timestamp of the moment at which the lease was looked at, after the value was taken.</summary>
    public long CheckedAt { get; private set; }

    /// <summary>Reads the clock for the look at the lease.</summary>
    public long Check()
    {
        CheckedAt = clock.GetTimestamp();
        if (Hits > 0 && table is not null)
        {
            table.ReadAt = CheckedAt;
        }

        return CheckedAt;
    }

    /// <summary>For how long nobody has used the segment's keys, as far as this node knows. No key may have been idle for less.</summary>
    public TimeSpan Idle()
    {
        var read = table is { ReadAt: > 0 } ? clock.GetElapsedTime(table.ReadAt) : TimeSpan.MaxValue;
        var written = table is { WrittenAtMs: > 0 } ? TimeSpan.FromMilliseconds(Math.Max(0, NowMs - table.WrittenAtMs)) : TimeSpan.MaxValue;
        return read < written ? read : written < TimeSpan.MaxValue ? written : TimeSpan.Zero;
    }

    /// <summary>The segment's eviction hints; null unless the policy is LRU or LFU.</summary>
    public KeyUsage? Usage => table?.Usage;

    /// <summary>Keys found and not found since the last <see cref="Begin"/>.</summary>
    public int Hits { get; private set; }

    /// <inheritdoc cref="Hits"/>
    public int Misses { get; private set; }

    /// <summary>The leader's time, Unix milliseconds: the clock, but never before the group's time. Asked once per read, and only if somebody wants to know.</summary>
    public long NowMs => nowMs != 0 ? nowMs : nowMs = Math.Max(groupTimeMs, clock.GetUtcNow().ToUnixTimeMilliseconds());

    /// <param name="table">The segment's data; null while it holds none.</param>
    /// <param name="groupTimeMs">The latest time that the group has seen, Unix milliseconds.</param>
    public void Begin(SegmentTable? table, long groupTimeMs)
    {
        this.table = table;
        this.groupTimeMs = groupTimeMs;
        nowMs = 0;
        Carried = null;
        Hits = Misses = 0;
        if (Expired.Count > 0)
        {
            Expired.Clear();
        }
    }

    /// <summary>The value of a key; false where it is absent or expired. Counts as a look at the key.</summary>
    public bool TryGet(ReadOnlySpan<byte> key, out StoredValue value)
    {
        if (TryPeek(key, out value))
        {
            Hits++;
            table!.Usage?.Touch(key, table.Count);
            return true;
        }

        Misses++;
        return false;
    }

    /// <inheritdoc/>
    public Collection? Open(ReadOnlySpan<byte> key, ValueKind kind, RespWriter reply)
    {
        if (TryGet(key, out var value) && value.Kind != kind)
        {
            reply.Error(Errors.WrongType);
            return null;
        }

        return Open(value, kind);
    }

    /// <summary>Opens a collection that was found by <see cref="TryGet"/> or <see cref="TryPeek"/>.</summary>
    public Collection Open(in StoredValue value, ValueKind kind) => Collection.Read(table, kind, value);

    /// <inheritdoc/>
    public bool TryCharge(Collection collection, long elements)
    {
        var meanBytes = collection.Bytes / Math.Max(1, collection.Count);
        WorkLeft -= (long)Math.Min((double)elements * (ElementWork + meanBytes), int.MaxValue);
        return WorkLeft >= 0;
    }

    /// <summary>A seed for a read that picks at random.</summary>
    public ulong NextSeed()
    {
        randomState ^= (ulong)clock.GetTimestamp();
        return TableHash.Next(ref randomState);
    }

    /// <summary>Answers a part of a value that was found. A large one is lent to the reply, so that it costs neither memory nor time under the segment's lock.</summary>
    public void Answer(ReadOnlySpan<byte> key, in StoredValue value, int start, int length, RespWriter reply)
    {
        if (length > SegmentTable.LargeValueBytes && table!.AcquireLarge(key) is { } lease)
        {
            reply.Bulk(lease, start, length);
            return;
        }

        WorkLeft -= length;
        reply.Bulk(value.Bytes.Slice(start, length));
    }

    /// <summary>As <see cref="TryGet"/>, and does not count.</summary>
    public bool TryPeek(ReadOnlySpan<byte> key, out StoredValue value)
    {
        if (table is null || !table.TryGet(key, out value))
        {
            value = default;
            return false;
        }

        if (value.ExpiresAtMs == 0 || value.ExpiresAtMs > NowMs)
        {
            return true;
        }

        Expired.Add(key.ToArray());
        value = default;
        return false;
    }
}
