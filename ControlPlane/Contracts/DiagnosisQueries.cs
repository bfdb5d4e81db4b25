namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The result of checking all nodes.</summary>
/// <param name="CheckedAt">Real time.</param>
/// <param name="Nodes">Ascending by name.</param>
internal sealed record DoctorReport(DateTimeOffset CheckedAt, IReadOnlyList<NodeDiagnosis> Nodes)
{
    /// <summary>No finding prevents measuring load.</summary>
    public bool CanWatch => Nodes.Count > 0 && Nodes.All(n => n.Findings.All(f => f.Level != FindingLevel.Watching));

    /// <summary>No finding prevents measuring load or moving slots.</summary>
    public bool CanMove => Nodes.Count > 0 && Nodes.All(n => n.Findings.All(f => f.Level <= FindingLevel.Risk));
}

/// <summary>Checks the nodes' setup for the console and REST.</summary>
internal interface IDoctor
{
    /// <summary>A report that is at most a few seconds old; null if the cluster has no such check.</summary>
    Task<DoctorReport?> CheckAsync(CancellationToken cancellation);
}

/// <summary>Runs MONITOR windows at an operator's request.</summary>
internal interface IMonitorRunner
{
    /// <summary>The expected cost per primary; empty if the cluster has no such windows. The limits must be valid.</summary>
    IReadOnlyList<MonitorCost> Estimate(MonitorLimits limits);

    /// <summary>Runs one window and audits it. The results are empty if the outcome is a refusal.</summary>
    Task<(Outcome Outcome, IReadOnlyList<MonitorResult> Results)> RunAsync(
        MonitorLimits limits, string by, string reason, CancellationToken cancellation);
}
