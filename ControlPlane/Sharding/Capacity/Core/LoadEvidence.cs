using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Core.Planning.Explaining;

namespace ShardConsole.ControlPlane.Sharding.Capacity.Core;

/// <summary>Whether the measured load can be trusted to call for fewer primaries.</summary>
/// <param name="Millicores">The load of all segments now.</param>
/// <param name="UsualMillicores">The seasonal baseline at this time; NaN if it is unknown.</param>
/// <param name="NoiseMillicores">A smaller difference between the two means nothing.</param>
internal sealed record LoadEvidence(double Millicores, double UsualMillicores, double NoiseMillicores)
{
    /// <summary>A primary whose present load or data size is unknown; null if there is none.</summary>
    public string? Unmeasured { get; init; }

    /// <summary>A primary that is up, but has not reported since the control plane started; null if there is none.</summary>
    public string? Unreported { get; init; }

    /// <summary>A holiday without a factor may have any load. It raises no alert, but cannot rule out an outage either.</summary>
    public bool IsHoliday { get; init; }

    public LookBack LookBack { get; init; } = LookBack.None;

    public bool IsFarBelowHistory =>
        Unmeasured is null && Millicores < UsualMillicores / 2 && UsualMillicores - Millicores > NoiseMillicores;

    public bool IsInDoubt => Unmeasured is not null || IsFarBelowHistory;

    /// <summary>The reason for <see cref="IsInDoubt"/>, as a clause; null without one.</summary>
    public string? Doubt => Unmeasured is not null ? $"{Unmeasured} is not measured"
        : IsFarBelowHistory ? $"The load is {Words.Percent(Millicores / UsualMillicores)} of the usual for this time" : null;

    /// <summary>The same with the usual load lowered by the events of the last half hour, after which traffic has returned.</summary>
    public LoadEvidence During(IReadOnlyList<FleetEvent> events, DateTimeOffset now)
    {
        // An event of some tenants cannot explain a fall of the whole cluster.
        var current = EventColumns.Occurrences(events.Where(known => known.Segments is null), now.AddMinutes(-30), now.AddMinutes(1));
        var (usual, isHoliday) = (UsualMillicores, false);
        foreach (var (known, _) in current)
        {
            usual *= Math.Min(1, known.Factor ?? 1);
            isHoliday |= known is { Factor: null, Event.Rule: { Repeat: EventRepeat.Once, Mark: HistoryMark.None } };
        }

        return this with { UsualMillicores = usual, IsHoliday = isHoliday };
    }

    /// <summary>The report with no size below the present one, while the evidence is in doubt. People automate on those sizes.</summary>
    public CapacityReport Limit(CapacityReport report)
    {
        if (!IsInDoubt)
        {
            return report;
        }

        var present = report.Present;
        CapacityLimit LimitOf(int primaries, CapacityLimit limit) => primaries < present ? CapacityLimit.MissingEvidence : limit;

        report = report with
        {
            Needed = [.. report.Needed.Select(hour => new CapacityHour(
                hour.At, Math.Max(present, hour.Primaries), present, LimitOf(report.NeedOf(hour), hour.LimitedBy),
                Math.Max(present, hour.Advised)) { PrimariesEvenSplit = Math.Max(present, hour.PrimariesEvenSplit) })],
            Days = [.. report.Days.Select(day => new CapacityDay(
                day.Day, Math.Max(present, day.Primaries), day.Low, Math.Max(present, day.High), LimitOf(day.Primaries, day.LimitedBy),
                day.Events) { PrimariesEvenSplit = Math.Max(present, day.PrimariesEvenSplit) })],
        };
        return report with { Summary = $"{CapacityText.Summary(report)} {Doubt}, so no smaller size is advised." };
    }
}
