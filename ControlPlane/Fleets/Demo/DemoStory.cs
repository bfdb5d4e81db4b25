using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;

namespace ShardConsole.ControlPlane.Fleets.Demo;

/// <summary>Derives the demo's stage from its plans, and the speed of the clock from the stage. Pure.</summary>
internal static class DemoStory
{
    /// <summary>The clock's speed while the user reads the first plan. It leaves most of an hour for the decision.</summary>
    public const double SlowFactor = 4;

    private static readonly TimeSpan FirstPlanWithin = TimeSpan.FromMinutes(30);

    // From the start of the peak hour until the peak has fallen to a third of its height.
    private static readonly TimeSpan PeakLasts = TimeSpan.FromHours(2);
    private static readonly TimeSpan ResultShown = TimeSpan.FromHours(3);
    private static readonly TimeSpan Length = TimeSpan.FromHours(16);

    /// <summary>
    /// The start of the hour in which the load first peaks. The peak's flank has to stay beyond <see cref="Planner.Near"/> until the first
    /// plan is made, or that plan would cover only the flank.
    /// </summary>
    public static DateTimeOffset PeakHour(DateTimeOffset origin)
    {
        var peak = origin + FirstPlanWithin + DemoProfile.FirstPeak;
        return peak.AddTicks(-peak.UtcTicks % TimeSpan.TicksPerHour);
    }

    /// <summary>The origin of a workload that peaks in the middle of that hour, so that one forecast step holds the peak.</summary>
    public static DateTimeOffset WorkloadOrigin(DateTimeOffset origin) => PeakHour(origin).AddMinutes(30) - DemoProfile.FirstPeak;

    /// <param name="origin">The model time at which the story began. Older plans belong to an earlier run.</param>
    public static DemoProgress Of(IEnumerable<PlanSummary> plans, DateTimeOffset origin, DateTimeOffset now)
    {
        var peak = PeakHour(origin);
        var own = plans.Where(p => p.IsForLoad && p.Kind != Planner.Reactive && p.MadeAt >= origin).OrderBy(p => p.MadeAt).ToList();
        var waiting = own.FindLast(p => p.State == PlanState.Proposed);
        if (now >= origin + Length)
        {
            return new(DemoStage.Ended);
        }

        if (own.Find(p => p.MadeAt < peak && WasApproved(p)) is not { } first)
        {
            return waiting is not null && now < peak ? new(DemoStage.PlanWaiting, waiting.Id, peak)
                : now < origin + FirstPlanWithin && !own.Exists(p => p.State == PlanState.Rejected) ? new(DemoStage.Preparing)
                : new(DemoStage.Ended);
        }

        var stage = first.State switch
        {
            PlanState.Scheduled => DemoStage.Scheduled,
            PlanState.Approved or PlanState.Running => DemoStage.Migrating,
            _ when now < peak => DemoStage.AwaitingPeak,
            _ when now < peak + PeakLasts => DemoStage.AtPeak,
            _ when now < peak + PeakLasts + ResultShown => DemoStage.PeakPassed,
            _ => DemoStage.Comparing,
        };
        return new(stage, first.Id, peak);
    }

    /// <summary>The speed of the clock.</summary>
    /// <param name="copying">Whether a migration is under way. A running plan may also wait hours for a move's start time.</param>
    /// <param name="full">The configured speed.</param>
    public static double Factor(DemoStage stage, bool copying, double full) =>
        stage is DemoStage.Preparing or DemoStage.PlanWaiting or DemoStage.ScaleOutWaiting or DemoStage.Resizing
            || (stage == DemoStage.Migrating && copying) ? Math.Min(full, SlowFactor) : full;

    private static bool WasApproved(PlanSummary plan) =>
        plan.State is PlanState.Approved or PlanState.Scheduled or PlanState.Running || plan.MayBeUndone;
}
