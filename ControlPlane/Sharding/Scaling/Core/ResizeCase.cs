using ShardConsole.ControlPlane.Core.Capacity;

namespace ShardConsole.ControlPlane.Sharding.Scaling.Core;

/// <summary>The changes of size that the load calls for, before <see cref="ResizeChecks"/> are applied to them.</summary>
internal sealed class ResizeCase
{
    /// <summary>A scale-in leaves room for this much load, so that it is not undone at the tolerance of a scale-out.</summary>
    public const double MinMargin = 1.1;

    /// <summary>Above this doubt in the forecast, the margin grows with it, up to 2.</summary>
    public const double MaxDoubt = 0.4;

    /// <summary>The margin has to have held for this long.</summary>
    public static readonly TimeSpan Lasting = TimeSpan.FromMinutes(10);

    public ResizeCase(ResizeFacts facts)
    {
        var (now, present) = (facts.Now, facts.Size.Present);
        var bounds = facts.Size with
        {
            Minimum = Math.Max(facts.Size.Minimum, present - facts.Removable),
            Maximum = facts.Settings.MaxPrimaries,
        };
        StepDemand WithMargin(StepDemand step) => step.Times(Margin, data: MinMargin);
        SizeChange? DueScaleIn(SizeSchedule of) => of.Changes.FirstOrDefault() is { } first && first.To < present && first.StartAt <= now
            ? first : null;

        var surprise = Surprise.Of(facts);
        (Facts, Margin) = (facts, Math.Max(1 + surprise.Excess, facts.ForecastDoubt > MaxDoubt ? 1 + facts.ForecastDoubt : MinMargin));
        IsAboveMaximum = present > bounds.Maximum;
        IsOversized = IsAboveMaximum || facts.Steps[0].Need(facts.Size.Minimum).Primaries < present;

        var fit = facts.Evidence.IsInDoubt ? present : WithMargin(facts.Steps[0]).Need(facts.Size.Minimum).Primaries;
        var outdated = facts.Fits.Count(earlier => earlier.At <= now - Lasting);
        Fits = [.. facts.Fits.Skip(outdated - 1), new SizeFit(now, fit) { Surprise = surprise }];

        // A scale-out must not count on a scale-in that comes before it.
        var sustained = facts.SustainedSteps ?? facts.Steps;
        var advice = SizeSchedule.Of(sustained, bounds);
        Schedule = facts.Settings.ScaleIn && !(advice.Changes.FirstOrDefault()?.To < present) ? advice
            : SizeSchedule.Of(sustained, bounds with { ShrinksFrom = DateTimeOffset.MaxValue });
        ScaleOut = Schedule.Changes.FirstOrDefault();
        if (IsAboveMaximum)
        {
            var allowed = Math.Max(bounds.Minimum, bounds.Maximum);
            ScaleIn = allowed < present ? new SizeChange(now, now.AddHours(1), present, allowed) : null;
            return;
        }

        IsScaleInAdvised = DueScaleIn(advice) is not null;
        SafeScaleIn = IsScaleInAdvised ? DueScaleIn(SizeSchedule.Of([.. facts.Steps.Select(WithMargin)], bounds)) : null;

        // A small step now would delay the large one by the whole rest after a resize.
        var lasted = outdated > 0 ? Fits.Max(earlier => earlier.Primaries) : present;
        ScaleIn = SafeScaleIn is { } safe && 2 * (present - lasted) > present - safe.To
            ? safe with { To = Math.Max(safe.To, lasted) } : null;
    }

    public ResizeFacts Facts { get; }

    /// <summary>The factor on the traffic that a scale-in leaves room for.</summary>
    public double Margin { get; }

    /// <summary>An operator has lowered the maximum, and needs no forecast to agree.</summary>
    public bool IsAboveMaximum { get; }

    /// <summary>Fewer primaries would do at the moment, or are required.</summary>
    public bool IsOversized { get; }

    /// <summary>The fits of the last minutes, oldest first. The first is older than <see cref="Lasting"/> once they cover it.</summary>
    public IReadOnlyList<SizeFit> Fits { get; }

    /// <summary>The sizes from which <see cref="ScaleOut"/> follows.</summary>
    public SizeSchedule Schedule { get; }

    /// <summary>The next scale-out of the day, which may not be due yet.</summary>
    public SizeChange? ScaleOut { get; }

    /// <summary>Without a margin, a scale-in would pay now.</summary>
    public bool IsScaleInAdvised { get; }

    /// <summary>The scale-in that pays now with the margin.</summary>
    public SizeChange? SafeScaleIn { get; }

    /// <summary>As much of it as the margin has lasted for, or the scale-in to the maximum.</summary>
    public SizeChange? ScaleIn { get; }
}
