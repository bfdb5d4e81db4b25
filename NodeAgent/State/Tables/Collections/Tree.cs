namespace ShardConsole.NodeAgent.State.Tables.Collections;

/// <summary>
/// A sequence of elements as a counted B+ tree: access by rank or by key takes logarithmic time. Ranks start at 0, and must be in range.
/// A tree is either sorted by unique keys, bytewise (<see cref="Put"/>), or positional, with empty keys (<see cref="Insert"/>).
/// Arguments may point into the tree itself.
/// </summary>
internal sealed class Tree(PageBuffer pages)
{
    // The last descent: each page from the root down, and the position in it.
    private (ulong Id, int At)[] path = new (ulong, int)[4];
    private int depth;
    private PageImage root;

    // Summed from the root on first use, which an access by key never makes.
    private long? knownCount;

    public long Count => knownCount ??= Root.ElementsBefore(Root.Count);

    internal bool IsChanged { get; set; }

    internal PageBuffer Pages => pages;

    internal Page Root => root.View;

    /// <summary>The largest leaf that may be the root.</summary>
    internal int RootLeafBytes { get; set; } = TreeBalance.PageBytes;

    public Element At(long rank)
    {
        var leaf = Descend(rank);
        return leaf[path[depth].At];
    }

    /// <summary>Up to <paramref name="count"/> elements, ascending from a rank. The rank may be past the end.</summary>
    public ElementCursor Range(long first, long count) => new(this, first, Math.Min(count, Count - first), step: 1);

    /// <summary>Up to <paramref name="count"/> elements, descending from a rank. The rank may be -1.</summary>
    public ElementCursor Reverse(long last, long count) => new(this, last, Math.Min(count, last + 1), step: -1);

    public bool TryGet(scoped ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        var leaf = Descend(key, out var found);
        value = found ? leaf[path[depth].At].Value : default;
        return found;
    }

    /// <summary>The number of elements whose key is less than <paramref name="key"/>.</summary>
    public long Rank(ReadOnlySpan<byte> key) => Rank(key, out _);

    /// <inheritdoc cref="Rank(ReadOnlySpan{byte})"/>
    public long Rank(ReadOnlySpan<byte> key, out bool found)
    {
        _ = Descend(key, out found);
        long rank = path[depth].At;
        for (var level = 0; level < depth; level++)
        {
            rank += PageAt(level).ElementsBefore(path[level].At);
        }

        return rank;
    }

