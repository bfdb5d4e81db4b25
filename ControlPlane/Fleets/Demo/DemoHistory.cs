using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Fleets.Demo;

/// <summary>Generates the history that a cluster under a load would have measured.</summary>
internal static class DemoHistory
{
    /// <summary>Bytes of a request beside its value.</summary>
    private const int RequestBytes = 40;

    private static readonly LoadMetric[] Metrics =
        [LoadMetric.Cpu, LoadMetric.Reads, LoadMetric.Writes, LoadMetric.BytesIn, LoadMetric.BytesOut, LoadMetric.FollowerCpu];

    /// <summary>Frames of 5 min and 1 h over [from, to), an hour at a time; both are whole hours.</summary>
    /// <param name="cost">Microseconds of a read, of a write, and of a write for a follower.</param>
    /// <param name="pace">Model seconds in a second: the faster, the fewer requests make a frame, and the more their number varies.</param>
    public static IEnumerable<List<FrameRow>> Of(
        Func<DateTimeOffset, double[]> ratesAt, SeededNoise noise, DateTimeOffset from, DateTimeOffset to, int segments, DemoOptions options, (double Read, double Write, double Follow) cost, double pace, long source)
    {
        for (var hour = from; hour < to; hour = hour.AddHours(1))
        {
            var rows = new List<FrameRow>();
            var hourly = Array.ConvertAll(Metrics, _ => new MetricFrame(segments));
            for (var at = hour; at < hour.AddHours(1); at = at.AddMinutes(5))
            {
                var frames = Frames(ratesAt, noise, at, segments, options, cost, pace);
                for (var m = 0; m < Metrics.Length; m++)
                {
                    hourly[m].Add(frames[m]);
                    rows.Add(Row(HistoryTier.FiveMinutes, Metrics[m], at, source, frames[m]));
                }
            }

            rows.AddRange(Metrics.Select((metric, m) => Row(HistoryTier.Hour, metric, hour, source, hourly[m])));
            yield return rows;
        }
    }

    private static MetricFrame[] Frames(
        Func<DateTimeOffset, double[]> ratesAt, SeededNoise noise, DateTimeOffset at, int segments, DemoOptions options, (double Read, double Write, double Follow) cost, double pace)
    {
        var seconds = HistoryTier.FiveMinutes.Seconds();
        var rates = ratesAt(at.AddSeconds(seconds / 2.0));
        var frames = Array.ConvertAll(Metrics, _ => new MetricFrame(segments));
        for (var i = 0; i < segments; i++)
        {
            var expected = Math.Max(0, rates[i] * noise.NoiseOf(i, at.ToUnixTimeSeconds())) * seconds / pace;
            var writes = noise.CountOf(i, at.ToUnixTimeSeconds(), expected * options.WriteShare) * pace / seconds;
            var reads = noise.CountOf(i + segments, at.ToUnixTimeSeconds(), expected * (1 - options.WriteShare)) * pace / seconds;
            var ops = reads + writes;
            double[] values =
            [
                ((reads * cost.Read) + (writes * cost.Write)) / 1000, reads, writes, (ops * RequestBytes) + (writes * options.ValueBytes),
                reads * options.ValueBytes, writes * cost.Follow / 1000,
            ];
            for (var m = 0; m < values.Length; m++)
            {
                frames[m].Add(i, values[m], seconds, covers: true);
            }
        }

        return frames;
    }

    private static FrameRow Row(HistoryTier tier, LoadMetric metric, DateTimeOffset start, long source, MetricFrame frame) =>
        new() { Tier = (byte)tier, Metric = (byte)metric, Start = start.ToUnixTimeSeconds(), Source = source, Data = frame.Encode(metric) };
}
