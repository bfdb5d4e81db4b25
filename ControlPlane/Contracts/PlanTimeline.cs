namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The load of a hot spot at one time, with a plan and without it. NaN is a gap.</summary>
internal readonly record struct TimelinePoint(DateTimeOffset At, TimeSpan Span, double With, double Without);

/// <summary>The load of a hot spot around a plan, in the unit of <see cref="PlanHotSpot"/>. Times are model time.</summary>
/// <param name="Measured">The measured load of the segments, summed under the actual placement and under that without the plan.</param>
/// <param name="Forecast">The latest forecast, at the quantile that is planned for.</param>
/// <param name="AppliedAt">When the plan's first action took effect; null if none has.</param>
internal sealed record PlanTimeline(
    IReadOnlyList<TimelinePoint> Measured, IReadOnlyList<TimelinePoint> Forecast, DateTimeOffset? AppliedAt)
{
    /// <summary>The shard map was not recorded for some of the measured load.</summary>
    public bool MapAssumed { get; init; }
}

/// <summary>Reads the timelines of plans.</summary>
internal interface IPlanTimelines
{
    /// <summary>Null if the plan is not among the listed ones, or the shard or node no longer exists.</summary>
    Task<PlanTimeline?> OfAsync(string planId, PlanHotSpot hotSpot, CancellationToken cancellation);
}
