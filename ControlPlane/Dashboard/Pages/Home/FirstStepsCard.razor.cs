using Microsoft.AspNetCore.Components;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Live;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Home;

/// <summary>What is still missing until a new cluster can be planned for, followed as it comes. Not there once all is.</summary>
public sealed partial class FirstStepsCard
{
    private const string Title = "Getting started";
    private IReadOnlyList<FirstStep> steps = [];

    [Inject]
    private IPlanDesk Plans { get; set; } = null!;

    [Inject]
    private PostponedNeeds Postponed { get; set; } = null!;

    [Inject]
    private IForecastTrigger Trigger { get; set; } = null!;

    private (string Host, string Port)? Address =>
        Queries.Nodes().Select(n => n.Address.LastIndexOf(':') is > 0 and var at ? (n.Address[..at], n.Address[(at + 1)..]) : ((string, string)?)null).FirstOrDefault(a => a is not null);

    private protected override async Task LoadAsync(CancellationToken cancellation)
    {
        // What has come does not go again: a cluster that is through is not asked any more.
        if (steps.Count > 0 && steps.All(s => s.Done))
        {
            return;
        }

        var nodes = Queries.Nodes();
        var looked = (await Plans.ListAsync(cancellation)).Count > 0;
        var operations = nodes.Count == 0 ? 0 : (await Queries.OverviewAsync(cancellation)).OpsPerSecond;
        steps = FirstStep.Of(Queries.Summary(), nodes.Count(n => n.State == NodeHealth.Alive), operations, Trigger.LearntShare, looked);
    }
}
