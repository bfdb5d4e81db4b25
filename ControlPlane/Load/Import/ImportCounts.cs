using ShardConsole.ControlPlane.Load.History;

namespace ShardConsole.ControlPlane.Load.Import;

/// <summary>
/// Requests per bucket of log time and segment. Begins with buckets of the finest tier and folds them into the next one when the log turns out longer than that tier is
/// kept; what is older than the 5 min tier is kept, before the log's end, is dropped. So its size is bounded whatever the log. Order of the requests does not matter.
/// Not safe for concurrent use.
/// </summary>
internal sealed class ImportCounts(int segments, HistoryOptions options)
{
    /// <summary>Buckets beyond those of the time that is kept: room for wrong timestamps, and so that old ones are dropped many at a time.</summary>
    private const int SpareBuckets = 300;

    private readonly LogDays days = new();
    private Dictionary<long, CountedBucket> buckets = [];
    private HistoryTier tier = HistoryTier.TenSeconds;
    private long tooOld;
    private long apart;

    /// <summary>Counts requests.</summary>
    /// <param name="isRow">Whether a row of the log begins with them; false for what a row counts for later on.</param>
    public void Add(DateTimeOffset at, int segment, long reads, long writes, bool isRow = true)
    {
        if (isRow)
        {
            days.Add(at);
        }

        var start = tier.StartOf(at.ToUnixTimeSeconds());
        if (!buckets.TryGetValue(start, out var bucket))
        {
            MakeRoom();
            start = tier.StartOf(start);
            bucket = buckets.TryGetValue(start, out var folded) ? folded : buckets[start] = new CountedBucket(segments);
        }

        bucket.Add(at, segment, reads, writes, isRow ? 1 : 0);
    }

    /// <summary>What was counted; null when nothing was. Ends the counting.</summary>
    public CountedLog? Close()
    {
        if (buckets.Count == 0)
        {
            return null;
        }

        Cut();
        while (tier < HistoryTier.FiveMinutes && buckets.Values.Max(b => b.Last) - buckets.Values.Min(b => b.First) > options.Retention(tier))
        {
            Fold();
        }

        return new CountedLog(tier, new SortedDictionary<long, CountedBucket>(buckets), tooOld, apart);
    }

    private void MakeRoom()
    {
        while (buckets.Count >= (options.Retention(tier).TotalSeconds / tier.Seconds()) + SpareBuckets)
        {
            if (tier == HistoryTier.FiveMinutes)
            {
                Cut();
                return;
            }

            Fold();
        }
    }

    /// <summary>Drops what does not belong to the log's last stretch.</summary>
    private void Cut()
    {
        var (first, last) = days.Span();
        foreach (var (start, bucket) in buckets.ToList())
        {
            // What a row counts for may come up to a day after it.
            if (LogDays.DayOf(bucket.Last) < first || LogDays.DayOf(bucket.First) > last + LogDays.ApartDays)
            {
                apart += bucket.Rows;
                buckets.Remove(start);
            }
        }

        var before = buckets.Values.Select(b => b.Last).DefaultIfEmpty(DateTimeOffset.MaxValue).Max() - options.Retention(HistoryTier.FiveMinutes);
        foreach (var (start, bucket) in buckets.Where(b => b.Value.Last < before).ToList())
        {
            tooOld += bucket.Rows;
            buckets.Remove(start);
        }
    }

    private void Fold()
    {
        tier = (HistoryTier)((byte)tier + 1);
        var folded = new Dictionary<long, CountedBucket>();
        foreach (var (start, bucket) in buckets)
        {
            if (!folded.TryAdd(tier.StartOf(start), bucket))
            {
                folded[tier.StartOf(start)].Add(bucket);
            }
        }

        buckets = folded;
    }
}
