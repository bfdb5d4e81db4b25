using System.ComponentModel.DataAnnotations;

namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>The forecaster. Durations are model time.</summary>
internal sealed class ForecastOptions
{
    /// <summary>History that is used for training.</summary>
    [Range(1, 28)]
    public int HistoryDays { get; init; } = 28;

    /// <summary>IANA time zone of the daily and weekly patterns, and of proposed events.</summary>
    public string TimeZone { get; init; } = "UTC";

    /// <summary>
    /// Metrics to forecast independently of CPU, comma-separated: reads, writes, bytesIn, bytesOut. Each costs as much as CPU does.
    /// </summary>
    public string Metrics { get; init; } = "";

    /// <summary>Those of <see cref="Metrics"/> that there are, each once.</summary>
    public IReadOnlyList<LoadMetric> LearntMetrics => [.. MetricWords.Select(MetricOf).OfType<LoadMetric>().Distinct()];

    /// <summary><see cref="TimeZone"/>; UTC where there is no such zone.</summary>
    public TimeZoneInfo Zone => TimeZones.TryFind(TimeZone, out var zone) ? zone : TimeZoneInfo.Utc;

    /// <summary>All problems of these settings, in words; empty when they are usable.</summary>
    public IReadOnlyList<string> Problems()
    {
        var problems = new List<string>();
        if (!TimeZones.TryFind(TimeZone, out _))
        {
            problems.Add($"Forecasting:TimeZone \"{TimeZone}\" {TimeZones.NotFound}");
        }

        foreach (var word in MetricWords.Where(w => MetricOf(w) is null))
        {
            problems.Add($"Forecasting:Metrics names \"{word}\"; use reads, writes, bytesIn or bytesOut.");
        }

        return problems;
    }

    private string[] MetricWords => Metrics.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private static LoadMetric? MetricOf(string word) =>
        Array.Find([LoadMetric.Reads, LoadMetric.Writes, LoadMetric.BytesIn, LoadMetric.BytesOut], m => m.ToString().Equals(word, StringComparison.OrdinalIgnoreCase)) is var metric and not 0 ? metric : null;
}
