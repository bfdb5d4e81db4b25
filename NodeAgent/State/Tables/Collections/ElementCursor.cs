namespace ShardConsole.NodeAgent.State.Tables.Collections;

/// <summary>Enumerates a range of a <see cref="Tree"/> with foreach. The collection and its table must not change meanwhile.</summary>
internal ref struct ElementCursor(Tree tree, long rank, long count, int step)
{
    private long next = rank;
    private Page leaf;
    private Page parent;
    private int at;
    private int parentAt;

    /// <summary>The number of elements still to come.</summary>
    public long Count { get; private set; } = Math.Max(0, count);

    public readonly Element Current => leaf[at] is var entry && HiddenKeyBytes > 0 ? new(entry.Key[HiddenKeyBytes..], entry.Value) : entry;

    internal int HiddenKeyBytes { get; init; }

    public readonly ElementCursor GetEnumerator() => this;

    public bool MoveNext()
    {
        if (Count == 0)
        {
            return false;
        }

        at += step;
        if ((uint)at >= (uint)leaf.Count)
        {
            NextLeaf();
        }

        (next, Count) = (next + step, Count - 1);
        return true;
    }

    private void NextLeaf()
    {
        parentAt += step;
        if ((uint)parentAt >= (uint)parent.Count)
        {
            leaf = tree.Seek(next, out at, out parent, out parentAt);
            return;
        }

        leaf = tree.ReadPage(parent.ChildId(parentAt));
        at = step > 0 ? 0 : leaf.Count - 1;
    }
}
