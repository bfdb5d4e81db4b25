using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Load.Intake;

/// <summary>What a node's reports say of its process as a whole. Not safe for concurrent use.</summary>
internal sealed class LiveNode(TimeProvider realTime)
{
    private readonly NodeBase keyless = new();
    private readonly Saturation detector = new();
    private SaturationMark mark;
    private (CpuReading Cpu, long At, TimeSpan ValidFor) latest = (new(0, double.NaN, double.NaN), 0, TimeSpan.Zero);

    /// <summary>A moving mean; null before the first report.</summary>
    public NodeUse? Use { get; private set; }

    /// <inheritdoc cref="MemberLoad.LatestMillicores"/>
    public double LatestMillicores => realTime.GetElapsedTime(latest.At) <= latest.ValidFor ? latest.Cpu.Millicores : double.NaN;

    public (double Millicores, double Standing) Base => (keyless.Millicores, keyless.StandingMillicores);

    public bool IsSaturated => mark.IsSet;

    public bool DetectSaturation(LoadReport report, double capacity) => detector.Add(Smoothed(report), capacity);

    /// <param name="weight">Of this report in the moving means.</param>
    public void Add(LoadReport report, double weight, bool isSaturated)
    {
        var use = report.Status.Use;
        keyless.Add(report.Sequence * report.BucketMs, report.BucketMs, use.CpuMillicores - Attributed(report));
        var validFor = TimeSpan.FromMilliseconds(3 * Math.Max(report.BucketMs, Saturation.WindowMs));
        latest = (Smoothed(report), realTime.GetTimestamp(), validFor);
        Use = use with
        {
            CpuMillicores = Mean(Use?.CpuMillicores, use.CpuMillicores, mark.Update(isSaturated, report.BucketMs, weight)),
            DiskBytesPerSecond = Mean(Use?.DiskBytesPerSecond, use.DiskBytesPerSecond, weight),
            NetworkBytesPerSecond = Mean(Use?.NetworkBytesPerSecond, use.NetworkBytesPerSecond, weight),
        };
    }

    private CpuReading Smoothed(LoadReport report)
    {
        var (before, weight) = (latest.Cpu, Math.Min(1, 2.0 * report.BucketMs / Saturation.WindowMs));
        var used = Mean(before.Millicores, report.Status.Use.CpuMillicores, weight);
        return new(report.BucketMs, used, Mean(before.AttributedMillicores, Attributed(report), weight));
    }

    private static double Attributed(LoadReport report) =>
        report.Segments.Sum(load => load.CpuMicros + load.FollowerCpuMicros) / (double)report.BucketMs;

    // The mean restarts after an unknown reading, which would otherwise stay in it for ever.
    private static double Mean(double? before, double reading, double weight) =>
        before is { } mean && double.IsFinite(mean) ? mean + (weight * (reading - mean)) : reading;
}
