using System.Buffers.Binary;
using System.Runtime.Intrinsics.X86;
using ShardConsole.NodeAgent.Platform.Probes;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>
/// The keys of one segment in one replica, outside the garbage collector's heap. Never locks: the caller holds the segment's lock, and spans that it hands out are valid until
/// the table is next changed. Expiry is data here, never acted on. Spans handed in may point into the table itself.
/// <para>
/// <see cref="BucketDirectory"/> holds the buckets, and <see cref="RowEditor"/> changes their rows. This class tells the observer, the
/// snapshot and waiting clients of each change, and frees a collection's pages with its key.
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
    public static int DefaultSplitBytes => Probe.Threshold(512 << 10, least: 512);

    private BucketDirectory buckets;
    private int walking;
    private bool disposed;

    /// <summary>An empty table, which holds no native memory.</summary>
    /// <param name="arena">Where its memory comes from; null: the process's.</param>
    /// <param name="splitBytes">Mean bytes per bucket above which one is split.</param>
    public SegmentTable(NativeArena? arena = null, int? splitBytes = null) =>
        buckets = new BucketDirectory(arena ?? NativeArena.Shared, splitBytes ?? DefaultSplitBytes);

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

    /// <summary>Null unless this replica leads under an LRU or LFU policy.</summary>
    public KeyUsage? Usage { get; set; }

    /// <summary>Whether rows were removed since the last complete <see cref="Compact"/>.</summary>
    public bool MayCompact { get; private set; }

    /// <summary>Timestamp of the last read of a key; 0: none since this node holds it.</summary>
    public long ReadAt { get; set; }

    /// <summary>The group's time of the last write, Unix milliseconds; 0: none since this node holds it.</summary>
    public long WrittenAtMs { get; set; }

    /// <summary>Keys held, expired ones included.</summary>
    public long Count => buckets.Keys;

    /// <summary>Pages of large collections.</summary>
    public long PageCount => buckets.Pages;

    /// <summary>Keys and pages.</summary>
    public long RowCount => Count + PageCount;

    /// <summary>Bytes of keys, values and pages.</summary>
    public long DataBytes { get; private set; }

    /// <summary>Keys that have an expiry.</summary>
    public long ExpiringCount => buckets.ExpiringKeys;

    /// <summary>Native bytes held, with index, rounding and waste; large values that only a lease still holds are not counted.</summary>
    public long NativeBytes => buckets.NativeBytes;

    /// <summary>
    /// Number of buckets for which digests are kept: a power of two that doubles as the table grows and falls only when it is cleared. Replicas may differ in it; they compare
    /// at the smaller one.
    /// </summary>
    public int BucketCount => buckets.BucketCount;

    /// <summary>Finds a key.</summary>
    public bool TryGet(ReadOnlySpan<byte> key, out StoredValue value) => TryGetRow(key, isPage: false, out value);

    /// <summary>Finds a key or a page.</summary>
    public bool TryGetRow(ReadOnlySpan<byte> key, bool isPage, out StoredValue value)
    {
        var item = buckets.Find(key, isPage);
        value = item is null ? default : TableItem.Stored(item);
        return item is not null;
    }

    /// <summary>
    /// The first of three prefetches for a key's lookup: its bucket. Needs no lock, because it only computes an address. Run each step for
    /// several keys before the next (Chen, Ailamaki, Gibbons and Mowry, "Improving Hash Join Performance through Prefetching", 2004).
    /// </summary>
    public void ExpectBucket(ulong hash)
    {
        if (Sse.IsSupported)
        {
            Sse.Prefetch0(buckets.AddressOf(hash, out _));
        }
    }

    /// <summary>The second prefetch: the key's place in the bucket's index.</summary>
    public void ExpectPlace(ulong hash)
    {
        if (Sse.IsSupported && buckets.IsAllocated)
        {
            buckets.Of(hash, out var bucketLevel).FetchPlace(hash, bucketLevel);
        }
    }

    /// <summary>The third prefetch: the item that may be the key's.</summary>
    public void ExpectItem(ulong hash)
    {
        if (Sse.IsSupported && buckets.IsAllocated)
        {
            buckets.Of(hash, out var bucketLevel).FetchItem(hash, bucketLevel);
        }
    }

    /// <summary>Holds a large value beyond the lock. Null where the key is missing or its value at most <see cref="LargeValueBytes"/>.</summary>
    public LargeValueLease? AcquireLarge(ReadOnlySpan<byte> key)
    {
        var item = buckets.Find(key);
        return item is not null && TableItem.IsLarge(item) ? new LargeValueLease(buckets.Arena, TableItem.Large(item)) : null;
    }

    /// <summary>Sets a key, whatever was there. Key and value are within <see cref="MaxKeyBytes"/> and <see cref="MaxValueBytes"/>.</summary>
    /// <param name="room">By how many bytes a large value may grow where it lies (<see cref="TryOverwrite"/>).</param>
    public void Set(ReadOnlySpan<byte> key, ValueKind kind, ReadOnlySpan<byte> value, long expiresAtMs, int room = 0) =>
        RemovePages(Store(key, new StoredValue(kind, value, expiresAtMs), room, findsOrphans: MayHavePages));

    /// <summary>Sets one key or page and nothing else: the pages of a replaced collection stay. For copying rows between tables.</summary>
    public void SetRow(ReadOnlySpan<byte> key, ValueKind kind, ReadOnlySpan<byte> value, long expiresAtMs, int room = 0) =>
        Store(key, new StoredValue(kind, value, expiresAtMs), room, findsOrphans: false);

    /// <summary>Changes only the expiry (0: none). False when the key is not there.</summary>
    public bool SetExpiry(ReadOnlySpan<byte> key, long expiresAtMs)
    {
        BeginChange(key);
        if (!buckets.IsAllocated)
        {
            return false;
        }

        using (var row = new RowEditor(ref buckets, key, isPage: false))
        {
            if (row.Item is null)
            {
                return false;
            }

            row.SetExpiry(expiresAtMs);
            Observer?.OnSet(TableItem.Key(row.Item), TableItem.Stored(row.Item), old: default);
            Tell(row.Item);
        }

        _ = buckets.MaybeSplit();
        return true;
    }

    /// <summary>Overwrites part of a large value in place, and fills a gap before the part with zeros. The expiry stays.</summary>
    /// <returns>False if nothing changed and the value must be set whole: it is missing, not large, leased, or has no room.</returns>
    public bool TryOverwrite(ReadOnlySpan<byte> key, int offset, ReadOnlySpan<byte> part)
    {
        BeginChange(key);
        if (!buckets.IsAllocated)
        {
            return false;
        }

        using var row = new RowEditor(ref buckets, key, isPage: false);
        var bytesBefore = BytesOf(row.Item);
        if (!row.TryOverwritePart(offset, part))
        {
            return false;
        }

        DataBytes += BytesOf(row.Item) - bytesBefore;
        Observer?.OnSet(TableItem.Key(row.Item), TableItem.Stored(row.Item), old: default);
        Tell(row.Item);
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
        if (!buckets.IsAllocated)
        {
            return false;
        }

        using var row = new RowEditor(ref buckets, key, isPage);
        if (row.Item is null)
        {
            return false;
        }

        Forget(row.Item);
        if (isPage)
        {
            Observer?.OnRemovePage(key);
        }
        else
        {
            Observer?.OnRemove(key);
        }

        row.Remove();
        return true;
    }

    /// <inheritdoc/>
    public ReadOnlySpan<byte> ReadPage(ulong id)
    {
        Span<byte> name = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(name, id);
        var item = buckets.Find(name, isPage: true);
        return item is not null ? TableItem.Value(item) : Underlay is null ? default : Underlay.ReadPage(id);
    }

    /// <summary>Sets a page, or removes it if there are no bytes.</summary>
    public void WritePage(ulong id, ReadOnlySpan<byte> page)
    {
        Span<byte> name = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(name, id);
        if (page.IsEmpty)
        {
            _ = RemoveRow(name, isPage: true);
        }
        else
        {
            SetRow(name, ValueKind.Page, page, 0);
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

    private static int BytesOf(byte* item) => item is null ? 0 : TableItem.KeyLength(item) + TableItem.ValueLength(item);

    /// <summary>Returns null, or the pages of the collection that was replaced.</summary>
    private List<ulong>? Store(ReadOnlySpan<byte> key, in StoredValue value, int room, bool findsOrphans)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(key.Length, MaxKeyBytes, nameof(key));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(value.Bytes.Length, MaxValueBytes, nameof(value));
        BeginChange(key, value.Kind == ValueKind.Page);
        buckets.Allocate();
        List<ulong>? orphans;
        using (var row = new RowEditor(ref buckets, key, value.Kind == ValueKind.Page))
        {
            orphans = findsOrphans && row.Item is not null ? PagesOf(TableItem.Stored(row.Item)) : null;
            Observer?.OnSet(key, value, row.Item is null ? default : TableItem.Stored(row.Item));
            DataBytes += key.Length + value.Bytes.Length - BytesOf(row.Item);
            row.Set(value, room);
            Tell(row.Item);
        }

        // A split moves only the addresses of large values. Each gets a bucket of its own, because a bucket migrates in one piece.
        for (var owed = 1 + (value.Bytes.Length / buckets.SplitBytes); owed > 0 && buckets.MaybeSplit(); owed--)
        {
        }

        return orphans;
    }

    /// <summary>Called before an item is removed.</summary>
    private void Forget(byte* item)
    {
        MayCompact = true;
        Usage?.Forget(TableItem.Key(item));
        DataBytes -= BytesOf(item);
    }

    private void FreeAll()
    {
        if (Snapshot is { } snapshot)
        {
            // The snapshot takes the buckets over, so that clearing or dropping this table copies nothing.
            var heir = new SegmentTable(buckets.Arena, buckets.SplitBytes);
            (heir.buckets, buckets, Snapshot) = (buckets, heir.buckets, null);
            snapshot.Inherit(heir);
        }

        buckets.Free();
        DataBytes = 0;
    }

    private void Tell(byte* item)
    {
        if (Usage is not null && !TableItem.IsPage(item))
        {
            Usage.Touch(TableItem.Key(item), Count);
        }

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
