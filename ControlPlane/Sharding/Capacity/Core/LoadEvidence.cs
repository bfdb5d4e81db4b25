using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Core.Planning.Explaining;

namespace ShardConsole.ControlPlane.Sharding.Capacity.Core;

/// <summary>Whether the measured load can be trusted to call for fewer primaries.</summary>
/// <param name="Millicores">The load of all segments now.</param>
/// <param name="UsualMillicores">See <see cref="Usual"/>.</param>
/// <param name="NoiseMillicores">A smaller difference between the two means nothing.</param>
internal sealed record LoadEvidence(double Millicores, double UsualMillicores, double NoiseMillicores)
{
    /// <summary>The days before today that are compared.</summary>
    public static readonly IReadOnlyList<int> DaysAgo = [1, 2, 3, 4, 5, 6, 7, 14];

    /// <summary>A primary whose present load or data size is unknown; null if there is none.</summary>
    public string? Unmeasured { get; init; }

    /// <summary>A primary that is up, but has not reported since the control plane started; null if there is none.</summary>
    public string? Unreported { get; init; }

    public bool IsFarBelowHistory =>
        Unmeasured is null && Millicores < UsualMillicores / 2 && UsualMillicores - Millicores > NoiseMillicores;

    public bool IsInDoubt => Unmeasured is not null || IsFarBelowHistory;

    /// <summary>The reason for <see cref="IsInDoubt"/>, as a clause; null without one.</summary>
    public string? Doubt => Unmeasured is not null ? $"{Unmeasured} is not measured"
        : IsFarBelowHistory ? $"The load is {Words.Percent(Millicores / UsualMillicores)} of the usual for this time" : null;

    /// <summary>
    /// The usual load at this time; NaN without history. The median outvotes a past outage and accepts a lasting drop after four days.
    /// The same weekday can lower it, so that a weekend is no outage.
    /// </summary>
    /// <param name="lows">The lowest load around this time on each of <see cref="DaysAgo"/> that is known.</param>
    public static double Usual(IReadOnlyDictionary<int, double> lows)
    {
        var week = lows.Where(low => low.Key <= 7).Select(low => low.Value).Order().ToList();
        var weekday = lows.Where(low => low.Key % 7 == 0).Select(low => low.Value).DefaultIfEmpty(double.NaN).Max();
        return double.MinNumber(week.Count > 0 ? week[week.Count / 2] : double.NaN, weekday);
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
