using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Load;

/// <summary>
/// The delivered reports that the control plane may not have stored yet. It stores them seconds after it has accepted them, and a whole
/// backlog can arrive in that time.
/// </summary>
internal sealed class RecentReports(LoadOptions options)
{
    private readonly Queue<LoadReport> reports = new();
    private int sinceBacklog;

    /// <summary>Oldest first.</summary>
    public IEnumerable<LoadReport> All => reports;

    /// <param name="hasBacklog">Further reports are waiting.</param>
    public void Add(LoadReport report, bool hasBacklog)
    {
        reports.Enqueue(report);
        sinceBacklog = hasBacklog ? 0 : Math.Min(sinceBacklog + 1, options.RepeatedReports);
        while (reports.Count > (sinceBacklog == options.RepeatedReports ? options.RepeatedReports : options.BufferedReports))
        {
            reports.Dequeue();
        }
    }
}
