using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Lists;

/// <summary>The linear search of LPOS, LINSERT and LREM.</summary>
internal static class ListSearch
{
    /// <summary>The ranks of an element's occurrences, in the order in which they are found.</summary>
    /// <param name="limit">The most ranks to return.</param>
    /// <param name="skip">How many occurrences to pass over first.</param>
    /// <param name="maxVisited">The most elements to compare.</param>
    public static List<long> Find(
        Collection list, ReadOnlySpan<byte> element, bool fromTail, long limit, long skip = 0, long maxVisited = long.MaxValue)
    {
        var ranks = new List<long>();
        var elements = RankRange.AtEnd(maxVisited, list.Count, fromTail).In(list, fromTail);
        for (var visited = 0L; ranks.Count < limit && elements.MoveNext(); visited++)
        {
            if (elements.Current.Value.SequenceEqual(element) && skip-- <= 0)
            {
                ranks.Add(fromTail ? list.Count - 1 - visited : visited);
            }
        }

        return ranks;
    }
}
