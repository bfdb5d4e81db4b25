namespace ShardConsole.ControlPlane.Load.History;

/// <summary>Retention of the load history. Durations are model time unless stated otherwise.</summary>
internal sealed class HistoryOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "History";

    /// <summary>Retention at 10-second resolution, 1..720.</summary>
    public int TenSecondsHours { get; set; } = 6;

    /// <summary>Retention at 1-minute resolution, also of the timeline, 1..8760.</summary>
    public int MinuteHours { get; set; } = 72;

    /// <summary>Retention at 5-minute resolution, which forecasts are trained on, and of the timeline and incidents, 15..3650.</summary>
    public int FiveMinutesDays { get; set; } = 42;

    /// <summary>Retention at 1-hour resolution, 15..36500.</summary>
    public int HourDays { get; set; } = 730;

    /// <summary>Retention of past forecasts, which the quality report reads, 1..3650.</summary>
    public int ForecastDays { get; set; } = 28;

    /// <summary>Real seconds between writes to disk, 1..60. A crash loses at most this much history.</summary>
    public int FlushSeconds { get; set; } = 2;

    /// <summary>Time steps in one read, 100..1000000.</summary>
    public int MaxColumns { get; set; } = 20_000;

    /// <summary>How long frames of a tier are kept.</summary>
    public TimeSpan Retention(HistoryTier tier) => tier switch
    {
        HistoryTier.TenSeconds => TimeSpan.FromHours(TenSecondsHours),
        HistoryTier.Minute => TimeSpan.FromHours(MinuteHours),
        HistoryTier.FiveMinutes => TimeSpan.FromDays(FiveMinutesDays),
        _ => TimeSpan.FromDays(HourDays),
    };

    /// <summary>All that is wrong with these options, one sentence each.</summary>
    public IEnumerable<string> Problems()
    {
        if (TenSecondsHours is < 1 or > 720)
        {
            yield return $"History:TenSecondsHours {TenSecondsHours} is outside 1..720.";
        }

        if (MinuteHours is < 1 or > 8760)
        {
            yield return $"History:MinuteHours {MinuteHours} is outside 1..8760.";
        }

        if (FiveMinutesDays is < 15 or > 3650)
        {
            yield return $"History:FiveMinutesDays {FiveMinutesDays} is outside 15..3650.";
        }

        if (HourDays is < 15 or > 36_500)
        {
            yield return $"History:HourDays {HourDays} is outside 15..36500.";
        }

        if (ForecastDays is < 1 or > 3650)
        {
            yield return $"History:ForecastDays {ForecastDays} is outside 1..3650.";
        }

        if (FlushSeconds is < 1 or > 60)
        {
            yield return $"History:FlushSeconds {FlushSeconds} is outside 1..60.";
        }

        if (MaxColumns is < 100 or > 1_000_000)
        {
            yield return $"History:MaxColumns {MaxColumns} is outside 100..1000000.";
        }
    }
}
