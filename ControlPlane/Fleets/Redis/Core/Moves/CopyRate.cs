using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

/// <summary>Learns the bytes per second at which each source copies, from a job's start to its handover.</summary>
internal static class CopyRate
{
    /// <summary>Assumed until a source has been measured.</summary>
    public const double Usual = 40e6;

    /// <summary>The time of a shorter job is mostly that of its fork and of our polls.</summary>
    private const double LeastSeconds = 1.5;

    /// <summary>A job of a few bytes that was held up says nothing about larger ones.</summary>
    private const long LeastBytes = 4 << 20;

    public static double Of(ClusterRecord record, string server) => record.CopyRates.GetValueOrDefault(server, Usual);

    /// <param name="job">It has handed over.</param>
    public static double Learn(double rate, SlotJob job)
    {
        var seconds = Math.Max(1, job.HandedOverUnixMs - job.SentUnixMs) / 1000.0;
        var measured = job.Bytes / seconds;
        return job.Bytes < LeastBytes || (seconds < LeastSeconds && measured < rate) ? rate : Math.Sqrt(rate * measured);
    }
}
