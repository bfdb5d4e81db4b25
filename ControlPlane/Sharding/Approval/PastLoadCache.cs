using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Keeps the <see cref="PastLoad"/> in step with the history. Safe for concurrent use.</summary>
internal sealed class PastLoadCache(HistoryStore history) : IDisposable
{
    private readonly SemaphoreSlim gate = new(1, 1);
    private PastLoad past = new(0);
    private LoadField? field;
    private DateTimeOffset until;
    private long sources;

    /// <summary>The periods up to the last whole five minutes; null without any history.</summary>
    public async Task<LoadField?> ReadAsync(ScoreBoard board, CancellationToken cancellation)
    {
        await gate.WaitAsync(cancellation);
        try
        {
            var (now, version) = (ForecastInput.Floor(board.MadeAt), history.ReadSourcesVersion());

            // An import changes the history behind what was read.
            if (version != sources || past.SegmentCount != board.Map.SegmentCount || now < until - ForecastInput.Bucket)
            {
                (past, field, until, sources) = (new PastLoad(board.Map.SegmentCount), null, default, version);
            }

            if (now > until)
            {
                await CatchUpAsync(now, cancellation);
                field = past.ToField(FollowerShares(board.Field));
            }

            return field;
        }
        finally
        {
            gate.Release();
        }
    }

    public void Dispose() => gate.Dispose();

    // The followers' history may be shorter than the leaders', as after an import.
    private static double[] FollowerShares(LoadField outlook)
    {
        double Sum(LoadRole role, int segment) => outlook.Means(role, segment).ToArray().Sum();
        (double Lead, double Follow)[] sums =
            [.. Enumerable.Range(0, outlook.SegmentCount).Select(s => (Sum(LoadRole.Lead, s), Sum(LoadRole.Follow, s)))];
        var usual = sums.Sum(sum => sum.Follow) / Math.Max(1e-9, sums.Sum(sum => sum.Lead));
        return Array.ConvertAll(sums, sum => sum.Lead > 0 ? sum.Follow / sum.Lead : usual);
    }

    // A day at a time, since a week of 16,384 segments has 130 MB.
    private async Task CatchUpAsync(DateTimeOffset now, CancellationToken cancellation)
    {
        until = new[] { until, now.AddDays(-PastLoad.Days), ForecastInput.Floor(history.Oldest ?? now) }.Max();
        while (until < now)
        {
            var end = until.AddDays(1) < now ? until.AddDays(1) : now;
            var frames = await history.ReadDemandAsync(until, end, ForecastInput.Bucket, cancellation);
            foreach (var (start, span, loads) in frames.Starts.Zip(frames.Spans, frames.Values))
            {
                past.Add(start, span, loads);
            }

            until = end;
        }
    }
}
