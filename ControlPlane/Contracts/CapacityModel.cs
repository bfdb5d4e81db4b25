using ShardConsole.ControlPlane.Core.Capacity;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The primaries that one hour needs.</summary>
/// <param name="At">The start of the hour.</param>
/// <param name="Primaries">The fewest that keep every primary within its limits, if slots are placed by load.</param>
/// <param name="Present">The primaries that the cluster has now.</param>
/// <param name="Advised">The size to run in this hour, with the lead time and a price on each resize.</param>
internal sealed record CapacityHour(DateTimeOffset At, int Primaries, int Present, CapacityLimit LimitedBy, int Advised)
{
    /// <summary>The fewest whose busiest is likely to fit, if each gets the same number of slots.</summary>
    public int PrimariesEvenSplit { get; init; } = Primaries;

    /// <summary>The demand for the scarcest resource, in primaries that are filled to their limit. It is not rounded.</summary>
    public double Demand { get; init; }
}

/// <summary>The primaries that a day's peak needs.</summary>
/// <param name="Day">In the forecast's time zone.</param>
/// <param name="Low">With <paramref name="High"/>, the 80 % interval.</param>
/// <param name="Events">The names of the calendar events that it includes.</param>
internal sealed record CapacityDay(DateOnly Day, int Primaries, int Low, int High, CapacityLimit LimitedBy, IReadOnlyList<string> Events)
{
    /// <inheritdoc cref="CapacityHour.PrimariesEvenSplit"/>
    public int PrimariesEvenSplit { get; init; } = Primaries;

    /// <inheritdoc cref="CapacityHour.Demand"/>
    public double Demand { get; init; }
}

/// <summary>The busiest primary as the slots are placed now. The overview shows the same figure.</summary>
/// <param name="Utilisation">Its predicted CPU peak, as a ratio.</param>
internal sealed record CapacityHotSpot(string Primary, double Utilisation, DateTimeOffset At);

/// <summary>When today's primaries leave their comfort zone for a resource.</summary>
/// <param name="At">Null if that is not expected as far as the report reaches.</param>
/// <param name="Earliest">The same at the upper end of the interval.</param>
internal sealed record CapacityEnd(CapacityLimit Resource, DateTimeOffset? At, DateTimeOffset? Earliest);

/// <summary>What following the advice would have saved, by the measured load of up to seven days.</summary>
/// <param name="Hours">The measured hours.</param>
/// <param name="FixedPrimaries">The size that it is compared with: today's, or the peak's need if that is higher.</param>
/// <param name="ServerHours">Replicas count as servers.</param>
/// <param name="Money">Null unless the setting serverHourPrice is set.</param>
internal sealed record CapacitySavings(int Hours, int FixedPrimaries, double MeanPrimaries, double ServerHours, double? Money);

/// <summary>A change of the traffic that a report assumes.</summary>
/// <param name="Day">In the forecast's time zone; null for every day.</param>
internal sealed record CapacityWhatIf(double Factor, DateOnly? Day)
{
    public const double MinFactor = 0.01, MaxFactor = 100;

    public double On(DateOnly day) => Day is null || Day == day ? Factor : 1;
}

