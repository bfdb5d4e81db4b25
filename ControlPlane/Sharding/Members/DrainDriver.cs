using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Members.Core;

namespace ShardConsole.ControlPlane.Sharding.Members;

/// <summary>Follows the drains once a second, and lets members go that are to leave when they are empty. A restart goes on where it was.</summary>
internal sealed partial class DrainDriver(IFleet fleet, DrainStore drains, IMemberDesk desk, TimeProvider realTime, ILogger<DrainDriver> log) : BackgroundService
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>One look.</summary>
    public async Task LookAsync(CancellationToken cancellation)
    {
        IReadOnlyList<Drain> leaving = [];
        drains.Change(known =>
        {
            (var book, leaving) = DrainBook.Look(known, fleet.State, realTime.GetUtcNow().ToUnixTimeMilliseconds());
            return book;
        });
        foreach (var drain in leaving)
        {
            // Release 0.1.0 could store a decommission without its requester, and nodes refuse an anonymous request.
            if (await desk.LeaveAsync(drain.Node, drain.By.Length > 0 ? drain.By : "rollout", $"Drain complete: {drain.Reason}", cancellation) is { Done: false } refused)
            {
                // The snapshot was ahead of the meta group, or behind it: the next look asks again.
                NotYet(log, refused.Id ?? "", refused.Detail);
            }
        }
    }

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(Pause, realTime);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            try
            {
                await LookAsync(stopping);
            }
            catch (Exception e) when (e is IOException or System.Data.Common.DbException or Microsoft.EntityFrameworkCore.DbUpdateException)
            {
                NotKept(log, e.Message);
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "{Node} cannot be removed yet: {Detail}")]
    private static partial void NotYet(ILogger logger, string node, string detail);

    [LoggerMessage(Level = LogLevel.Error, Message = "Could not save the drain state ({Reason}); retrying")]
    private static partial void NotKept(ILogger logger, string reason);
}
