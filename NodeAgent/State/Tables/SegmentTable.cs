using System.Buffers.Binary;
using System.Runtime.Intrinsics.X86;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>
/// The keys of one segment in one replica, outside the garbage collector's heap. Never locks: the caller holds the segment's lock, and spans that it hands out are valid until
/// the table is next changed. Expiry is data here, never acted on. Spans handed in may point into the table itself.
/// <para>
/// Keys fall into physical buckets, ranges of the key's hash, split one at a time in the order of the hash (linear hashing) whenever they hold more than
/// half a MiB on average: a write does one split at most, and one more for each half MiB that its value is long, so none is slow beside what it copies. Each bucket has its blocks of its own in the <see cref="NativeArena"/>, so that dropping the table
/// frees a few blocks and not its keys.
/// </para>
/// <para>
/// A row is a key or a page of a large <see cref="Collection"/>. Buckets, digests and the observer cover rows; counts, scans and
/// expiry cover keys.
/// </para>
/// </summary>
internal sealed unsafe partial class SegmentTable : IPageSource, IDisposable
{
    /// <summary>Longest key.</summary>
    public const int MaxKeyBytes = 64 << 10;

    /// <summary>Longest value that a table takes; the node's own limit is lower by default.</summary>
    public const int MaxValueBytes = 512 << 20;

    /// <summary>Values over this have a block of their own, and <see cref="AcquireLarge"/> can hold them beyond the lock.</summary>
    public const int LargeValueBytes = 64 << 10;

    /// <summary>Mean bytes per physical bucket above which the next one is split.</summary>
    public const int DefaultSplitBytes = 512 << 10;

    /// <summary>At most 2 to this power buckets.</summary>
    private const int MaxLevel = 16;

    private readonly NativeArena arena;
    private readonly int splitBytes;

    // Buckets at level: those before split have been shared out to next, which has twice as many places; next is null while split is 0.
    private TableBucket* current;
    private TableBucket* next;
    private long currentCapacity;
    private long nextCapacity;
    private int level;
    private int split;

    // Bytes of items and large values: what splitting goes by.
    private long footprint;
    private int walking;
    private bool disposed;

    /// <summary>An empty table, which holds no native memory.</summary>
    /// <param name="arena">Where its memory comes from; null: the process's.</param>
    /// <param name="splitBytes">Mean bytes per bucket above which one is split.</param>
    public SegmentTable(NativeArena? arena = null, int splitBytes = DefaultSplitBytes)
    {
        this.arena = arena ?? NativeArena.Shared;
        this.splitBytes = splitBytes;
    }

    /// <summary>Null, or sees every change.</summary>
    public ITableObserver? Observer { get; set; }

    /// <summary>Null, or the snapshot that is told of every change before it is made.</summary>
    public TableSnapshot? Snapshot { get; set; }

    /// <summary>Of a scratch table: the source of the pages that it has not written itself. The caller holds that one's lock.</summary>
    public IPageSource? Underlay { get; init; }

    /// <summary>Null, or the clients that are blocked on keys of this table.</summary>
    public IKeyListener? Listener { get; set; }

    /// <summary>Null until a client watches a key of this table.</summary>
    public WatchedKeys? Watched { get; set; }

    /// <summary>Timestamp of the last read of a key; 0: none since this node holds it.</summary>
    public long ReadAt { get; set; }

    /// <summary>The group's time of the last write, Unix milliseconds; 0: none since this node holds it.</summary>
    public long WrittenAtMs { get; set; }

    /// <summary>Keys held, expired ones included.</summary>
    public long Count { get; private set; }

    /// <summary>Pages of large collections.</summary>
    public long PageCount { get; private set; }

    /// <summary>Keys and pages.</summary>
    public long RowCount => Count + PageCount;

    /// <summary>Bytes of keys, values and pages.</summary>
    public long DataBytes { get; private set; }

    /// <summary>Keys that have an expiry.</summary>
    public long ExpiringCount { get; private set; }

    /// <summary>Native bytes held, with index, rounding and waste; large values that only a lease still holds are not counted.</summary>
    public long NativeBytes { get; private set; }

    /// <summary>
    /// Number of buckets for which digests are kept: a power of two that doubles as the table grows and falls only when it is cleared. Replicas may differ in it; they compare
    /// at the smaller one.
    /// </summary>
    public int BucketCount => 1 << level;

