namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>What was learnt of some segments, and how good their forecasts were at every horizon.</summary>
/// <param name="Segments">How many were asked about.</param>
/// <param name="DaysSeen">Days since the first measured bucket that is remembered; of several: of the oldest.</param>
/// <param name="DaysKept">Days remembered at most: seasons are said as "n of m days, n of m weeks".</param>
/// <param name="Refused">Values that were refused because they were negative or infinite.</param>
/// <param name="Gaps">Five-minute buckets without a measured value.</param>
internal sealed record HorizonReport(int Segments, double DaysSeen, int DaysKept, long Refused, long Gaps, IReadOnlyList<HorizonQuality> Horizons)
{
    private const int HourMinutes = 60;

    /// <summary>Periods other than the day and the week that were found in these segments; at most ten, the most widespread first.</summary>
    public IReadOnlyList<DetectedCycle> Cycles { get; init; } = [];

    /// <summary>Skill an hour ahead: the one figure that is told where there is room for one. NaN while it is not known.</summary>
    public double Skill => Horizons.FirstOrDefault(h => h.LeadMinutes == HourMinutes)?.Skill ?? double.NaN;

    /// <summary>Whole days and whole weeks seen, in words.</summary>
    public string Seasons => FormattableString.Invariant($"{(int)DaysSeen} of up to {DaysKept} days");
}
