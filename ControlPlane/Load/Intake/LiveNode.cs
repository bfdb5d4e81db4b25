using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Load.Intake;

/// <summary>What a node's reports say of its process as a whole. Not safe for concurrent use.</summary>
internal sealed class LiveNode(TimeProvider realTime)
{
    private readonly NodeBase keyless = new();
    private readonly Saturation detector = new();
    private SaturationMark mark;
    private (double Millicores, long At, TimeSpan ValidFor) latest = (double.NaN, 0, TimeSpan.Zero);

    /// <summary>A moving mean; null before the first report.</summary>
    public NodeUse? Use { get; private set; }

    /// <inheritdoc cref="MemberLoad.LatestMillicores"/>
    public double LatestMillicores => realTime.GetElapsedTime(latest.At) <= latest.ValidFor ? latest.Millicores : double.NaN;

    public double BaseMillicores => keyless.Millicores;

    public bool IsSaturated => mark.IsSet;

    public bool DetectSaturation(LoadReport report, double capacity) =>
        detector.Add(new CpuReading(report.BucketUnixMs, report.BucketMs, report.Status.Use.CpuMillicores, Attributed(report)), capacity);

    /// <param name="weight">Of this report in the moving means.</param>
    public void Add(LoadReport report, double weight, bool isSaturated)
    {
        var use = report.Status.Use;
        keyless.Add(report.Sequence * report.BucketMs, report.BucketMs, use.CpuMillicores - Attributed(report));

        // Reports of a second are noisy, and are smoothed to about one poll.
        var smoothed = Mean(latest.Millicores, use.CpuMillicores, Math.Min(1, 2.0 * report.BucketMs / Saturation.WindowMs));
        latest = (smoothed, realTime.GetTimestamp(), TimeSpan.FromMilliseconds(3 * Math.Max(report.BucketMs, Saturation.WindowMs)));
        Use = use with
        {
            CpuMillicores = Mean(Use?.CpuMillicores, use.CpuMillicores, mark.Update(isSaturated, report.BucketMs, weight)),
            DiskBytesPerSecond = Mean(Use?.DiskBytesPerSecond, use.DiskBytesPerSecond, weight),
            NetworkBytesPerSecond = Mean(Use?.NetworkBytesPerSecond, use.NetworkBytesPerSecond, weight),
        };
    }

    private static double Attributed(LoadReport report) =>
        report.Segments.Sum(load => load.CpuMicros + load.FollowerCpuMicros) / (double)report.BucketMs;

    // The mean restarts after an unknown reading, which would otherwise stay in it for ever.
    private static double Mean(double? before, double reading, double weight) =>
        before is { } mean && double.IsFinite(mean) ? mean + (weight * (reading - mean)) : reading;
}
