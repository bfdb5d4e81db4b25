using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Quality;

internal enum TrustLevel
{
    TooEarly,
    Trusted,
    Doubtful,
}

/// <summary>Judges the forecast one hour ahead: it has to match the previous-day baseline, and its intervals have to hold.</summary>
internal static class ForecastTrust
{
    /// <summary>One day to learn the daily pattern, and one to test it.</summary>
    public const int MinDays = 2;

    private const int MaxDaysBack = 7;
    private const double MinSkill = -0.1, MinCoverage = 0.65;

    public static TrustLevel Of(HorizonReport report) =>
        report.DaysSeen >= MinDays && report.Horizons.FirstOrDefault(horizon => horizon.LeadMinutes == 60) is { } hour
            ? Of(hour.Skill, hour.Coverage[1]) : TrustLevel.TooEarly;

    /// <summary>The start of the latest run of days whose stored forecasts get this verdict; null if the last day's do not.</summary>
    /// <param name="dayBefore">Evaluates the stored forecasts of the 24 hours before a time.</param>
    public static async Task<DateTimeOffset?> SinceAsync(
        TrustLevel level, DateTimeOffset now, Func<DateTimeOffset, Task<QualityReport>> dayBefore)
    {
        DateTimeOffset? since = null;
        foreach (var end in Enumerable.Range(0, MaxDaysBack).Select(days => now.AddDays(-days)))
        {
            var day = (await dayBefore(end)).Leads.FirstOrDefault(lead => lead.LeadHours == 1);
            if (day is not { ComparedHours: > 0 } || Of(day.Fleet.Skill, day.Fleet.Coverage) != level)
            {
                break;
            }

            since = end.AddHours(-Math.Min(24, day.ComparedHours));
        }

        return since;
    }

    /// <param name="coverage">Of the 80 % interval.</param>
    private static TrustLevel Of(double skill, double coverage)
    {
        if (!double.IsFinite(skill + coverage))
        {
            return TrustLevel.TooEarly;
        }

        return skill >= MinSkill && coverage >= MinCoverage ? TrustLevel.Trusted : TrustLevel.Doubtful;
    }
}
