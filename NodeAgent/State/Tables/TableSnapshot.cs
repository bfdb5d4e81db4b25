using System.Buffers.Binary;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>
/// Reads a table as it was at one moment while writes continue. The scan runs in hash order. Before a key ahead of the scan first
/// changes, its old value is queued and the key is marked, so that the scan skips it. Each key is therefore read exactly once.
/// Pages are read on demand, so each one's old content is saved until the snapshot is disposed.
/// All calls need the segment's lock.
/// </summary>
internal sealed class TableSnapshot : IPageSource, IDisposable
{
    /// <summary>Approximate heap cost of a mark, and of a queued key beyond its bytes.</summary>
    private const int EntryBytes = 56;

    private readonly SnapshotBudget budget;
    private readonly HashSet<UInt128> changed = [];
    private readonly Queue<OldValue> queued = new();
    private readonly Dictionary<ulong, byte[]> oldPages = [];
    private readonly bool hasPages;

    // Null once nothing more is read from it.
    private SegmentTable? table;
    private bool isScanned;
    private bool ownsTable;

    // Keys with a lower hash have been scanned.
    private ulong cursor;

    /// <param name="table">Must not have another snapshot.</param>
    public TableSnapshot(SegmentTable table, SnapshotBudget budget)
    {
        (this.table, this.budget, Count) = (table, budget, table.Count);
        hasPages = table.PageCount > 0;
        table.Snapshot = this;
    }

    /// <summary>Keys at the moment of the snapshot, including expired ones that were not deleted yet.</summary>
    public long Count { get; }

    /// <summary>Visits one queued old value. False if there is none.</summary>
    public bool TryReadQueued(KeyVisitor visit)
    {
        if (!queued.TryDequeue(out var old))
        {
            return false;
        }

        budget.Release(EntryBytes + old.Key.Length + old.Value.Length);
        _ = visit(old.Key, new StoredValue(old.Kind, old.Value, old.ExpiresAtMs));
        return true;
    }

    /// <summary>Scans about <paramref name="maxBytes"/> further. False if the scan had already ended; old values may be queued.</summary>
    public bool TryScan(int maxBytes, KeyVisitor visit)
    {
        if (isScanned)
        {
            return false;
        }

        long bytes = 0;
        ulong? lastHash = null, nextHash = null;
        table!.ScanRange(cursor, ulong.MaxValue, (key, in value) =>
        {
            // The cursor cannot point between two keys with the same hash.
            if (lastHash is { } last && TableHash.OfKey(key) is var hash && hash != last)
            {
                nextHash = hash;
                return false;
            }

            if (changed.Count == 0 || !changed.Contains(TableHash.OfValue(key)))
            {
                _ = visit(key, value);
            }

            bytes += EntryBytes + key.Length + value.Bytes.Length;
            lastHash ??= bytes >= maxBytes ? TableHash.OfKey(key) : null;
            return true;
        });
        cursor = nextHash ?? 0;
        if (nextHash is null)
        {
            EndScan();
        }

        return true;
    }

    /// <inheritdoc/>
    public ReadOnlySpan<byte> ReadPage(ulong id) => oldPages.TryGetValue(id, out var old) ? old : table!.ReadPage(id);

    /// <summary>The table calls this before it sets, alters or removes a key or a page.</summary>
    public void BeforeChange(ReadOnlySpan<byte> key, bool isPage)
    {
        if (isPage)
        {
            SavePage(BinaryPrimitives.ReadUInt64LittleEndian(key));
            return;
        }

        if (isScanned || budget.IsExceeded || TableHash.OfKey(key) < cursor || !changed.Add(TableHash.OfValue(key)))
        {
            return;
        }

        if (budget.TryReserve(EntryBytes) && table!.TryGet(key, out var old)
            && budget.TryReserve(EntryBytes + key.Length + old.Bytes.Length))
        {
            queued.Enqueue(new OldValue(key.ToArray(), old.Kind, old.Bytes.ToArray(), old.ExpiresAtMs));
        }
    }

    /// <summary>The table is being cleared or dropped, and hands over its memory instead of freeing it.</summary>
    public void Inherit(SegmentTable content) => (table, ownsTable) = (content, true);

    public void Dispose()
    {
        EndScan();
        Detach();
        queued.Clear();
        budget.Release(oldPages.Values.Sum(page => (long)EntryBytes + page.Length));
        oldPages.Clear();
    }

    // A page that does not exist yet is saved as empty, so that its later versions are not.
    private void SavePage(ulong id)
    {
        if (hasPages && !budget.IsExceeded && !oldPages.ContainsKey(id) && table!.ReadPage(id) is var page
            && budget.TryReserve(EntryBytes + page.Length))
        {
            oldPages.Add(id, page.ToArray());
        }
    }

    private void EndScan()
    {
        isScanned = true;
        budget.Release((long)EntryBytes * changed.Count);
        changed.Clear();
        changed.TrimExcess();
        if (!hasPages)
        {
            Detach();
        }
    }

    private void Detach()
    {
        if (ownsTable)
        {
            table?.Dispose();
        }
        else
        {
            table?.Snapshot = null;
        }

        table = null;
    }

    private readonly record struct OldValue(byte[] Key, ValueKind Kind, byte[] Value, long ExpiresAtMs);
}

/// <summary>Limits the memory of a set of snapshots. Writes never wait for it: the snapshots become invalid instead. Thread-safe.</summary>
internal sealed class SnapshotBudget(long maxBytes)
{
    private long usedBytes;
    private volatile bool exceeded;

    public long MaxBytes => maxBytes;

    /// <summary>Once true, it stays true, and what the snapshots return must be discarded.</summary>
    public bool IsExceeded => exceeded;

    public bool TryReserve(long bytes)
    {
        if (Interlocked.Add(ref usedBytes, bytes) > maxBytes)
        {
            exceeded = true;
        }

        return !exceeded;
    }

    public void Release(long bytes) => Interlocked.Add(ref usedBytes, -bytes);
}
