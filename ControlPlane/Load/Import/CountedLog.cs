using ShardConsole.ControlPlane.Load.History;

namespace ShardConsole.ControlPlane.Load.Import;

/// <summary>Requests per segment in one bucket of log time.</summary>
internal sealed class CountedBucket(int segments)
{
    /// <summary>Reads by segment.</summary>
    public long[] Reads { get; } = new long[segments];

    /// <summary>Writes by segment.</summary>
    public long[] Writes { get; } = new long[segments];

    /// <summary>Time of the first request.</summary>
    public DateTimeOffset First { get; private set; } = DateTimeOffset.MaxValue;

    /// <summary>Time of the last request.</summary>
    public DateTimeOffset Last { get; private set; } = DateTimeOffset.MinValue;

    /// <summary>Rows of the log that fell into it: one row may count for many requests, also of later buckets.</summary>
    public long Rows { get; private set; }

    /// <summary>Counts requests of one moment.</summary>
    public void Add(DateTimeOffset at, int segment, long reads, long writes, int rows)
    {
        Reads[segment] += reads;
        Writes[segment] += writes;
        Rows += rows;
        Cover(at, at);
    }

    /// <summary>Adds another bucket.</summary>
    public void Add(CountedBucket other)
    {
        for (var i = 0; i < Reads.Length; i++)
        {
            Reads[i] += other.Reads[i];
            Writes[i] += other.Writes[i];
        }

        Rows += other.Rows;
        Cover(other.First, other.Last);
    }

    private void Cover(DateTimeOffset from, DateTimeOffset to)
    {
        First = from < First ? from : First;
        Last = to > Last ? to : Last;
    }
}

/// <summary>A log as it goes into the history: its last stretch, never longer than the 5 min tier is kept.</summary>
/// <param name="Tier">Length of the buckets.</param>
/// <param name="Buckets">By their starts, Unix seconds of log time; at least one.</param>
/// <param name="TooOld">Rows that were left out because they are older than the history would keep them.</param>
/// <param name="Apart">Rows that were left out because they stand apart from the rest of the log: their clock is wrong.</param>
internal sealed record CountedLog(HistoryTier Tier, SortedDictionary<long, CountedBucket> Buckets, long TooOld, long Apart)
{
    /// <summary>Time of the first request.</summary>
    public DateTimeOffset First { get; } = Buckets.First().Value.First;

    /// <summary>Time of the last request.</summary>
    public DateTimeOffset Last { get; } = Buckets.Last().Value.Last;
}
