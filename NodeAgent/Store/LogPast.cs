using System.Runtime.InteropServices;

namespace ShardConsole.NodeAgent.Store;

/// <summary>What memory keeps of entries whose data are on disk alone: their terms, and how much they are, by runs of entries of one term. One thread.</summary>
internal sealed class LogPast
{
    /// <summary>Bytes after which a run ends, so that a log can be cut at about any place.</summary>
    public const int RunBytes = 64 << 10;

    private readonly List<Run> runs = [];

    /// <summary>Bytes of the entries; after <see cref="DropBefore"/> up to one run more.</summary>
    public long Bytes { get; private set; }

    /// <summary>Adds the entry behind the last one.</summary>
    public void Add(ulong index, ulong term, long bytes)
    {
        Bytes += bytes;
        if (runs.Count > 0 && runs[^1] is var last && last.Term == term && last.Bytes + bytes <= RunBytes)
        {
            runs[^1] = last with { Bytes = last.Bytes + bytes };
            return;
        }

        runs.Add(new Run(index, term, bytes));
    }

    /// <summary>Term of an entry that was added and not dropped.</summary>
    public ulong TermOf(ulong index) => runs[RunOf(index)].Term;

    /// <summary>Forgets the entries before this one, which is at most the one behind the last.</summary>
    public void DropBefore(ulong firstKept)
    {
        var count = RunOf(firstKept);
        foreach (ref readonly var run in CollectionsMarshal.AsSpan(runs)[..Math.Max(0, count)])
        {
            Bytes -= run.Bytes;
        }

        runs.RemoveRange(0, Math.Max(0, count));
    }

    /// <summary>Forgets all.</summary>
    public void Clear()
    {
        runs.Clear();
        Bytes = 0;
    }

    /// <summary>The last run that begins at or before an entry; -1 where there is none.</summary>
    private int RunOf(ulong index)
    {
        var (low, high) = (0, runs.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = runs[middle].First <= index ? (middle + 1, high) : (low, middle);
        }

        return low - 1;
    }

    private readonly record struct Run(ulong First, ulong Term, long Bytes);
}
