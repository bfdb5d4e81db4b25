using System.Diagnostics.CodeAnalysis;
using TimeZoneConverter;

namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>Looks up time zones by their IANA names. The data comes from the host, which may lack a zone that another host had.</summary>
internal static class TimeZones
{
    /// <summary>Follows a name that was entered and not found.</summary>
    public const string NotFound =
        "is not a time zone that this host knows; use an IANA name such as Europe/Berlin, or install the tzdata package.";

    // Without ICU, .NET on Windows knows only Windows' own names.
    public static bool TryFind(string name, [NotNullWhen(true)] out TimeZoneInfo? zone) =>
        TimeZoneInfo.TryFindSystemTimeZoneById(name, out zone)
        || (OperatingSystem.IsWindows() && TZConvert.TryIanaToWindows(name, out var id)
            && TimeZoneInfo.TryFindSystemTimeZoneById(id, out zone));

    /// <summary>Why a stored zone cannot be used; null if it can.</summary>
    public static string? Missing(string name) =>
        TryFind(name, out _) ? null : $"this host lacks the data of time zone {name} (install the tzdata package and restart)";
}
