using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;

namespace ShardConsole.ControlPlane.Load.Import;

/// <summary>The cluster's measured CPU and request costs of the last day, read incrementally. One caller at a time.</summary>
internal sealed class MeasuredTotals(HistoryStore history)
{
    private const HistoryTier Tier = HistoryTier.FiveMinutes;

    /// <summary>A whole day, so that a peak of some hours does not decide the median.</summary>
    private const int RetainedSeconds = 24 * 3600;

    /// <summary>With fewer of the segments reported, the sum is not the cluster's load.</summary>
    private const double MinCoverage = 0.9;

    /// <summary>A burst of seconds can raise two buckets, and would decide the median of a few.</summary>
    private const int MinBuckets = 12;

    /// <summary>Load that has just risen by more than this factor has no sustained level yet.</summary>
    private const double MaxRise = 2;

    private readonly Dictionary<long, double> buckets = [];
    private readonly Dictionary<long, double> liveSamples = [];
    private readonly List<CostSample> costs = [];
    private long readUntil;

    /// <summary>At most one for each bucket.</summary>
    public IReadOnlyList<CostSample> Costs => costs;

    /// <summary>Reads the buckets that were completed since the last call, and samples the sustained load.</summary>
    /// <param name="since">Earlier buckets are not needed.</param>
    public async Task UpdateAsync(DateTimeOffset since, DateTimeOffset now, LiveLoad? live, CancellationToken cancellation)
    {
        var end = Tier.StartOf(now.ToUnixTimeSeconds());
        var start = Math.Max(Math.Max(readUntil, end - RetainedSeconds), Tier.StartOf(since.ToUnixTimeSeconds()));
        if (start < end)
        {
            var matrix = await history.ReadMeasuredAsync(
                LoadMetric.Cpu, DateTimeOffset.FromUnixTimeSeconds(start), DateTimeOffset.FromUnixTimeSeconds(end),
                TimeSpan.FromSeconds(Tier.Seconds()), cancellation);
            foreach (var (at, column) in matrix.Starts.Zip(matrix.Values))
            {
                Store(buckets, at.ToUnixTimeSeconds(), column);
            }

            readUntil = end;
        }

        if (live?.Window(clockFactor: 1) is { IsComplete: true } window)
        {
            SampleSustainedLoad(window, end);
        }

        costs.RemoveAll(sample => sample.At.ToUnixTimeSeconds() is var at && (at >= end || at < end - RetainedSeconds));
        if (live?.MeasuredCost is { } cost)
        {
            costs.Add(new CostSample(now, cost));
        }

        foreach (var at in buckets.Keys.Union(liveSamples.Keys).Where(at => at < end - RetainedSeconds).ToList())
        {
            buckets.Remove(at);
            liveSamples.Remove(at);
        }
    }

    /// <summary>The buckets that began since a moment. Until enough of them have load, the sustained load stands in.</summary>
    public Dictionary<long, double> Since(DateTimeOffset moment)
    {
        var from = moment.ToUnixTimeSeconds();
        var complete = buckets.Where(b => b.Key >= from).ToDictionary();
        return complete.Values.Count(load => load >= ImportCorrection.IdleMillicores) >= MinBuckets
            ? complete : liveSamples.Where(s => s.Key >= Tier.StartOf(from)).ToDictionary();
    }

    /// <summary>The same, or else the few buckets that there are, as just after a restart.</summary>
    public Dictionary<long, double> AllSince(DateTimeOffset moment) =>
        Since(moment) is { Count: > 0 } known
            ? known : buckets.Where(b => b.Key >= Tier.StartOf(moment.ToUnixTimeSeconds())).ToDictionary();

    private void SampleSustainedLoad(LoadWindow window, long at)
    {
        static double Total(LoadSample sample) => sample.Sum(LoadRole.Lead, Enumerable.Range(0, sample.Cpu.Length));
        var sustained = window.ReachedFor(window.Lasting, Total);
        if (Total(window.Newest) <= MaxRise * Total(sustained))
        {
            Store(liveSamples, at, sustained.Cpu);
        }
    }

    private static void Store(Dictionary<long, double> totals, long at, float[] column)
    {
        var (sum, reported) = (0.0, 0);
        foreach (var value in column)
        {
            (sum, reported) = float.IsNaN(value) ? (sum, reported) : (sum + value, reported + 1);
        }

        if (reported >= MinCoverage * column.Length)
        {
            totals[at] = sum;
        }
    }
}

/// <param name="Cost">Microseconds per request.</param>
internal readonly record struct CostSample(DateTimeOffset At, (double Read, double Write, double Follow) Cost);
