using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;

namespace ShardConsole.ControlPlane.Prediction.Scores;

/// <summary>Reads the past segment sizes that <see cref="MemoryGrowth"/> extrapolates.</summary>
internal sealed class SizeHistory(HistoryStore history)
{
    private Dictionary<(DateTimeOffset Start, TimeSpan Width), SizeSample> cache = [];

    /// <returns>For each of <see cref="MemoryGrowth.Intervals"/>, its samples, oldest first.</returns>
    public async Task<IReadOnlyList<IReadOnlyList<SizeSample>>> ReadAsync(DateTimeOffset now, CancellationToken cancellation)
    {
        var (all, used) = (new List<List<SizeSample>>(), new Dictionary<(DateTimeOffset, TimeSpan), SizeSample>());
        foreach (var interval in MemoryGrowth.Intervals)
        {
            // The width of a stored frame, so that a sample is one row.
            var width = TimeSpan.FromMinutes(interval.TotalMinutes switch { >= 60 => 60, >= 5 => 5, _ => 1 });
            all.Add([]);
            for (var age = MemoryGrowth.SamplesPerInterval; age > 0; age--)
            {
                var start = new DateTimeOffset(now.UtcTicks - (now.UtcTicks % width.Ticks), TimeSpan.Zero) - (age * interval);
                if (!cache.TryGetValue((start, width), out var sample))
                {
                    var read = await history.ReadMeasuredAsync(LoadMetric.DataBytes, start, start + width, width, cancellation);
                    sample = new SizeSample(start + (width / 2), read.Values.FirstOrDefault() ?? []);
                }

                all[^1].Add(used[(start, width)] = sample);
            }
        }

        cache = used;
        return all;
    }
}
