using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Fleets.Demo;

/// <summary>Follows the demo's story and sets the speed of the model clock.</summary>
internal sealed class DemoDirector(IPlanDesk plans, IFleet fleet, ModelClock clock, DataFolder folder, TimeProvider realTime)
    : IDemoProgress
{
    private static readonly DemoProgress End = new(DemoStage.Ended);

    private volatile DemoProgress current = new(DemoStage.Preparing);
    private volatile bool isFinished;

    public DemoProgress Current => isFinished ? End : current;

    public void Finish() => isFinished = true;

    /// <summary>Starts the story and slows the clock. Returns the story's origin.</summary>
    public DateTimeOffset Begin()
    {
        Enter(new(DemoStage.Preparing));
        return clock.GetUtcNow();
    }

    /// <summary>Returns when the story has ended and cannot resume.</summary>
    public async Task FollowAsync(DateTimeOffset origin, CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(0.25), realTime);
        while (current != End || clock.GetUtcNow() < DemoStory.Opening(origin))
        {
            await timer.WaitForNextTickAsync(stopping);
            Enter(isFinished ? End : DemoStory.Of(await plans.ListAsync(stopping), origin, clock.GetUtcNow()));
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
