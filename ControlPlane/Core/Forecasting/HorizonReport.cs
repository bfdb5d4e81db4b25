namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>The training history of some segments, and their forecast accuracy at each horizon.</summary>
/// <param name="Segments">Number of segments in scope.</param>
/// <param name="DaysSeen">Days since the oldest retained measurement of any of the segments.</param>
/// <param name="DaysKept">Maximum days of history that are retained.</param>
/// <param name="Refused">Values rejected as negative or infinite.</param>
/// <param name="Gaps">Five-minute buckets without a measured value.</param>
internal sealed record HorizonReport(int Segments, double DaysSeen, int DaysKept, long Refused, long Gaps, IReadOnlyList<HorizonQuality> Horizons)
{
    private const int HourMinutes = 60;

    /// <summary>Periods other than the day and the week that were found in these segments; at most ten, the most widespread first.</summary>
    public IReadOnlyList<DetectedCycle> Cycles { get; init; } = [];

    /// <summary>Forecast skill one hour ahead; NaN if unknown.</summary>
    public double Skill => Horizons.FirstOrDefault(h => h.LeadMinutes == HourMinutes)?.Skill ?? double.NaN;

    /// <summary>Whole days and whole weeks seen, in words.</summary>
    public string Seasons => FormattableString.Invariant($"{(int)DaysSeen} of up to {DaysKept} days");
}
