namespace ShardConsole.NodeAgent.State.Tables.Collections;

/// <summary>
/// Splits and merges the pages of a <see cref="Tree"/>. Replicas compare pages byte by byte, so these rules are part of the protocol:
/// changing one needs a new command level.
/// </summary>
internal static class TreeBalance
{
    /// <summary>A larger page is split, so a larger element has a leaf to itself. One write rewrites about one page per level.</summary>
    public const int PageBytes = 1024;

    private const int MergeBytes = PageBytes / 4;

    /// <summary>
    /// Stores the new content of a parent's child, and takes ownership of it. True if pages were split, merged or removed:
    /// <paramref name="newParent"/> then replaces the parent. Otherwise the caller updates the ancestors' counts.
    /// </summary>
    public static bool Store(PageBuffer pages, in Page parent, int at, PageImage child, bool hasShrunk, out PageImage newParent)
    {
        var id = parent.ChildId(at);
        if (child.View.Count == 0)
        {
            child.Release();
            pages.Remove(id);
            newParent = PageImage.Without(parent, at, at + 1);
            return true;
        }

        if (MustSplit(child.View))
        {
            newParent = PageImage.Without(parent, at, at + 1);
            _ = Insert(pages, ref newParent, at, parent[at].Key, id, child);
            return true;
        }

        pages.Write(id, child);
        newParent = default;
        return hasShrunk && child.Length < MergeBytes
            && (TryMerge(pages, parent, at + 1, out newParent) || TryMerge(pages, parent, at, out newParent));
    }

    /// <summary>Adds or removes levels at the top. Takes ownership of the root, and returns the new one.</summary>
    /// <param name="leafBytes">The largest leaf that may be the root, which is stored in the key's value.</param>
    public static PageImage SettleRoot(PageBuffer pages, PageImage root, int leafBytes)
    {
        while (root.View.IsLeaf ? root.Length > leafBytes : MustSplit(root.View))
        {
            var parent = PageImage.Inner(root.View.Level + 1);
            _ = Insert(pages, ref parent, 0, [], pages.NewId(), root);
            root = parent;
        }

        while (root.View is { IsLeaf: false, Count: 1 } top && pages.Read(top.ChildId(0)) is { Bytes.Length: <= PageBytes } child)
        {
            var lifted = PageImage.CopyOf(child.Bytes);
            pages.Remove(top.ChildId(0));
            root.Release();
            root = lifted;
        }

        if (root.View.Count > 0)
        {
            return root;
        }

        root.Release();
        return default;
    }

    // An inner page keeps two children however long their keys are, so the height stays logarithmic.
    private static int LeastEntries(in Page page) => page.IsLeaf ? 1 : 2;

    private static bool MustSplit(in Page page) => page.Bytes.Length > PageBytes && page.Count >= 2 * LeastEntries(page);

    /// <summary>Adds a child to its parent, split as often as needed. Returns the number of entries added.</summary>
    private static int Insert(PageBuffer pages, ref PageImage parent, int at, ReadOnlySpan<byte> lowerBound, ulong id, PageImage child)
    {
        var page = child.View;
        if (!MustSplit(page))
        {
            var larger = WithChild(parent.View, at, at, lowerBound, id, page);
            parent.Release();
            parent = larger;
            pages.Write(id, child);
            return 1;
        }

        var cut = LeastEntries(page);
        while (cut < page.Count - LeastEntries(page) && page.Start(cut) < page.Entries.Length / 2)
        {
            cut++;
        }

        // The shortest prefix that separates two leaves keeps long keys out of inner pages.
        var key = page[cut].Key;
        var separator = page.IsLeaf ? key[..Math.Min(key.Length, key.CommonPrefixLength(page[cut - 1].Key) + 1)] : key;
        var added = Insert(pages, ref parent, at, lowerBound, id, PageImage.Without(page, cut, page.Count));
        added += Insert(pages, ref parent, at + added, separator, pages.NewId(), PageImage.Without(page, 0, cut));
        child.Release();
        return added;
    }

    /// <summary>Merges the child at <paramref name="at"/> into the one before it, if both exist and fit one page.</summary>
    private static bool TryMerge(PageBuffer pages, in Page parent, int at, out PageImage newParent)
    {
        newParent = default;
        if (at == 0 || at == parent.Count)
        {
            return false;
        }

        var (leftId, rightId) = (parent.ChildId(at - 1), parent.ChildId(at));
        var left = pages.Read(leftId);
        var right = pages.Read(rightId);

        // An inner page's first key may be stale; the parent has its real lower bound.
        var first = right.IsLeaf ? right[0] : new Element(parent[at].Key, right[0].Value);
        if (left.Bytes.Length + right.Bytes.Length + first.Key.Length - right[0].Key.Length > PageBytes)
        {
            return false;
        }

        var merged = PageImage.Join(left, left.Count, first, right, 1);
        newParent = WithChild(parent, at - 1, at + 1, parent[at - 1].Key, leftId, merged.View);
        pages.Write(leftId, merged);
        pages.Remove(rightId);
        return true;
    }

    private static PageImage WithChild(in Page parent, int from, int to, ReadOnlySpan<byte> lowerBound, ulong id, in Page child)
    {
        Span<byte> value = stackalloc byte[Page.ChildBytes];
        Page.WriteChild(value, id, child.ElementsBefore(child.Count));
        return PageImage.Join(parent, from, new Element(lowerBound, value), parent, to);
    }
}
