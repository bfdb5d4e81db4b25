using System.Globalization;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Timeline;

/// <summary>The range of model time that the page's address asks for.</summary>
/// <param name="Preset">Its hours if it ends now; otherwise empty.</param>
/// <param name="IsRefused">The address has no valid range, so this is the default.</param>
internal readonly record struct TimelineRange(DateTimeOffset From, DateTimeOffset To, string Preset = "", bool IsRefused = false)
{
    public static readonly IReadOnlyList<string> Presets = ["1", "6", "24", "168", "720"];

    private const int MaxHours = 24 * 3650;

    public static string Label(string hours) => Urls.Number(hours) is > 24 and var many ? $"{many / 24} d" : $"{hours} h";

    public static TimelineRange Of(string? from, string? to, string? hours, Incident? incident, DateTimeOffset now)
    {
        if (Parse(from) is { } start && (to is null ? now : Parse(to)) is { } end && start < end)
        {
            return new TimelineRange(start, end);
        }

        if (Urls.Number(hours) is >= 1 and <= MaxHours and var length)
        {
            return new TimelineRange(now.AddHours(-length), now, hours!);
        }

        var isRefused = (from ?? to ?? hours) is not null;
        if (incident is null)
        {
            return new TimelineRange(now.AddHours(-24), now, "24", isRefused);
        }

        var last = incident.ResolvedAt ?? now;
        var margin = TimeSpan.FromMinutes(Math.Max(15, (last - incident.Since).TotalMinutes / 2));
        return new TimelineRange(incident.Since - margin, last + margin < now ? last + margin : now, "", isRefused);
    }

    private static DateTimeOffset? Parse(string? text) =>
        DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at)
        && at.Year is >= 1970 and < 9000 ? at : null;
}