/// <summary>How many primaries the cluster needs, and when. On ShardConsole's own nodes, each node counts as a primary.</summary>
/// <param name="At">When it was computed, in model time.</param>
/// <param name="Needed">Each hour of the next day, or only the next hour without a forecast.</param>
/// <param name="Days">Up to four weeks from tomorrow on, as far as the history supports.</param>
/// <param name="RunsOut">For CPU and for memory.</param>
internal sealed record CapacityReport(
    DateTimeOffset At, int Present, IReadOnlyList<CapacityHour> Needed, IReadOnlyList<CapacityDay> Days, IReadOnlyList<CapacityEnd> RunsOut)
{
    /// <summary>The answer in one or two sentences.</summary>
    public string Summary { get; init; } = "";

    /// <summary>Whether the hours rest on a forecast. Otherwise they repeat the measured load.</summary>
    public bool HasForecast { get; init; }

    /// <summary>The complete days of history that the days rest on. Every weekday is needed once, and a trend needs two weeks.</summary>
    public int HistoryDays { get; init; }

    /// <summary>The forecast's time zone.</summary>
    public string TimeZone { get; init; } = "UTC";

    /// <summary>How long before the need a scale-out starts, in model minutes.</summary>
    public double LeadMinutes { get; init; }

    /// <summary>Null with less than a day of history.</summary>
    public CapacitySavings? Savings { get; init; }

    /// <summary>Set if the present size suffices, but only after slots have moved.</summary>
    public CapacityHotSpot? UntilRebalanced { get; init; }

    public PrimaryLoss? PrimaryLoss { get; init; }

    /// <summary>The worst loss of all servers on one host.</summary>
    public DomainLoss? HostLoss { get; init; }

    /// <summary>The same for a zone; null in a cluster without zones.</summary>
    public DomainLoss? ZoneLoss { get; init; }

    public CapacityWhatIf? WhatIf { get; init; }

    /// <summary>ShardConsole does not place this cluster's slots, so the summary and the advice follow primariesEvenSplit.</summary>
    public bool SplitByCount { get; init; }

    /// <summary>Only the safety margin, or a peak that may not come, needs more primaries than there are.</summary>
    public bool IsRisk { get; init; }

    /// <summary>The keys that are too hot for a primary at any size; null if there are none.</summary>
    public string? HotTenant { get; init; }

    /// <summary>Whether ShardConsole may resize the cluster (--allow-scaling).</summary>
    public bool ScalingAllowed { get; init; }

    /// <summary>Why a resize that the advice calls for is not proposed; otherwise null.</summary>
    public string? NoResize { get; init; }

    /// <summary>Why the history's split among slots is only estimated; null if it is not.</summary>
    public string? HistoryEstimated { get; init; }

    /// <summary>The days that the report reaches, ascending.</summary>
    public IReadOnlyList<DateOnly> Covers { get; init; } = [];

    /// <summary>False on ShardConsole's own nodes, where every number of primaries is one of nodes.</summary>
    public bool HasPrimaries { get; init; } = true;

    internal NodeNouns Nouns => NodeNouns.Of(HasPrimaries);

    /// <summary>The first hour with the highest need.</summary>
    internal CapacityHour Peak => Needed.MaxBy(NeedOf)!;

    internal int PeakNeed => NeedOf(Peak);

    /// <summary>The load needs more primaries than there are, within the next day.</summary>
    internal bool IsShort => Needed.Any(hour => NeedOf(hour) > Present && hour.LimitedBy != CapacityLimit.Minimum);

    /// <summary>The one of an hour's two numbers that applies to this cluster.</summary>
    internal int NeedOf(CapacityHour hour) => SplitByCount ? hour.PrimariesEvenSplit : hour.Primaries;
}

/// <summary>Answers how many primaries are needed. Safe for concurrent use.</summary>
internal interface ICapacityQueries
{
    /// <summary>The report that was computed last, without a what-if; null before the first.</summary>
    CapacityReport? Latest { get; }

    /// <summary>Null until the cluster was measured.</summary>
    Task<CapacityReport?> ReportAsync(CapacityWhatIf? whatIf, CancellationToken cancellation);
}

/// <summary>What the rest of the control plane has to know about scaling. Safe for concurrent use.</summary>
internal interface IScalingStatus
{
    bool IsAllowed { get; }

    /// <summary>A resize is adding or removing servers, and makes the plans that fill and drain them.</summary>
    bool IsResizing { get; }

    /// <summary>When the primaries of the next scale-out are needed; null if none is expected.</summary>
    DateTimeOffset? GrowthAt { get; }

    /// <inheritdoc cref="CapacityReport.NoResize"/>
    string? NoResize { get; }

    IReadOnlyList<FleetAlert> Alerts { get; }

    /// <summary>The model time from the start of a scale-out until the new primaries carry load.</summary>
    TimeSpan LeadTime(CopyVolume volume);
}

/// <summary>The data that a scale-out copies: to one new primary, and to all of them.</summary>
internal readonly record struct CopyVolume(double PrimaryBytes, double TotalBytes);
