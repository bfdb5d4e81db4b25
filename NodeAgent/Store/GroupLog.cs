using System.Runtime.InteropServices;
using ShardConsole.NodeAgent.Raft;

namespace ShardConsole.NodeAgent.Store;

/// <summary>
/// The persisted log of one group. Its newest entries are in memory; of older ones that were applied, <see cref="Release"/> leaves only terms and sizes, and the store has to be asked for
/// them where a follower is that far behind. The driver changes it on the raft loop thread after the store has committed the same change. One thread.
/// </summary>
internal sealed class GroupLog : ILogReader
{
    /// <summary>Bookkeeping counted per entry beside its data.</summary>
    public const int EntryOverheadBytes = 48;

    // Invariant: entries[head + i].Index == FirstInMemory + i; what is before head is gone and waits for the list to be compacted.
    private readonly List<Entry> entries = [];
    private readonly LogPast past = new();
    private IReadOnlyList<Entry> fetched = [];
    private int head;
    private ulong termBefore;

    /// <summary>An empty log behind a snapshot mark.</summary>
    public GroupLog(HardState hardState, SnapshotMark snapshot)
    {
        InitialHardState = hardState;
        Snapshot = snapshot;
        StartAt(snapshot.Index + 1, snapshot.Term);
    }

    /// <inheritdoc/>
    public HardState InitialHardState { get; private set; }

    /// <inheritdoc/>
    public ConfigurationState InitialConfiguration => Snapshot.Configuration;

    /// <inheritdoc/>
    public SnapshotMark Snapshot { get; private set; }

    /// <inheritdoc/>
    public ulong FirstIndex { get; private set; }

    /// <summary>First entry whose data are in memory; LastIndex + 1 where there is none.</summary>
    public ulong FirstInMemory { get; private set; }

    /// <inheritdoc/>
    public ulong LastIndex => FirstInMemory + (ulong)(entries.Count - head) - 1;

    /// <summary>Entries of the log.</summary>
    public int Count => (int)(LastIndex + 1 - FirstIndex);

    /// <summary>Bytes of the log: data of its entries, plus <see cref="EntryOverheadBytes"/> each. Up to <see cref="LogPast.RunBytes"/> too much where it was truncated.</summary>
    public long Bytes => past.Bytes + BytesInMemory;

    /// <summary>The part of <see cref="Bytes"/> that is in memory.</summary>
    public long BytesInMemory { get; private set; }

    /// <summary>The entry that was last asked for and is not in memory; 0: none since <see cref="Lend"/>.</summary>
    public ulong Missing { get; private set; }

    /// <inheritdoc/>
    public ulong? TermOf(ulong index)
    {
        if (index + 1 == FirstIndex)
        {
            return termBefore;
        }

        return index < FirstIndex || index > LastIndex ? null
            : index < FirstInMemory ? past.TermOf(index) : At(index).Term;
    }

    /// <inheritdoc/>
    public IReadOnlyList<Entry> Read(ulong from, ulong to, long maxBytes)
    {
        if (from < FirstIndex || from > LastIndex || from >= to)
        {
            return [];
        }

        if (from >= FirstInMemory)
        {
            return Page(entries, head + (int)(from - FirstInMemory), Math.Min(to, LastIndex + 1) - from, maxBytes);
        }

        if (fetched.Count > 0 && from >= fetched[0].Index && from <= fetched[^1].Index)
        {
            return Page(fetched, (int)(from - fetched[0].Index), Math.Min(to, fetched[^1].Index + 1) - from, maxBytes);
        }

        Missing = from;
        return [];
    }

    /// <summary>Gives the data of applied entries out of memory, oldest first, while more than so many bytes are held.</summary>
    /// <param name="applied">Entries up to this one were applied here: they are committed, and never replaced.</param>
    /// <param name="keepBytes">For followers that are a little behind.</param>
    public void Release(ulong applied, long keepBytes)
    {
        while (BytesInMemory > keepBytes && FirstInMemory <= applied && head < entries.Count)
        {
            ref readonly var entry = ref CollectionsMarshal.AsSpan(entries)[head];
            var bytes = entry.Data.Length + EntryOverheadBytes;
            past.Add(entry.Index, entry.Term, bytes);
            DropFirst(bytes);
        }

        Compact();
    }

