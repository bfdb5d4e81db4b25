using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Plans;
using static ShardConsole.ControlPlane.Sharding.Scaling.Core.ResizeEffect;

namespace ShardConsole.ControlPlane.Sharding.Scaling.Core;

/// <summary>The step that calls for a scale-out.</summary>
/// <param name="At">When the need is highest.</param>
/// <param name="ShortAt">When the present size is first too small.</param>
/// <param name="Tolerable">The smallest size that would need no further scale-out, although it may be just short of the need.</param>
internal sealed record GrowthCause(Need Need, DateTimeOffset At, DateTimeOffset ShortAt, int Tolerable);

/// <summary>Whether to resize, and why or why not.</summary>
/// <param name="Change">The resize to propose; null if there is none. A scale-out may not be due yet.</param>
/// <param name="Hold">What prevents or limits a resize that the load calls for; null if nothing does.</param>
/// <param name="Fits">To be passed to the next decision.</param>
internal sealed record ResizeDecision(SizeChange? Change, ResizeHold? Hold, IReadOnlyList<SizeFit> Fits)
{
    /// <summary>A scale-out that waits for a person is not replaced by one that starts within this time of it.</summary>
    private static readonly TimeSpan SameStart = TimeSpan.FromHours(1);

    /// <summary>Set exactly for a scale-out.</summary>
    public GrowthCause? Cause { get; init; }

    public bool NeedsPerson => Hold?.Check.Otherwise is ResizeEffect.NeedsPerson or ScaleInNeedsPerson;

    public static ResizeDecision Of(ResizeFacts facts)
    {
        var @case = new ResizeCase(facts);
        var noScaleIn = !@case.IsOversized ? null
            : ResizeChecks.First(@case, @case.IsAboveMaximum ? [NoResize, NoScaleIn] : [NoResize, NoScaleIn, NoScaleInByLoad]);
        if (@case is { IsOversized: true, ScaleIn: { } scaleIn } && noScaleIn is null)
        {
            return new(scaleIn, ResizeChecks.First(@case, ScaleInNeedsPerson), @case.Fits);
        }

        var limit = ResizeChecks.First(@case, SmallerScaleOut) ?? noScaleIn;
        if (@case.ScaleOut is not { } scaleOut)
        {
            return new(null, limit, @case.Fits);
        }

        return ResizeChecks.First(@case, NoResize, NoScaleOut) is { } hold ? new(null, hold, @case.Fits)
            : new(scaleOut, ResizeChecks.First(@case, ResizeEffect.NeedsPerson) ?? limit, @case.Fits) { Cause = CauseOf(@case, scaleOut) };
    }

    /// <summary>Why an approved scale-in has to end, as a clause; null if it may go on.</summary>
    public static string? WhyCancel(ResizeFacts facts, PlanResize scaleIn) =>
        facts.Steps.FirstOrDefault(step => step.Start <= facts.Now + facts.Size.Lead && !step.Tolerates(scaleIn.To)) is { } surge
            ? $"the load now needs {facts.Nouns.Size(surge.Need(facts.Size.Minimum).Primaries)}"
        : facts.Evidence.IsFarBelowHistory && scaleIn.From <= facts.Settings.MaxPrimaries ? "the load is far below its history"
        : ResizeBounds.WhyOutside(scaleIn, facts.Settings);

    /// <summary>Whether a plan that waits for a person is close enough to <see cref="Change"/> to stay.</summary>
    /// <param name="startAt">Its suggested start; null if it was due when it was made.</param>
    public bool IsServedBy(PlanResize waiting, DateTimeOffset? startAt, DateTimeOffset now) =>
        Change is { } change && waiting.From == change.From && (Cause is null
            ? waiting.Change < 0 && waiting.To >= change.To
            : waiting.Change > 0 && ((waiting.To >= Cause.Tolerable && waiting.To <= change.To) || change.StartAt > now + SameStart)
                && (change.StartAt <= now ? !(startAt > now) : ((startAt ?? now) - change.StartAt).Duration() <= SameStart));

    private static GrowthCause CauseOf(ResizeCase @case, SizeChange change)
    {
        var steps = @case.Schedule.Steps.Zip(@case.Schedule.Needs, (step, need) => (step.Start, Need: need)).ToList();
        var peak = steps.Where(step => step.Start < change.Until + @case.Facts.Size.Lead).MaxBy(step => step.Need.Primaries);
        var shortAt = steps.FirstOrDefault(step => step.Need.Primaries > change.From, steps[0]).Start;
        var tolerable = change.To;
        while (tolerable > Math.Max(change.From + 1, @case.Facts.Size.Minimum)
            && @case.Schedule.FirstShort(tolerable - 1, change.Until + @case.Facts.Size.Lead) < 0)
        {
            tolerable--;
        }

        return new GrowthCause(peak.Need, peak.Start, shortAt, tolerable);
    }
}
