using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Load.Intake;

/// <summary>Samples the live load for a <see cref="LoadWindow"/>, in real time. Not safe for concurrent use.</summary>
internal sealed class SampleRecorder(double liveSeconds)
{
    /// <summary>Load is sustained after this many time constants of the live mean: two minutes by default.</summary>
    private const int TimeConstants = 6;

    private const int SamplesPerConstant = 4;
    private const int MaxSamples = (int)(TimeConstants * SamplesPerConstant * LoadWindow.LengthFactor);

    /// <summary>In model time, so that a fast clock does not stretch the wait to hours.</summary>
    private static readonly TimeSpan MaxLasting = TimeSpan.FromMinutes(5);

    private readonly Queue<LoadSample> closed = [];
    private readonly Dictionary<NodeId, double> keyless = [];
    private (long From, long To)? openMs;

    /// <summary>Call it before the report is added to the means.</summary>
    /// <param name="weight">Of the report in <paramref name="cpu"/>.</param>
    public void Add(LoadReport report, double weight, float[] cpu, float[] followerCpu)
    {
        var (startMs, endMs) = (report.BucketUnixMs, report.BucketUnixMs + report.BucketMs);
        var (from, to) = openMs ?? (startMs, endMs);
        var sampleMs = 1000 * liveSeconds / SamplesPerConstant;

        // The reports of one poll end at slightly different times, and belong to one sample.
        var isNextPoll = endMs - to > report.BucketMs / 2 || to - from >= sampleMs + report.BucketMs;
        if (Math.Abs(startMs - to) > Math.Max(2 * report.BucketMs, MaxSamples * sampleMs))
        {
            // After a gap or a step of the clock, the samples say nothing about the last minutes.
            closed.Clear();
            (from, to) = (startMs, endMs);
        }
        else if (isNextPoll && endMs - from > 1.5 * sampleMs)
        {
            closed.Enqueue(Open(cpu, followerCpu));
            from = Math.Min(endMs - 1, Math.Max(to, startMs));
        }

        if (closed.Count > MaxSamples)
        {
            closed.Dequeue();
        }

        openMs = (from, Math.Max(to, endMs));
        var attributed = report.Segments.Sum(load => load.CpuMicros + load.FollowerCpuMicros) / (double)report.BucketMs;
        var rest = Math.Max(0, report.Status.Use.CpuMillicores - attributed);
        keyless[report.Node] = double.Lerp(keyless.GetValueOrDefault(report.Node, rest), rest, weight);
    }

    /// <summary>Null before the first report.</summary>
    public LoadWindow? Window(float[] cpu, float[] followerCpu, double clockFactor)
    {
        var lasting = TimeSpan.FromSeconds(Math.Min(TimeConstants * liveSeconds, MaxLasting.TotalSeconds / clockFactor));
        return openMs is null ? null : new LoadWindow([.. closed, Open(cpu, followerCpu)], lasting);
    }

    private LoadSample Open(float[] cpu, float[] followerCpu) =>
        new(TimeSpan.FromMilliseconds(openMs!.Value.To - openMs.Value.From), [.. cpu], [.. followerCpu])
        {
            Keyless = keyless.ToDictionary(),
        };
}