    /// <summary>
    /// Takes entries, contiguous, that the store has read because they were <see cref="Missing"/>. They stay until others are. When they were read all of them had been released: others may have
    /// been replaced since.
    /// </summary>
    public void Lend(IReadOnlyList<Entry> read)
    {
        fetched = read;
        Missing = 0;
    }

    /// <summary>Takes over a hard state that was persisted.</summary>
    public void SetHardState(HardState hardState) => InitialHardState = hardState;

    /// <summary>Appends entries that were persisted, contiguous; a suffix from the first one's index on is replaced. They must neither leave a gap nor replace what was released.</summary>
    public void Append(IReadOnlyList<Entry> appended)
    {
        if (appended.Count == 0)
        {
            return;
        }

        var at = appended[0].Index;
        if (at < FirstInMemory || at > LastIndex + 1)
        {
            throw new InvalidOperationException($"Entries from index {at} do not fit a log of {FirstIndex} to {LastIndex}, of which those before {FirstInMemory} stay.");
        }

        RemoveFrom(at);
        foreach (ref readonly var entry in appended.InPlace())
        {
            if (entry.Index != LastIndex + 1)
            {
                throw new InvalidOperationException($"Entry {entry.Index} does not follow entry {LastIndex}.");
            }

            entries.Add(entry);
            BytesInMemory += entry.Data.Length + EntryOverheadBytes;
        }
    }

    /// <summary>Drops the entries before <paramref name="firstKept"/>, which is at most <see cref="LastIndex"/> + 1.</summary>
    public void TruncateBefore(ulong firstKept)
    {
        if (firstKept <= FirstIndex)
        {
            return;
        }

        termBefore = TermOf(firstKept - 1) ?? throw new InvalidOperationException($"Truncation before {firstKept} passes the end of the log at {LastIndex}.");
        FirstIndex = firstKept;
        if (firstKept < FirstInMemory)
        {
            past.DropBefore(firstKept);
            return;
        }

        past.Clear();
        fetched = [];
        while (FirstInMemory < firstKept)
        {
            DropFirst(entries[head].Data.Length + EntryOverheadBytes);
        }

        Compact();
    }

    /// <summary>Names a newer place from which a lagging follower starts; the entries stay.</summary>
    public void SetSnapshot(SnapshotMark mark) => Snapshot = mark;

    /// <summary>Forgets all entries and goes on behind a snapshot that was taken from the leader.</summary>
    public void Install(SnapshotMark mark)
    {
        entries.Clear();
        past.Clear();
        Lend([]);
        (head, BytesInMemory, Snapshot) = (0, 0, mark);
        StartAt(mark.Index + 1, mark.Term);
    }

    /// <summary>Sets where an empty log begins when entries behind or before the snapshot mark were kept.</summary>
    internal void StartAt(ulong firstIndex, ulong term) => (FirstIndex, FirstInMemory, termBefore) = (firstIndex, firstIndex, term);

    private static IReadOnlyList<Entry> Page(IReadOnlyList<Entry> from, int first, ulong most, long maxBytes)
    {
        var found = from.InPlace().Slice(first, (int)most);
        var (taken, bytes) = (0, 0L);
        while (taken < found.Length && ((bytes += found[taken].Data.Length) <= maxBytes || taken == 0))
        {
            taken++;
        }

        return found[..taken].ToArray();
    }

    private Entry At(ulong index) => entries[head + (int)(index - FirstInMemory)];

    private void DropFirst(int bytes)
    {
        BytesInMemory -= bytes;
        entries[head++] = default;
        FirstInMemory++;
    }

    private void Compact()
    {
        if (head > 64 && head > entries.Count / 2)
        {
            entries.RemoveRange(0, head);
            head = 0;
        }
    }

    private void RemoveFrom(ulong index)
    {
        for (var i = LastIndex; i >= index; i--)
        {
            BytesInMemory -= At(i).Data.Length + EntryOverheadBytes;
            entries.RemoveAt(entries.Count - 1);
        }
    }
}
