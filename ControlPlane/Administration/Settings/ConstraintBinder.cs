using System.Threading.Channels;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Administration.Settings;

/// <summary>Binds the node names that were stored without an id: by an earlier release, or before the cluster responded.</summary>
internal sealed class ConstraintBinder(IFleet fleet, SettingsStore settings, TimeProvider realTime, ILogger<ConstraintBinder> log)
    : BackgroundService
{
    internal async Task BindAsync(CancellationToken cancellation)
    {
        if (ConstraintTargets.CanBindMore(settings.Now.Values.Constraints, fleet.State))
        {
            // Every save binds, so the values need no change.
            await settings.EditAsync(
                (now, _) => Task.FromResult<SettingsEdit?>(new(now.Values)), "system", "bound constraints to node ids", cancellation);
        }
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        var changed = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
        void OnChanged() => changed.Writer.TryWrite(true);
        fleet.Changed += OnChanged;
        try
        {
            while (true)
            {
                await BindAsync(stopping);
                await changed.Reader.ReadAsync(stopping);
            }
        }
        finally
        {
            fleet.Changed -= OnChanged;
        }
    }
}
