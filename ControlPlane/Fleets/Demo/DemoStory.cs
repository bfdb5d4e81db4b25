using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;

namespace ShardConsole.ControlPlane.Fleets.Demo;

/// <summary>Derives the demo's stage from its plans, and the speed of the clock from the stage. Pure.</summary>
internal static class DemoStory
{
    /// <summary>The clock's speed while the user reads the first plan. It leaves at least 20 minutes for the decision.</summary>
    public const double SlowFactor = 2;

    /// <summary>The clock's speed from the last move to the sale, so that nobody waits for it.</summary>
    public const double FastFactor = 1000;

    private static readonly TimeSpan FirstPlanWithin = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan LeastLead = TimeSpan.FromMinutes(45);

    /// <summary>How much of the sale has to be measured for a result.</summary>
    private static readonly TimeSpan Measuring = TimeSpan.FromMinutes(20);
    private static readonly TimeSpan Length = TimeSpan.FromHours(20);

    /// <summary>The sale opens on the hour.</summary>
    /// <param name="origin">The model time at which the story began.</param>
    public static DateTimeOffset Opening(DateTimeOffset origin)
    {
        var latest = origin + LeastLead + TimeSpan.FromHours(1);
        return latest.AddTicks(-latest.UtcTicks % TimeSpan.TicksPerHour);
    }

    /// <param name="origin">Older plans belong to an earlier run.</param>
    public static DemoProgress Of(IEnumerable<PlanSummary> plans, DateTimeOffset origin, DateTimeOffset now)
    {
        var opening = Opening(origin);
        var own = plans.Where(p => p.IsForLoad && p.Kind != Planner.Reactive && p.MadeAt >= origin).OrderBy(p => p.MadeAt).ToList();
        if (own.Find(p => p.MadeAt < opening && WasApproved(p)) is { } first && now < origin + Length)
        {
            return new(StageOf(first, now - opening), first.Id, opening);
        }

        if (own.FindLast(p => p.State == PlanState.Proposed) is { } waiting && now < opening)
        {
            return new(DemoStage.PlanWaiting, waiting.Id, opening);
        }

        var isPlanDue = now < origin + FirstPlanWithin && !own.Exists(p => p.State == PlanState.Rejected);
        return new(isPlanDue ? DemoStage.Preparing : DemoStage.Ended);
    }

    /// <summary>The speed of the clock.</summary>
    /// <param name="copying">Whether a migration is under way. A running plan may also wait for a move's start time.</param>
    /// <param name="full">The configured speed.</param>
    public static double Factor(DemoStage stage, bool copying, double full) => stage switch
    {
        _ when full <= SlowFactor => full,
        DemoStage.Preparing or DemoStage.PlanWaiting => SlowFactor,
        DemoStage.Migrating when copying => SlowFactor,
        DemoStage.AwaitingSale => FastFactor,
        _ => full,
    };

    private static DemoStage StageOf(PlanSummary plan, TimeSpan sinceOpening) => plan.State switch
    {
        PlanState.Scheduled => DemoStage.Scheduled,
        PlanState.Approved or PlanState.Running => DemoStage.Migrating,
        _ when sinceOpening < TimeSpan.Zero => DemoStage.AwaitingSale,
        _ when sinceOpening < Measuring => DemoStage.SaleOpen,
        _ => DemoStage.Measured,
    };

    private static bool WasApproved(PlanSummary plan) =>
        plan.State is PlanState.Approved or PlanState.Scheduled or PlanState.Running || plan.MayBeUndone;
}
