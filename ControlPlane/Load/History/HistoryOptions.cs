using System.ComponentModel.DataAnnotations;

namespace ShardConsole.ControlPlane.Load.History;

/// <summary>Retention of the load history. Durations are model time unless stated otherwise.</summary>
internal sealed class HistoryOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "History";

    /// <summary>Retention at 10-second resolution.</summary>
    [Range(1, 720)]
    public int TenSecondsHours { get; set; } = 6;

    /// <summary>Retention at 1-minute resolution, also of the timeline.</summary>
    [Range(1, 8760)]
    public int MinuteHours { get; set; } = 72;

    /// <summary>Retention at 5-minute resolution, which forecasts are trained on, and of the timeline and incidents.</summary>
    [Range(15, 3650)]
    public int FiveMinutesDays { get; set; } = 42;

    /// <summary>Retention at 1-hour resolution.</summary>
    [Range(15, 36_500)]
    public int HourDays { get; set; } = 730;

    /// <summary>Retention of past forecasts, which the quality report reads.</summary>
    [Range(1, 3650)]
    public int ForecastDays { get; set; } = 28;

    /// <summary>Real seconds between writes to disk. A crash loses at most this much history.</summary>
    [Range(1, 60)]
    public int FlushSeconds { get; set; } = 2;

    /// <summary>Time steps in one read.</summary>
    [Range(100, 1_000_000)]
    public int MaxColumns { get; set; } = 20_000;

    /// <summary>How long frames of a tier are kept.</summary>
    public TimeSpan Retention(HistoryTier tier) => tier switch
    {
        HistoryTier.TenSeconds => TimeSpan.FromHours(TenSecondsHours),
        HistoryTier.Minute => TimeSpan.FromHours(MinuteHours),
        HistoryTier.FiveMinutes => TimeSpan.FromDays(FiveMinutesDays),
        _ => TimeSpan.FromDays(HourDays),
    };
}
