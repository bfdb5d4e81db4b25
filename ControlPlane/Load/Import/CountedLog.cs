using ShardConsole.ControlPlane.Load.History;

namespace ShardConsole.ControlPlane.Load.Import;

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

    /// <summary>The stretches whose load is unknown, ascending.</summary>
    public IReadOnlyList<LogGap> Gaps { get; } = LogGaps.Of(Tier, Buckets);
}
