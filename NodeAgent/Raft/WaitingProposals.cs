namespace ShardConsole.NodeAgent.Raft;

/// <summary>
/// Those who wait for the end of proposed entries, oldest first. An entry whose leader lost its leadership is not lost yet: as long as it is in the log it may
/// still be committed, by whoever leads then, and what is applied in its place says which of the two it was. So nobody is told "unknown" before
/// <paramref name="lostWait"/> has passed without a leader of its own telling: a hand-over costs a client no doubt. The waiters' ends
/// are the caller's to call. No clock: time is an argument, in one unit of the caller's choice.
/// </summary>
/// <param name="most">Most that may wait.</param>
/// <param name="lostWait">How long a waiter outlives the leadership under which it was proposed.</param>
internal sealed class WaitingProposals<TWaiter>(int most, long lostWait)
    where TWaiter : class
{
    private readonly Queue<Waiting> waiting = new();
    private long? lostAt;

    // The entries of the oldest waiter that have been taken already.
    private int taken;

    /// <summary>The entries that are waited for.</summary>
    public int Count { get; private set; }

    /// <summary>True where another would be one too many.</summary>
    public bool IsFull => !HasRoomFor(1);

    public bool HasRoomFor(int entries) => Count + entries <= most;

    /// <summary>Adds the waiter of consecutive entries that were just proposed; entries are proposed at rising indices.</summary>
    public void Add(ulong term, ulong index, TWaiter waiter, int count = 1)
    {
        waiting.Enqueue(new Waiting(term, index, count, waiter));
        Count += count;
    }

    /// <summary>
    /// Takes the waiter of the first of the entries that are now applied, or null. Those before it, and one of another term, waited for
    /// entries that can never be committed. That holds for all the remaining entries of a waiter, since each follows the one before it.
    /// </summary>
    /// <param name="count">The leading entries that belong to the waiter; 1 if there is none.</param>
    public TWaiter? Take(ReadOnlySpan<Entry> entries, Action<TWaiter> overwritten, out int count)
    {
        var (term, index) = (entries[0].Term, entries[0].Index);
        count = 1;
        while (waiting.TryPeek(out var first) && first.Index + (ulong)taken <= index)
        {
            if (first.Index + (ulong)taken != index || first.Term != term)
            {
                overwritten(Dequeue().Waiter);
                continue;
            }

            while (count < entries.Length && taken + count < first.Count && entries[count].Term == term)
            {
                count++;
            }

            (taken, Count) = (taken + count, Count - count);
            return taken == first.Count ? Dequeue().Waiter : first.Waiter;
        }

        return null;
    }

    /// <summary>Leadership ended here.</summary>
    public void Left(long now) => lostAt ??= waiting.Count > 0 ? now : null;

    /// <summary>
    /// Leadership begins here, in a later term. What this log still holds waits on; what was cut off it may be in another log, whose owner may lead after this one:
    /// unknown. That is always the newest part, so that indices keep rising.
    /// </summary>
    /// <param name="termOf">The term of an entry of this log; null: it has none there.</param>
    /// <param name="lost">Told for each whose end is not known.</param>
    public void Lead(Func<ulong, ulong?> termOf, Action<TWaiter> lost)
    {
        lostAt = null;
        for (var left = waiting.Count; left > 0; left--)
        {
            var one = Dequeue();
            if (termOf(one.Index) == one.Term)
            {
                Add(one.Term, one.Index, one.Waiter, one.Count);
            }
            else
            {
                lost(one.Waiter);
            }
        }
    }

    /// <summary>Gives up those that have outlived their leadership by the limit.</summary>
    public void Tick(long now, Action<TWaiter> lost)
    {
        if (lostAt is { } at && now - at >= lostWait)
        {
            Clear(lost);
        }
    }

    /// <summary>Gives up all.</summary>
    public void Clear(Action<TWaiter> lost)
    {
        lostAt = null;
        while (waiting.Count > 0)
        {
            lost(Dequeue().Waiter);
        }
    }

    /// <summary>Removes the oldest waiter, and returns it with the entries that it still waits for.</summary>
    private Waiting Dequeue()
    {
        var first = waiting.Dequeue();
        var rest = first with { Index = first.Index + (ulong)taken, Count = first.Count - taken };
        (taken, Count) = (0, Count - rest.Count);
        return rest;
    }

    private readonly record struct Waiting(ulong Term, ulong Index, int Count, TWaiter Waiter);
}