    /// <summary>Finds a key.</summary>
    public bool TryGet(ReadOnlySpan<byte> key, out StoredValue value)
    {
        var item = FindItem(key);
        value = item is null ? default : TableItem.Stored(item);
        return item is not null;
    }

    /// <summary>
    /// A hint that a key will be looked for soon: fetches its place in the index, and answers the hash for <see cref="ExpectItem"/>. Several such hints in a row cost little more than
    /// one, because the processor does not wait for one to begin the next (group prefetching: Chen, Ailamaki, Gibbons and Mowry, "Improving Hash Join Performance through
    /// Prefetching", ICDE 2004, section 4).
    /// </summary>
    /// <returns>The key's hash; 0: nothing is to be fetched.</returns>
    public ulong ExpectPlace(ReadOnlySpan<byte> key)
    {
        if (!Sse.IsSupported || current is null)
        {
            return 0;
        }

        var hash = TableHash.OfKey(key);
        BucketOf(hash, out var bucketLevel).FetchPlace(hash, bucketLevel);
        return hash;
    }

    /// <summary>The second half of the hint, once the first one had time to take effect: fetches the item that may be the key's.</summary>
    public void ExpectItem(ulong hash)
    {
        if (Sse.IsSupported && current is not null)
        {
            BucketOf(hash, out var bucketLevel).FetchItem(hash, bucketLevel);
        }
    }

    /// <summary>Holds a large value beyond the lock. Null where the key is missing or its value at most <see cref="LargeValueBytes"/>.</summary>
    public LargeValueLease? AcquireLarge(ReadOnlySpan<byte> key)
    {
        var item = FindItem(key);
        return item is not null && TableItem.IsLarge(item) ? new LargeValueLease(arena, TableItem.Large(item)) : null;
    }

    /// <summary>Sets a key, whatever was there. Key and value are within <see cref="MaxKeyBytes"/> and <see cref="MaxValueBytes"/>.</summary>
    /// <param name="room">By how many bytes a large value may grow where it lies (<see cref="TryOverwrite"/>).</param>
    public void Set(ReadOnlySpan<byte> key, ValueKind kind, ReadOnlySpan<byte> value, long expiresAtMs, int room = 0)
    {
        if (Store(key, kind, value, expiresAtMs, room, findsOrphans: true) is { } orphans)
        {
            RemovePages(orphans);
        }
    }

    /// <summary>Sets one key or page and nothing else: the pages of a replaced collection stay. For copying rows between tables.</summary>
    public void SetRow(ReadOnlySpan<byte> key, ValueKind kind, ReadOnlySpan<byte> value, long expiresAtMs, int room = 0) =>
        Store(key, kind, value, expiresAtMs, room, findsOrphans: false);

    /// <summary>Returns null, or the pages of the collection that was replaced.</summary>
    private List<ulong>? Store(
        ReadOnlySpan<byte> key, ValueKind kind, ReadOnlySpan<byte> value, long expiresAtMs, int room, bool findsOrphans)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(key.Length, MaxKeyBytes, nameof(key));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(value.Length, MaxValueBytes, nameof(value));
        BeginChange(key, kind == ValueKind.Page);
        if (current is null)
        {
            current = NewBuckets(1, out currentCapacity);
        }

        var hash = TableHash.OfKey(key);
        ref var bucket = ref BucketOf(hash, out var bucketLevel);
        var before = Account.Of(bucket);
        var large = value.Length > LargeValueBytes ? LargeValue.Create(arena, value, room) : null;
        var valueHash = large is not null ? large->Hash : TableHash.OfValue(value);
        var digest = TableHash.OfItem(hash, kind, valueHash, value.Length, expiresAtMs);
        var place = bucket.Find(hash, key, bucketLevel, kind == ValueKind.Page);
        byte* item;
        List<ulong>? orphans = null;
        TableBucket.Block left = default;
        if (place < 0)
        {
            item = bucket.Reserve(arena, TableItem.Size(key.Length, value.Length, expiresAtMs != 0, large is not null), out left);
            TableItem.Write(item, hash, key, kind, value, large, expiresAtMs);
            bucket.Link(arena, item, hash, bucketLevel);
            if (expiresAtMs != 0)
            {
                bucket.PushExpiry(arena, item);
            }

            DataBytes += key.Length + value.Length;
        }
        else
        {
            item = bucket.At(place);
            orphans = findsOrphans && MayHavePages ? PagesOf(TableItem.Stored(item)) : null;
            DataBytes += value.Length - TableItem.ValueLength(item);
            digest -= TableItem.Digest(item, hash);
            item = FitsInPlace(item, key.Length, value.Length, expiresAtMs, large)
                ? Overwrite(ref bucket, item, kind, value, large, expiresAtMs)
                : Replace(ref bucket, place, hash, key, kind, value, large, expiresAtMs, out left);
        }

