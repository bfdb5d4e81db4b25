using System.Buffers;

namespace ShardConsole.NodeAgent.State.Tables.Collections;

/// <summary>
/// An open hash, set, list, sorted set or stream; docs/design/request-path.md says which parts each type uses. Changes reach the table
/// only with <see cref="Save"/>. Instances are pooled: dispose each exactly once, before the segment's lock is released.
/// </summary>
internal sealed class Collection : IDisposable
{
    private const int MaxPooled = 8;
    private const int RetainedBytes = 16 << 10;

    [ThreadStatic]
    private static Stack<Collection>? pool;

    private readonly PageBuffer pages = new();
    private readonly ArrayBufferWriter<byte> header = new();
    private ArrayBufferWriter<byte> name = new();
    private ArrayBufferWriter<byte> encoded = new();
    private SegmentTable? table;
    private bool mustSave;

    private Collection() => (Items, Fields) = (new Tree(pages), new FieldMap(new Tree(pages)));

    public ValueKind Kind { get; private set; }

    /// <summary>False for an absent key, which reads as an empty collection, and for a replacement that is not saved yet.</summary>
    public bool Exists { get; private set; }

    /// <summary>Unix milliseconds; 0 if the key does not expire.</summary>
    public long ExpiresAtMs { get; private set; }

    /// <summary>The ordered elements of a list, a sorted set or a stream.</summary>
    public Tree Items { get; }

    /// <summary>The fields of a hash, the members of a set, or a sorted set's index by member.</summary>
    public FieldMap Fields { get; }

    public long Count => Math.Max(Items.Count, Fields.Count);

    /// <summary>The approximate stored size of the elements.</summary>
    public long Bytes => pages.Bytes + Items.Root.Bytes.Length + Fields.Tree.Root.Bytes.Length;

    /// <summary>A few bytes about the collection as a whole, such as a stream's last id.</summary>
    public ReadOnlySpan<byte> Header
    {
        get => header.WrittenSpan;
        set
        {
            header.ResetWrittenCount();
            header.Write(value);
            mustSave = true;
        }
    }

    /// <summary>Opens a value for reading.</summary>
    /// <param name="value">The default value is an absent key.</param>
    public static Collection Read(IPageSource? source, ValueKind kind, in StoredValue value) => Open(source, kind, value, 0);

    /// <summary>An empty collection for an intermediate result. It cannot be saved.</summary>
    public static Collection Scratch(ValueKind kind) => Open(null, kind, default, 0);

    /// <summary>Opens a key's value for changing. Do not change one key through two instances at once.</summary>
    /// <param name="value">The default value is an absent key.</param>
    /// <param name="nowMs">The log entry's time.</param>
    public static Collection Edit(SegmentTable table, ReadOnlySpan<byte> key, ValueKind kind, in StoredValue value, long nowMs)
    {
        var time = (ulong)nowMs;
        var collection = Open(table, kind, value, TableHash.OfKey(key) ^ TableHash.Next(ref time));
        collection.table = table;
        collection.name.Write(key);
        return collection;
    }

    /// <summary>An empty collection that replaces the key's value, of whatever type, when it is saved.</summary>
    public static Collection Create(SegmentTable table, ReadOnlySpan<byte> key, ValueKind kind, long expiresAtMs, long nowMs)
    {
        var collection = Edit(table, key, kind, default, nowMs);
        (collection.ExpiresAtMs, collection.mustSave) = (expiresAtMs, true);
        return collection;
    }

    /// <summary>The elements of any type from a rank on: the fields of a hash or set, and the items of the others.</summary>
    public ElementCursor Elements(long first) =>
        Kind is ValueKind.Hash or ValueKind.Set ? Fields.Range(first, Count) : Items.Range(first, Count);

    /// <summary>Fills this empty collection with a copy of another.</summary>
    public void CopyFrom(Collection source)
    {
        Header = source.Header;
        Items.CopyFrom(source.Items);
        Fields.Load([], source.Fields.IsPacked);
        Fields.Tree.CopyFrom(source.Fields.Tree);
    }

    /// <summary>Writes the changes, if any, to the table. An empty collection's key is deleted, unless it is a stream.</summary>
    public void Save()
    {
        if (!mustSave && !Items.IsChanged && !Fields.Tree.IsChanged)
        {
            return;
        }

        var target = table ?? throw new InvalidOperationException("The collection was opened for reading.");
        pages.Flush(target);
        if (Items.Root.Count > 0 || Fields.Tree.Root.Count > 0 || Kind == ValueKind.Stream)
        {
            Store(target);
        }
        else
        {
            _ = Exists ? target.RemoveRow(name.WrittenSpan, isPage: false) : target.Remove(name.WrittenSpan);
            (Exists, ExpiresAtMs) = (false, 0);
        }

        mustSave = Items.IsChanged = Fields.Tree.IsChanged = false;
    }

    /// <summary>Discards unsaved changes.</summary>
    public void Dispose()
    {
        pages.Close();
        Items.Load([]);
        Fields.Load([], isPacked: true);
        table = null;
        name = Emptied(name);
        encoded = Emptied(encoded);
        if ((pool ??= []).Count < MaxPooled)
        {
            pool.Push(this);
        }
    }

    private static Collection Open(IPageSource? source, ValueKind kind, in StoredValue value, ulong idSeed)
    {
        var collection = pool is { Count: > 0 } free ? free.Pop() : new Collection();
        var stored = CollectionValue.Read(value.Bytes);
        collection.pages.Open(source, idSeed, stored.Revision, stored.PageBytes);
        collection.Items.Load(stored.Items);
        collection.Fields.Load(stored.Fields, isPacked: !stored.AreFieldsHashed);
        collection.Header = stored.Header;
        (collection.Kind, collection.Exists, collection.ExpiresAtMs) = (kind, value.Kind == kind, value.ExpiresAtMs);
        collection.mustSave = false;
        return collection;
    }

    private static ArrayBufferWriter<byte> Emptied(ArrayBufferWriter<byte> buffer)
    {
        buffer.ResetWrittenCount();
        return buffer.Capacity > RetainedBytes ? new() : buffer;
    }

    private void Store(SegmentTable target)
    {
        encoded.ResetWrittenCount();
        new CollectionValue
        {
            Revision = pages.Revision,
            PageBytes = pages.Bytes,
            AreFieldsHashed = !Fields.IsPacked,
            Header = Header,
            Items = Items.Root.Bytes,
            Fields = Fields.Tree.Root.Bytes,
        }.Write(encoded);

        // Set would free the pages of the old value, which are still this collection's if it was opened from it.
        if (Exists)
        {
            target.SetRow(name.WrittenSpan, Kind, encoded.WrittenSpan, ExpiresAtMs);
        }
        else
        {
            target.Set(name.WrittenSpan, Kind, encoded.WrittenSpan, ExpiresAtMs);
        }

        Exists = true;
    }
}