    /// <summary>Adds or replaces an element of a sorted tree. True if the key is new.</summary>
    public bool Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var leaf = Descend(key, out var found);
        Splice(leaf, new Element(key, value), replaces: found);
        return !found;
    }

    /// <summary>Removes an element of a sorted tree. False if there is none.</summary>
    public bool Remove(ReadOnlySpan<byte> key)
    {
        var leaf = Descend(key, out var found);
        if (found)
        {
            Commit(PageImage.Without(leaf, path[depth].At, path[depth].At + 1), -1, hasShrunk: true);
        }

        return found;
    }

    /// <summary>Inserts into a positional tree, before a rank from 0 to <see cref="Count"/>.</summary>
    public void Insert(long rank, ReadOnlySpan<byte> value) => InsertElement(rank, new Element([], value));

    /// <summary>Replaces an element's value. Its key stays.</summary>
    public void Replace(long rank, ReadOnlySpan<byte> value)
    {
        var leaf = Descend(rank);
        Splice(leaf, new Element(leaf[path[depth].At].Key, value), replaces: true);
    }

    /// <summary>Removes up to <paramref name="count"/> elements from a rank on, a leaf at a time.</summary>
    public void RemoveRange(long first, long count)
    {
        for (var left = Math.Min(count, Count - first); left > 0;)
        {
            var leaf = Descend(first);
            var at = path[depth].At;
            var removed = (int)Math.Min(left, leaf.Count - at);
            Commit(PageImage.Without(leaf, at, at + removed), -removed, hasShrunk: true);
            left -= removed;
        }
    }

    internal void InsertElement(long rank, in Element element) => Splice(Descend(rank, mayBeEnd: true), element, replaces: false);

    internal void Load(ReadOnlySpan<byte> rootPage)
    {
        root.Release();
        root = PageImage.CopyOf(rootPage);
        (knownCount, IsChanged) = (null, false);
    }

    /// <summary>Fills this empty tree with a copy of another, page by page.</summary>
    internal void CopyFrom(Tree source) => (root, knownCount, IsChanged) = (Copy(source, source.Root), source.Count, true);

    internal Page ReadPage(ulong id) => pages.Read(id);

    /// <summary>The leaf that holds a rank, and its parent, which is empty if the leaf is the root.</summary>
    internal Page Seek(long rank, out int at, out Page parent, out int parentAt)
    {
        var leaf = Descend(rank);
        at = path[depth].At;
        parent = depth > 0 ? PageAt(depth - 1) : default;
        parentAt = depth > 0 ? path[depth - 1].At : 0;
        return leaf;
    }

    private Page PageAt(int level) => level == 0 ? Root : pages.Read(path[level].Id);

    private Page Descend(long rank, bool mayBeEnd = false)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((ulong)rank, (ulong)Count + (mayBeEnd ? 1UL : 0), nameof(rank));
        var (elements, at) = (Count, 0);
        var page = Root;
        for (depth = 0; !page.IsLeaf; page = Enter(page, at))
        {
            // Counting from the nearer end makes pushes and pops cheap at both.
            if (rank < elements / 2)
            {
                for (at = 0; rank >= page.ChildCount(at); at++)
                {
                    rank -= page.ChildCount(at);
                }
            }
            else
            {
                for (at = page.Count - 1, rank -= elements - page.ChildCount(at); rank < 0;)
                {
                    rank += page.ChildCount(--at);
                }
            }

            elements = page.ChildCount(at);
        }

        path[depth].At = (int)rank;
        return page;
    }

    private Page Descend(scoped ReadOnlySpan<byte> key, out bool found)
    {
        var page = Root;
        for (depth = 0; !page.IsLeaf;)
        {
            var at = page.LowerBound(key, 1, out var isBound);
            page = Enter(page, isBound ? at : at - 1);
        }

        path[depth].At = page.LowerBound(key, 0, out found);
        return page;
    }

    private Page Enter(scoped in Page parent, int at)
    {
        if (depth + 1 == path.Length)
        {
            Array.Resize(ref path, 2 * path.Length);
        }

        path[depth].At = at;
        return pages.Read(path[++depth].Id = parent.ChildId(at));
    }

    private void Splice(in Page leaf, in Element element, bool replaces)
    {
        var at = path[depth].At;
        var image = PageImage.Join(leaf, at, element, leaf, replaces ? at + 1 : at);
        Commit(image, replaces ? 0 : 1, hasShrunk: image.Length < leaf.Bytes.Length);
    }

    /// <summary>Replaces the leaf of the last descent, and updates its ancestors.</summary>
    private void Commit(PageImage page, long added, bool hasShrunk)
    {
        (knownCount, IsChanged) = (knownCount + added, true);
        for (var level = depth - 1; level >= 0; level--)
        {
            var parent = PageAt(level);
            if (!TreeBalance.Store(pages, parent, path[level].At, page, hasShrunk, out page))
            {
                AddToCounts(level, added);
                return;
            }

            hasShrunk = page.Length < parent.Bytes.Length;
        }

        var settled = TreeBalance.SettleRoot(pages, page, RootLeafBytes);
        root.Release();
        root = settled;
    }

    private void AddToCounts(int lowest, long added)
    {
        for (var level = 0; level <= lowest && added != 0; level++)
        {
            var image = level == 0 ? root : pages.Edit(path[level].Id);
            image.SetChild(path[level].At, path[level + 1].Id, image.View.ChildCount(path[level].At) + added);
        }
    }

    private PageImage Copy(Tree source, in Page page)
    {
        var image = PageImage.CopyOf(page.Bytes);
        for (var i = 0; !page.IsLeaf && i < page.Count; i++)
        {
            var child = Copy(source, source.ReadPage(page.ChildId(i)));
            var id = pages.NewId();
            pages.Write(id, child);
            image.SetChild(i, id, page.ChildCount(i));
        }

        return image;
    }
}
