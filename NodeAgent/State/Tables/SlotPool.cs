namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>
/// Which places for rows of the log are free. A place is a blob that is never deleted while the log needs its like: the next row of its size is written over the old one, so a commit
/// writes the pages of its entries and no others, and SQLite moves nothing. Places come in sizes that fill whole pages, or an eighth, a quarter, a half of one.
/// Pure: it follows the database. Not thread-safe.
/// </summary>
/// <param name="pageBytes">SQLite's page.</param>
internal sealed class SlotPool(int pageBytes)
{
    // sqlite.org/fileformat2.html, section 1.6: what a leaf spends on itself and on each cell, and what an overflow page spends.
    private const int LeafBytes = 8;
    private const int CellBytes = 34;
    private const int OverflowBytes = 4;

    private readonly SortedDictionary<int, Stack<long>> free = [];
    private long lastId;

    /// <summary>Bytes of all free places.</summary>
    public long FreeBytes { get; private set; }

    /// <summary>The smallest size that holds so many bytes: at most a quarter of the pages too many.</summary>
    public int CapacityFor(int bytes)
    {
        for (var parts = 8; parts > 0; parts /= 2)
        {
            var capacity = ((pageBytes - LeafBytes) / parts) - CellBytes;
            if (bytes <= capacity)
            {
                return capacity;
            }
        }

        var whole = pageBytes - LeafBytes - CellBytes;
        var more = pageBytes - OverflowBytes;
        var pages = (bytes - whole + more - 1) / more;
        var step = 1;
        while (pages / step >= 8)
        {
            step *= 2;
        }

        return whole + ((pages + step - 1) / step * step * more);
    }

    /// <summary>A place for so many bytes; <c>IsNew</c>: there was none free, and it has to be made.</summary>
    public (long Id, int Capacity, bool IsNew) Take(int bytes)
    {
        var wanted = CapacityFor(bytes);
        foreach (var (capacity, ids) in free)
        {
            if (capacity > 3 * wanted)
            {
                break;
            }

            if (capacity >= wanted && ids.TryPop(out var id))
            {
                FreeBytes -= capacity;
                return (id, capacity, false);
            }
        }

        return (++lastId, wanted, true);
    }

    /// <summary>A place that nobody needs any more, or one that was found.</summary>
    public void Give(long id, int capacity)
    {
        if (!free.TryGetValue(capacity, out var ids))
        {
            free[capacity] = ids = new Stack<long>();
        }

        ids.Push(id);
        FreeBytes += capacity;
        Know(id);
    }

    /// <summary>A place that is in use.</summary>
    public void Know(long id) => lastId = Math.Max(lastId, id);

    /// <summary>A free place to delete, while more than so many bytes are free: of the size of which most is.</summary>
    public (long Id, int Capacity)? TakeSurplus(long keptBytes)
    {
        if (FreeBytes <= keptBytes)
        {
            return null;
        }

        var (capacity, ids) = free.MaxBy(f => (long)f.Key * f.Value.Count);
        FreeBytes -= capacity;
        return (ids.Pop(), capacity);
    }

    /// <summary>Forgets everything.</summary>
    public void Clear()
    {
        free.Clear();
        (FreeBytes, lastId) = (0, 0);
    }
}
