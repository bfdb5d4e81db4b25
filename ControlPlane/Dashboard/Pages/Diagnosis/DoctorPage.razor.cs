using Microsoft.AspNetCore.Components;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Diagnosis;

/// <summary>What each server lacks, and the line that fixes it.</summary>
public sealed partial class DoctorPage
{
    private DoctorReport? report;
    private bool isDue = true;
    private bool isChecking;

    [Inject]
    private IDoctor Doctor { get; set; } = null!;

    private IEnumerable<NodeDiagnosis> ShownNodes => report!.Nodes.OrderByDescending(n => n.Findings.Max(f => (int?)f.Level) ?? -1);

    private string Answer => report switch
    {
        null => "Checking all nodes…",
        { Nodes.Count: 0 } => "No nodes found.",
        _ when report.Nodes.Any(n => n.Findings.Any(f => f.Level == FindingLevel.Clients)) =>
            $"Clients get errors, or are at risk: {Affected(FindingLevel.Clients)}.",
        { CanWatch: false } => $"Load cannot be fully measured: {Affected(FindingLevel.Watching)}.",
        { CanMove: false } => $"Load can be measured, but slots cannot be moved: {Affected(FindingLevel.Moves)}.",
        _ when report.Nodes.Any(n => n.Findings.Any(f => f.Level == FindingLevel.Risk)) =>
            $"Slots can be moved, but a limit is unknown: {Affected(FindingLevel.Risk)}.",
        _ => $"{Show.Of(report.Nodes.Count, "node")} checked: all are ready for monitoring and migrations.",
    };

    // A check contacts every server, so it runs on request and not with every change of the cluster.
    private protected override async Task LoadAsync(CancellationToken cancellation)
    {
        if (!isDue && LoadError is { } error)
        {
            throw new InvalidOperationException(error);
        }

        if (isDue)
        {
            isDue = false;
            report = await Doctor.CheckAsync(cancellation);
        }
    }

    private async Task CheckAgainAsync()
    {
        (isDue, isChecking) = (true, true);
        await ReloadAsync();
        isChecking = false;
    }

    private string Affected(FindingLevel level) =>
        $"{report!.Nodes.Count(n => n.Findings.Any(f => f.Level == level))} of {Show.Of(report.Nodes.Count, "node")} affected";
}
