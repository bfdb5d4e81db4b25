using System.Runtime.InteropServices;

namespace ShardConsole.NodeAgent.Raft;

/// <summary>Reads lists of entries in place. A commit carries hundreds, and each is looked at a dozen times on its way: one call of an interface for each look, with a copy, is a tenth of what a write costs.</summary>
internal static class EntryLists
{
    /// <summary>The entries as they stand, valid until the list changes. Only a list of a kind that the log does not hand out is copied.</summary>
    public static ReadOnlySpan<Entry> InPlace(this IReadOnlyList<Entry> entries) => entries switch
    {
        ArraySegment<Entry> slice => slice.AsSpan(),
        List<Entry> list => CollectionsMarshal.AsSpan(list),
        Entry[] array => array,
        _ => entries.ToArray(),
    };

    /// <summary>Sum of the bytes of data.</summary>
    public static long DataBytes(this ReadOnlySpan<Entry> entries)
    {
        var bytes = 0L;
        foreach (ref readonly var entry in entries)
        {
            bytes += entry.Data.Length;
        }

        return bytes;
    }
}
