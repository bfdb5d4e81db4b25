using System.Diagnostics.CodeAnalysis;
using TimeZoneConverter;

namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>Looks up time zones by their IANA names. The data comes from the host, which may lack a zone that another host had.</summary>
internal static class TimeZones
{
    /// <summary>Follows a name that was entered and not found.</summary>
    public const string NotFound =
        "is not a time zone that this host knows; use an IANA name such as Europe/Berlin, or install the tzdata package.";

    private static readonly Lazy<Dictionary<string, Lazy<TimeZoneInfo?>>> WindowsZones = new(() => TZConvert.KnownIanaTimeZoneNames
        .ToDictionary(name => name, name => new Lazy<TimeZoneInfo?>(() => FromWindows(name)), StringComparer.OrdinalIgnoreCase));

    public static bool TryFind(string name, [NotNullWhen(true)] out TimeZoneInfo? zone)
    {
        if (!OperatingSystem.IsWindows() || name == TimeZoneInfo.Utc.Id)
        {
            return TimeZoneInfo.TryFindSystemTimeZoneById(name, out zone);
        }

        zone = WindowsZones.Value.GetValueOrDefault(name)?.Value;
        return zone is not null;
    }

    /// <summary>Why a stored zone cannot be used; null if it can.</summary>
    public static string? Missing(string name) =>
        TryFind(name, out _) ? null : $"this host lacks the data of time zone {name} (install the tzdata package and restart)";

    // Without ICU, .NET on Windows knows only Windows' own names. A zone's id is shown and stored, so the copy has the IANA name.
    private static TimeZoneInfo? FromWindows(string name) =>
        TZConvert.TryIanaToWindows(name, out var id) && TimeZoneInfo.TryFindSystemTimeZoneById(id, out var zone)
            ? TimeZoneInfo.CreateCustomTimeZone(name, zone.BaseUtcOffset, name, name, name, zone.GetAdjustmentRules())
            : null;
}
