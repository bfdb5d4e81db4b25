using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Load.History;

/// <summary>The factors by which an import's frames are multiplied when they are read. Persisted as JSON.</summary>
/// <param name="Price">Applies to the leader's CPU.</param>
/// <param name="FollowerPrice">Applies to a follower's CPU.</param>
/// <param name="Volume">Applies to all metrics.</param>
internal sealed record SourceScale(double Price, double FollowerPrice, double Volume)
{
    /// <summary>The row of the settings table that holds the scales of all sources. Persisted.</summary>
    public const string SettingName = "history-scales";

    public static readonly SourceScale None = new(1, 1, 1);

    /// <summary>How often the factors were changed.</summary>
    public int Corrections { get; init; }

    /// <summary>When they were last changed, model time.</summary>
    public DateTimeOffset CorrectedAt { get; init; }

    /// <summary>Reads the scales by source. Sources that were never corrected are missing.</summary>
    public static Dictionary<long, SourceScale> Read(ControlPlaneDb db) =>
        Parse(db.Settings.AsNoTracking().FirstOrDefault(s => s.Name == SettingName)?.Value);

    public static Dictionary<long, SourceScale> Parse(string? setting) =>
        setting is null ? [] : JsonSerializer.Deserialize<Dictionary<long, SourceScale>>(setting)!;

    public double FactorOf(LoadMetric metric) =>
        Volume * metric switch { LoadMetric.Cpu => Price, LoadMetric.FollowerCpu => FollowerPrice, _ => 1 };
}
