using System.Buffers;
using ShardConsole.NodeAgent.Platform.Primitives;

namespace ShardConsole.NodeAgent.State.Tables.Collections;

/// <summary>
/// What a collection's key stores. A small collection is all here; of a large one, the roots of its trees are.
/// <para>
/// Persisted: flags (1 byte); if it has pages, their revision and total size (varints); then the header, the root of the items and the
/// root of the fields, each after its length (varint).
/// </para>
/// </summary>
internal readonly ref struct CollectionValue
{
    private const byte PagedFlag = 1;
    private const byte HashedFlag = 2;

    public ulong Revision { get; init; }

    public long PageBytes { get; init; }

    public bool AreFieldsHashed { get; init; }

    public ReadOnlySpan<byte> Header { get; init; }

    public ReadOnlySpan<byte> Items { get; init; }

    public ReadOnlySpan<byte> Fields { get; init; }

    public static bool HasPages(in StoredValue value) =>
        value.Kind != ValueKind.String && !value.Bytes.IsEmpty && (value.Bytes[0] & PagedFlag) != 0;

    /// <summary>No bytes are an empty collection.</summary>
    public static CollectionValue Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var flags = reader.U8();
        var isPaged = (flags & PagedFlag) != 0;
        return new CollectionValue
        {
            AreFieldsHashed = (flags & HashedFlag) != 0,
            Revision = isPaged ? reader.Varint() : 0,
            PageBytes = isPaged ? (long)reader.Varint() : 0,
            Header = reader.Bytes(int.MaxValue),
            Items = reader.Bytes(int.MaxValue),
            Fields = reader.Bytes(int.MaxValue),
        };
    }

    public void Write(IBufferWriter<byte> to)
    {
        var isPaged = !new Page(Items).IsLeaf || !new Page(Fields).IsLeaf;
        to.U8((byte)((isPaged ? PagedFlag : 0) | (AreFieldsHashed ? HashedFlag : 0)));
        if (isPaged)
        {
            to.Varint(Revision);
            to.Number(PageBytes);
        }

        to.Bytes(Header);
        to.Bytes(Items);
        to.Bytes(Fields);
    }

    /// <summary>The ids of all its pages. Leaves are not read, and a missing page is skipped, so a damaged key can be deleted.</summary>
    public List<ulong> PageIds(IPageSource pages)
    {
        var ids = new List<ulong>();
        AddChildren(new Page(Items), pages, ids);
        AddChildren(new Page(Fields), pages, ids);
        return ids;
    }

    private static void AddChildren(in Page page, IPageSource pages, List<ulong> ids)
    {
        for (var i = 0; !page.IsLeaf && i < page.Count; i++)
        {
            ids.Add(page.ChildId(i));
            if (page.Level > 1)
            {
                AddChildren(new Page(pages.ReadPage(page.ChildId(i))), pages, ids);
            }
        }
    }
}
