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
                field = past.ToField();
            }

            return field;
        }
        finally
        {
            gate.Release();
        }
    }

    public void Dispose() => gate.Dispose();

    // A day at a time, since a week of 16,384 segments has 130 MB.
    private async Task CatchUpAsync(DateTimeOffset now, CancellationToken cancellation)
    {
        until = new[] { until, now.AddDays(-PastLoad.Days), ForecastInput.Floor(history.Oldest ?? now) }.Max();
        while (until < now)
        {
            var end = until.AddDays(1) < now ? until.AddDays(1) : now;
            var frames = await history.ReadDemandAsync(until, end, ForecastInput.Bucket, cancellation);
            var followers = await history.ReadAsync(LoadMetric.FollowerCpu, until, end, ForecastInput.Bucket, cancellation);
            for (var k = 0; k < frames.Starts.Count; k++)
            {
                past.Add(frames.Starts[k], frames.Spans[k], frames.Values[k], followers.Values.ElementAtOrDefault(k) ?? []);
            }

            until = end;
        }
    }
}
