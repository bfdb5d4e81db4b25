using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Load.Intake;

/// <summary>
/// Sums the requests and the CPU of the last reports. A bulk load outweighs ordinary traffic a thousand times, so it would dominate a
/// moving mean for many half-lives. Not safe for concurrent use.
/// </summary>
internal sealed class CostWindow
{
    private const int Length = 200;

    /// <summary>A report with fewer requests holds little more than health checks.</summary>
    private const double IdleRequests = 10;

    private readonly Queue<(Operations Done, double CpuMicros, double Weight, long IdleBefore)> reports = [];
    private long idleReports;

    public void Add(Operations done, double cpuMicros, double weight)
    {
        // A pause only fades the evidence, so that the price outlasts a deployment.
        if (weight * (done.Reads + done.Writes) < IdleRequests * IdleRequests)
        {
            idleReports++;
            return;
        }

        reports.Enqueue((done, cpuMicros, weight, idleReports));
        if (reports.Count > Length)
        {
            reports.Dequeue();
        }
    }

    public (double Reads, double Writes, double Kib, double CpuMicros) Sum()
    {
        double reads = 0, writes = 0, kib = 0, cpu = 0;
        foreach (var (done, cpuMicros, weight, idleBefore) in reports)
        {
            var faded = weight * Math.Exp((double)(idleBefore - idleReports) / Length);
            (reads, writes) = (reads + (faded * done.Reads), writes + (faded * done.Writes));
            (kib, cpu) = (kib + (faded * done.Kib), cpu + (faded * cpuMicros));
        }

        return (reads, writes, kib, cpu);
    }
}
