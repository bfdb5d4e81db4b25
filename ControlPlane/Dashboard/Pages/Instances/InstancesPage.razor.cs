using Microsoft.AspNetCore.Components;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Instances;

/// <summary>The control plane's instances, and which is active.</summary>
public sealed partial class InstancesPage
{
    [Inject]
    private IInstanceQueries Source { get; set; } = null!;

    private protected override Task LoadAsync(CancellationToken cancellation)
    {
        // Heartbeats raise no event, so each load schedules the next.
        OnChanged();
        return Task.CompletedTask;
    }

    private static string Summary(InstanceList list)
    {
        if (list.Instances.FirstOrDefault(instance => instance.Role == InstanceRole.Active) is not { } active)
        {
            return "No instance is active.";
        }

        var standbys = list.Instances.Count(instance => instance.Role == InstanceRole.Standby);
        return !list.SharedDatabase ? $"{active.Host} is the only instance, and stores its state in SQLite."
            : standbys == 0 ? $"{active.Host} is active, and no standby can take over."
            : $"{active.Host} is active, with {Show.Of(standbys, "standby")}.";
    }

    private static string ToneOf(InstanceRole role) => role switch
    {
        InstanceRole.Active => "ok",
        InstanceRole.Down => "err",
        _ => "plain",
    };
}
