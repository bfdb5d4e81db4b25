using System.Text.Json;
using Microsoft.EntityFrameworkCore;

namespace ShardConsole.ControlPlane.Platform.Data;

/// <summary>Small records in the settings table.</summary>
internal static class JsonSettings
{
    public static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { IgnoreReadOnlyProperties = true };

    /// <summary>Null if there is none.</summary>
    public static async Task<T?> ReadSettingAsync<T>(this ControlPlaneDb db, string name, CancellationToken cancellation)
        where T : class
    {
        var row = await db.Settings.AsNoTracking().FirstOrDefaultAsync(setting => setting.Name == name, cancellation);
        return row is null ? null : JsonSerializer.Deserialize<T>(row.Value, Json);
    }

    /// <summary>The caller saves the changes.</summary>
    public static async Task PutSettingAsync<T>(this ControlPlaneDb db, string name, T value, CancellationToken cancellation)
    {
        var row = await db.Settings.FindAsync([name], cancellation) ?? db.Add(new SettingRow { Name = name }).Entity;
        row.Value = JsonSerializer.Serialize(value, Json);
    }
}
