using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Fleets.Demo;

/// <summary>Follows the demo's story and sets the speed of the model clock.</summary>
internal sealed class DemoDirector(
    IPlanDesk plans, IEventDesk calendar, IScalingStatus scaling, IFleet fleet, ModelClock clock, DataFolder folder, TimeProvider realTime)
    : IDemoProgress
{
    private const string By = "demo";

    private volatile DemoProgress current = new(DemoStage.Preparing);
    private volatile DemoSale? sale;

    /// <summary>Null until it is announced.</summary>
    public DemoSale? Sale => sale;

    public DemoProgress Current => current;

    /// <summary>Starts the story and slows the clock. Returns the story's origin.</summary>
    public DateTimeOffset Begin()
    {
        Enter(new(DemoStage.Preparing));
        return clock.GetUtcNow();
    }

    /// <summary>Returns when the story has ended and cannot resume.</summary>
    public async Task FollowAsync(DateTimeOffset origin, CancellationToken stopping)
    {
        // An earlier run's sale will not happen.
        foreach (var earlier in (await calendar.ListAsync(origin, stopping)).Where(e => e is { Name: DemoSale.Name, By: By }))
        {
            await calendar.RemoveAsync(earlier.Id, By, stopping);
        }

        var due = scaling.IsAllowed ? new DemoSale(DemoStory.PeakHour(origin)) : null;
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(0.5), realTime);
        while (current.Stage != DemoStage.Ended || clock.GetUtcNow() < DemoStory.PeakHour(origin) || sale != due)
        {
            await timer.WaitForNextTickAsync(stopping);
            var (known, now) = (await plans.ListAsync(stopping), clock.GetUtcNow());
            if (sale is null && now >= due?.AnnouncedAt)
            {
                await calendar.AddAsync(due.Event, By, stopping);
                sale = due;
            }

            Enter(sale?.Of(known, now) ?? DemoStory.Of(known, origin, now));
        }
    }

    private void Enter(DemoProgress progress)
    {
        current = progress;
        var copying = fleet.State.Migrations.Any(m => !m.Phase.IsEnded());
        var factor = DemoStory.Factor(progress.Stage, copying, clock.Factor);
        if (factor != clock.CurrentFactor)
        {
            clock.SetFactor(factor).Save(folder.Documents);
        }
    }
}