        bucket.LargeBytes += large is not null ? large->Capacity : 0;
        bucket.Digest += digest;
        Settle(before, bucket);
        Tell(item);
        left.Return(arena);

        // Of large values only the addresses are moved. Without room of their own several would share a bucket, and a bucket goes to another shard in one piece.
        for (var owed = 1 + (value.Length / splitBytes); owed > 0 && MaybeSplit(); owed--)
        {
        }

        return orphans;
    }

    /// <summary>Changes only the expiry (0: none). False when the key is not there.</summary>
    public bool SetExpiry(ReadOnlySpan<byte> key, long expiresAtMs)
    {
        BeginChange(key);
        var hash = TableHash.OfKey(key);
        var place = FindPlace(hash, key, out var bucket);
        if (place < 0)
        {
            return false;
        }

        var before = Account.Of(*bucket);
        var item = bucket->At(place);
        var valueHash = TableItem.ValueHash(item);
        var kind = TableItem.Kind(item);
        var length = TableItem.ValueLength(item);
        bucket->Digest += TableHash.OfItem(hash, kind, valueHash, length, expiresAtMs) - TableHash.OfItem(hash, kind, valueHash, length, TableItem.ExpiresAt(item));
        TableBucket.Block left = default;
        if (TableItem.Expires(item) && expiresAtMs != 0)
        {
            TableItem.SetExpiresAt(item, expiresAtMs);
            bucket->MoveExpiry(item);
        }
        else if (TableItem.Expires(item) || expiresAtMs != 0)
        {
            var large = TableItem.IsLarge(item) ? TableItem.Large(item) : null;
            if (large is not null)
            {
                // Replacing gives the old item's reference back, and this one is the new item's.
                LargeValue.AddReference(large);
                bucket->LargeBytes += large->Capacity;
            }

            item = Replace(ref *bucket, place, hash, key, kind, TableItem.Value(item), large, expiresAtMs, out left);
        }

        Settle(before, *bucket);
        Tell(item);
        left.Return(arena);
        _ = MaybeSplit();
        return true;
    }

    /// <summary>Removes a key, with its pages. False when it was not there.</summary>
    public bool Remove(ReadOnlySpan<byte> key)
    {
        var orphans = MayHavePages && TryGet(key, out var value) ? PagesOf(value) : null;
        var removed = RemoveRow(key, isPage: false);
        RemovePages(orphans);
        return removed;
    }

    /// <summary>Removes one key or page and nothing else. False when it was not there.</summary>
    public bool RemoveRow(ReadOnlySpan<byte> key, bool isPage)
    {
        BeginChange(key, isPage);
        var hash = TableHash.OfKey(key);
        var place = FindPlace(hash, key, out var bucket, isPage);
        if (place < 0)
        {
            return false;
        }

        var before = Account.Of(*bucket);
        RemoveAt(ref *bucket, place, hash, LevelOf(hash));
        if (isPage)
        {
            Observer?.OnRemovePage(key);
        }
        else
        {
            Observer?.OnRemove(key);
        }

        bucket->MaybeShrink(arena, LevelOf(hash));
        Settle(before, *bucket);
        return true;
    }

    /// <inheritdoc/>
    public ReadOnlySpan<byte> ReadPage(ulong id)
    {
        Span<byte> name = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(name, id);
        var item = FindItem(name, isPage: true);
        if (item is null)
        {
            return Underlay is null ? default : Underlay.ReadPage(id);
        }

        // A binary search would otherwise wait for one cache line after another.
        for (var at = 0; Sse.IsSupported && at < Math.Min(TableItem.Size(item), TreeBalance.PageBytes); at += 64)
        {
            Sse.Prefetch0(item + at);
        }

        return TableItem.Value(item);
    }

    /// <summary>Sets a page, or removes it if there are no bytes.</summary>
    public void WritePage(ulong id, ReadOnlySpan<byte> page)
    {
        Span<byte> name = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(name, id);
        if (!page.IsEmpty)
        {
            SetRow(name, ValueKind.Page, page, 0);
        }
        else if (!RemoveRow(name, isPage: true) && Underlay is not null)
        {
            Observer?.OnRemovePage(name);
        }
    }

    /// <summary>Removes all keys and gives all memory back.</summary>
    public void Clear()
    {
        BeginChange();
        FreeAll();
        Observer?.OnClear();
    }

    /// <summary>Gives all memory back; leases of large values stay good. The observer is not told.</summary>
    public void Dispose()
    {
        FreeAll();
        disposed = true;
    }

    private bool MayHavePages => PageCount > 0 || Underlay is not null;

    private List<ulong>? PagesOf(in StoredValue value) =>
        CollectionValue.HasPages(value) ? CollectionValue.Read(value.Bytes).PageIds(this) : null;

    private void RemovePages(List<ulong>? ids)
    {
        for (var i = 0; i < ids?.Count; i++)
        {
            WritePage(ids[i], []);
        }
    }

    private static bool FitsInPlace(byte* item, int keyLength, int valueLength, long expiresAtMs, LargeValue* large) =>
        TableItem.Expires(item) == (expiresAtMs != 0) && TableItem.IsLarge(item) == (large is not null)
        && TableItem.Size(keyLength, valueLength, expiresAtMs != 0, large is not null) <= TableItem.Size(item);

    private byte* Overwrite(ref TableBucket bucket, byte* item, ValueKind kind, ReadOnlySpan<byte> value, LargeValue* large, long expiresAtMs)
    {
        var old = TableItem.IsLarge(item) ? TableItem.Large(item) : null;
        bucket.LiveBytes -= TableItem.Size(item);
        TableItem.Overwrite(item, kind, value, large);
        bucket.LiveBytes += TableItem.Size(item);
        if (expiresAtMs != 0)
        {
            TableItem.SetExpiresAt(item, expiresAtMs);
            bucket.MoveExpiry(item);
        }

        ReleaseLarge(ref bucket, old);
        return item;
    }

    private byte* Replace(
        ref TableBucket bucket, int place, ulong hash, ReadOnlySpan<byte> key, ValueKind kind, ReadOnlySpan<byte> value, LargeValue* large, long expiresAtMs,
        out TableBucket.Block left)
    {
        var item = bucket.Reserve(arena, TableItem.Size(key.Length, value.Length, expiresAtMs != 0, large is not null), out left);
        var old = bucket.At(place);
        TableItem.Write(item, hash, key, kind, value, large, expiresAtMs);
        bucket.LiveBytes -= TableItem.Size(old);
        if (TableItem.Expires(old))
        {
            bucket.RemoveExpiry(old);
        }

        bucket.Relink(place, item);
        if (expiresAtMs != 0)
        {
            bucket.PushExpiry(arena, item);
        }

        ReleaseLarge(ref bucket, TableItem.IsLarge(old) ? TableItem.Large(old) : null);
        return item;
    }

    /// <summary>Takes an item out; the caller settles the account and gives memory back.</summary>
    private void RemoveAt(ref TableBucket bucket, int place, ulong hash, int bucketLevel)
    {
        var item = bucket.At(place);
        MayCompact = true;
        Usage?.Forget(TableItem.Key(item));
        bucket.Digest -= TableItem.Digest(item, hash);
        DataBytes -= TableItem.KeyLength(item) + TableItem.ValueLength(item);
        if (TableItem.Expires(item))
        {
            bucket.RemoveExpiry(item);
        }

        var large = TableItem.IsLarge(item) ? TableItem.Large(item) : null;
        bucket.Unlink(place, bucketLevel);
        ReleaseLarge(ref bucket, large);
    }

    private void ReleaseLarge(ref TableBucket bucket, LargeValue* large)
    {
        if (large is not null)
        {
            bucket.LargeBytes -= large->Capacity;
            LargeValue.Release(arena, large);
        }
    }

    private void Tell(byte* item)
    {
        Observer?.OnSet(TableItem.Key(item), TableItem.Stored(item));
        Touch(item);
        Listener?.OnSet(TableItem.Key(item), TableItem.Kind(item));
        if (Watched is not null && !TableItem.IsPage(item))
        {
            Watched.OnWritten(TableItem.Key(item));
        }
    }

    private void BeginChange(ReadOnlySpan<byte> key, bool isPage = false)
    {
        BeginChange();
        Snapshot?.BeforeChange(key, isPage);
    }

    private void BeginChange()
    {
        ObjectDisposedException.ThrowIf(disposed, this);
        if (walking > 0)
        {
            throw new InvalidOperationException("A table was changed by the visitor of its own walk.");
        }
    }
}
