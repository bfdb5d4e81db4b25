using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Collections;

/// <summary>Consecutive elements of a list or a sorted set.</summary>
internal readonly record struct RankRange(long First, long Count)
{
    /// <summary>Resolves inclusive indexes as LRANGE does: a negative one counts from the end, and both are clipped.</summary>
    public static RankRange OfIndexes(long start, long stop, long size)
    {
        var first = Math.Max(0, start < 0 ? start + size : start);
        var last = Math.Min(size - 1, stop < 0 ? stop + size : stop);
        return first > last ? default : new(first, last - first + 1);
    }

    /// <summary>Up to <paramref name="count"/> elements at one end.</summary>
    public static RankRange AtEnd(long count, long size, bool isTail) => new RankRange(0, size).Slice(0, count, isTail);

    /// <summary>Skips <paramref name="offset"/> elements from one end, and keeps up to <paramref name="count"/>.</summary>
    public RankRange Slice(long offset, long count, bool fromTail)
    {
        var kept = Math.Min(count, Count - offset);
        return kept <= 0 ? default : new(fromTail ? First + Count - offset - kept : First + offset, kept);
    }

    public ElementCursor In(Collection collection, bool isReversed = false) =>
        isReversed ? collection.Items.Reverse(First + Count - 1, Count) : collection.Items.Range(First, Count);
}
