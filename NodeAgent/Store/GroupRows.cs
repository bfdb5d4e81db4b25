using ShardConsole.NodeAgent.Raft;

namespace ShardConsole.NodeAgent.Store;

/// <summary>
/// One row of a group's log. <paramref name="Last"/> is the last entry that later rows did not replace, <paramref name="LastTerm"/> its term (null: must be read).
/// </summary>
/// <param name="Sequence">Ascending over all rows ever written.</param>
/// <param name="First">First entry.</param>
/// <param name="Slot">The place that holds it.</param>
/// <param name="Capacity">Bytes of that place.</param>
internal readonly record struct LogRow(long Sequence, ulong First, ulong Last, ulong? LastTerm, long Slot, int Capacity);

/// <summary>What the writer must know of a group without reading: which rows hold its log. Follows the database; read anew when a transaction failed.</summary>
internal sealed class GroupRows
{
    /// <summary>Ascending by sequence and by first entry; Last of one is below First of the next.</summary>
    public List<LogRow> Rows { get; } = [];

    /// <summary>
    /// Sequences of the first and last row, as they are written with the hard state; 0 where there is none. Rows of this group outside of them are left over: a row whose end a later
    /// one replaced may outlive that one, and its entries must not come back at the next opening.
    /// </summary>
    public (long First, long Last) Ends => Rows.Count == 0 ? default : (Rows[0].Sequence, Rows[^1].Sequence);

    /// <summary><see cref="Ends"/> as the hard state named them at the opening.</summary>
    public (long First, long Last) RecordedEnds { get; set; }

    /// <summary>Whether a row that the hard state named was not found at the opening.</summary>
    public bool LacksEnds { get; set; }

    /// <summary>As last written.</summary>
    public HardState HardState { get; set; }

    /// <summary>What the store holds of the group beside its log.</summary>
    public HeldRows Held { get; set; }

    /// <summary><see cref="Held"/> as the hard state named it at the opening; null where it is damaged, missing or of an older format.</summary>
    public HeldRows? RecordedHeld { get; set; }

    /// <summary>Last entry at the time when the hard state was last written; the log must reach it.</summary>
    public ulong LastRecorded { get; set; }

    /// <summary>Index of the snapshot mark: the log reaches back at least to the entry behind it.</summary>
    public ulong SnapshotIndex { get; set; }

    /// <summary>Entries before this one are gone, also where a row still holds them.</summary>
    public ulong FirstKept { get; private set; } = 1;

    /// <summary>Term of entry <see cref="FirstKept"/> - 1.</summary>
    public ulong TermBefore { get; private set; }

    /// <summary>Last entry; FirstKept - 1 where there is none.</summary>
    public ulong Last => Rows.Count == 0 ? FirstKept - 1 : Rows[^1].Last;

    /// <summary>The row that holds an entry, and those behind it.</summary>
    public IEnumerable<LogRow> From(ulong index)
    {
        var found = Rows.BinarySearch(new LogRow { Last = index }, Comparer<LogRow>.Create(static (a, b) => a.Last.CompareTo(b.Last)));
        return Rows.Skip(found < 0 ? ~found : found);
    }

    /// <summary>Where the log begins.</summary>
    public void StartAt(ulong firstKept, ulong termBefore) => (FirstKept, TermBefore) = (firstKept, termBefore);

    /// <summary>Adds a row behind all others; rows or ends of rows that it replaces are dropped, whole ones handed to <paramref name="dropped"/>.</summary>
    public void Add(in LogRow row, Action<LogRow> dropped)
    {
        while (Rows.Count > 0 && Rows[^1].First >= row.First)
        {
            dropped(Rows[^1]);
            Rows.RemoveAt(Rows.Count - 1);
        }

        if (Rows.Count > 0 && Rows[^1].Last >= row.First)
        {
            Rows[^1] = Rows[^1] with { Last = row.First - 1, LastTerm = null };
        }

        Rows.Add(row);
    }

    /// <summary>Drops the rows that lie wholly before an entry; each is handed to <paramref name="dropped"/>.</summary>
    public void DropBefore(ulong firstKept, Action<LogRow> dropped)
    {
        var count = Rows.FindIndex(r => r.Last >= firstKept);
        count = count < 0 ? Rows.Count : count;
        for (var i = 0; i < count; i++)
        {
            dropped(Rows[i]);
        }

        Rows.RemoveRange(0, count);
    }
}
