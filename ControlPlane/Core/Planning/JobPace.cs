using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>How long moves take on Valkey and Redis, where a server runs one job at a time at full speed, and limits space them.</summary>
internal static class JobPace
{
    /// <summary>A job holds this many seconds of a node's copy rate limit. Smaller jobs would fork the source more often.</summary>
    public const int SecondsOfLimit = 16;

    /// <summary>Counting a job's keys, checking, and confirming its handover.</summary>
    private const double OverheadSeconds = 1;

    /// <param name="rates">The measured bytes per second of each source.</param>
    public static double Seconds(
        IReadOnlyList<Move> moves, MigrationLimits limits, IReadOnlyDictionary<SegmentId, MoveStall> stalls,
        IReadOnlyDictionary<ShardId, double> rates)
    {
        var (nodeLimit, clusterLimit) = (Math.Max(1.0, limits.NodeBytesPerSecond), Math.Max(1.0, limits.ClusterBytesPerSecond));
        var queues = moves.GroupBy(move => (move.From, move.To)).Select(pair => new Queue<Move>(pair)).ToList();
        var (freeAt, restedAt, clusterAt, end) = (new Dictionary<ShardId, double>(), new Dictionary<ShardId, double>(), 0.0, 0.0);
        double StartOf(Move move) => Math.Max(
            Math.Max(clusterAt, restedAt.GetValueOrDefault(move.From)),
            Math.Max(freeAt.GetValueOrDefault(move.From), freeAt.GetValueOrDefault(move.To)));

        while (queues.Where(queue => queue.Count > 0).MinBy(queue => StartOf(queue.Peek())) is { } next)
        {
            var (first, start) = (next.Peek(), StartOf(next.Peek()));
            var (bytes, stallMs) = TakeJob(next, limits, stalls);
            var seconds = OverheadSeconds + (bytes / rates.GetValueOrDefault(first.From, nodeLimit));
            freeAt[first.From] = freeAt[first.To] = start + Math.Max(seconds, bytes / nodeLimit);
            restedAt[first.From] = start + (stallMs / 1000 / MoveStall.MostShareOfTime);
            clusterAt = start + Math.Max(bytes / clusterLimit, seconds / Math.Max(1, limits.MaxConcurrentMoves));
            end = Math.Max(end, start + seconds + (stallMs / 1000));
        }

        return end;
    }

    private static (long Bytes, double StallMs) TakeJob(
        Queue<Move> queue, MigrationLimits limits, IReadOnlyDictionary<SegmentId, MoveStall> stalls)
    {
        var bytes = 0L;
        MoveStall? total = null;
        for (var count = 0; queue.TryPeek(out var move); count++)
        {
            var next = stalls.GetValueOrDefault(move.Segment) is { } stall ? total?.With(stall) ?? stall : total;
            var isFull = count >= limits.BatchSegments || bytes + move.Bytes > SecondsOfLimit * (double)limits.NodeBytesPerSecond
                || next?.SizeMs > next?.JobBudgetMs;
            if (count > 0 && isFull)
            {
                break;
            }

            (bytes, total) = (bytes + queue.Dequeue().Bytes, next);
        }

        return (bytes, total?.TotalMs ?? 0);
    }
}
