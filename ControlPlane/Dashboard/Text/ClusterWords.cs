using ShardConsole.ControlPlane.Api.Security.SingleSignOn;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Text;

/// <summary>A cluster as the Clusters page and the switcher show it.</summary>
internal static class ClusterWords
{
    public static string Label(ClusterEntry entry) => entry.Brief is { } brief ? HealthWords.Label(brief.Status) : "Unknown";

    public static string Tone(ClusterEntry entry) => entry.Brief is { } brief ? HealthWords.Tone(brief.Status) : "plain";

    /// <summary>A single sign-on user goes through the peer's sign-on, which the provider completes without a prompt.</summary>
    public static string Link(ClusterEntry entry, string user) => entry.Url is null ? Urls.Overview
        : entry.Brief?.SingleSignOn == true && PersonName.HasTag(user) ? entry.Url + SignInPaths.Start : entry.Url;

    /// <summary>What needs attention, in a few words; empty if nothing does.</summary>
    public static string Remarks(ClusterEntry entry)
    {
        string?[] remarks =
        [
            entry.Brief is { Status: not ClusterStatus.Ok } ? Show.Word(entry.Brief.Status) : null,
            entry.Contact == PeerContact.Connected ? null : Contact(entry).ToLowerInvariant(),
            entry.Brief is { NextOverloadAt: not null } ? $"overload {entry.Brief.OverloadText}" : null,
            entry.Brief is { PlansWaiting: > 0 } ? $"{Show.Of(entry.Brief.PlansWaiting, "plan")} waiting" : null,
            entry.Brief is { IsShort: true } ? $"needs {entry.Brief.PrimariesNeeded} primaries, has {entry.Brief.Primaries}" : null,
        ];
        return string.Join(", ", remarks.OfType<string>());
    }

    public static string Contact(ClusterEntry entry) => entry.Url is null ? "This console" : entry.Contact switch
    {
        PeerContact.Denied => "Key rejected",
        var other => other.ToString(),
    };
}
