using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Hosting.Node.Health;

/// <summary>
/// The one source of the node's problems for /health, the log and the control plane. It also polls the disk and the certificate
/// files. Its properties do no IO and are safe to read from a socket thread.
/// </summary>
internal sealed partial class NodeHealthMonitor(
    NodeHost host, RaftSampler raft, TlsCertificates certificates, NodeOptions options, TimeProvider time, ILogger<NodeHealthMonitor> log)
    : BackgroundService
{
    private readonly ProblemChanges changes = new();
    private readonly string folder = Path.GetFullPath(options.Data);
    private volatile DiskSpace? disk;

    /// <summary>Null if the file system does not tell.</summary>
    public DiskSpace? Disk => disk;

    /// <summary>Why the node does not serve; null if it does.</summary>
    public string? NotServing => host.NotServing
        ?? (Local().FirstOrDefault(problem => problem.IsFault) ?? raft.Latest?.NoQuorum)?.Detail
        ?? (raft.Latest is { HasStarted: true } ? null : "The node is starting: not all of its groups have a leader yet.");

    /// <summary>What the control plane shows as alerts. Whatever fails /health degrades the cluster's status.</summary>
    public IReadOnlyList<NodeProblem> Problems =>
        (host.NotServing is { } reason ? new NodeProblem(ErrorTitle, reason) : raft.Latest?.NoQuorum) is { } problem
            ? [problem with { IsFault = false, Impact = Impact.Degraded }, .. Local()]
            : [.. Local()];

    private string ErrorTitle => host.HoldsLostWrites ? NodeProblem.LostWrites : "Node error";

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        raft.Start();
        using var timer = new PeriodicTimer(TlsCertificates.ReloadPeriod, time);
        do
        {
            disk = ReadDisk();
            foreach (var sentence in certificates.Reload())
            {
                Reloaded(log, sentence);
            }

            LogChanges();
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private IEnumerable<NodeProblem> Local() => new[]
    {
        NodeProblems.OfDisk(folder, host.Writer.IsDiskFull, disk),
        NodeProblems.OfDiskSpeed(folder, host.Disk),
        raft.Latest is { } sample && !host.Loop.HasEnded ? NodeProblems.OfLoop(host.Loop.Now - sample.AtMs) : null,
    }.OfType<NodeProblem>().Concat(certificates.Problems);

    // NodeHost logs its own errors.
    private void LogChanges()
    {
        var (raised, resolved) = changes.Update([.. Local().Append(raft.Latest?.NoQuorum).OfType<NodeProblem>()]);
        foreach (var problem in raised)
        {
            Raised(log, problem.IsFault ? LogLevel.Error : LogLevel.Warning, problem.Title, problem.Detail);
        }

        foreach (var title in resolved)
        {
            Resolved(log, title);
        }
    }

    private DiskSpace? ReadDisk()
    {
        try
        {
            var drive = new DriveInfo(folder);
            return drive.TotalSize > 0 ? new DiskSpace(drive.AvailableFreeSpace, drive.TotalSize) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            // The disk metrics are absent then. A failing disk is reported by the store.
            return null;
        }
    }

    [LoggerMessage(Message = "{Title}. {Detail}")]
    private static partial void Raised(ILogger logger, LogLevel level, string title, string detail);

    [LoggerMessage(Level = LogLevel.Information, Message = "Resolved: {Title}")]
    private static partial void Resolved(ILogger logger, string title);

    [LoggerMessage(Level = LogLevel.Information, Message = "{Sentence}")]
    private static partial void Reloaded(ILogger logger, string sentence);
}
