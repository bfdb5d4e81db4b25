using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>Changes of a part of the settings: what a request leaves out stays, also what somebody else changes at the same time.</summary>
internal static class SettingsChange
{
    /// <summary>What the documents say of the ETag of a part.</summary>
    public const string TagNote = "The ETag is that of the whole settings document.";

    /// <summary>What the documents say of a change.</summary>
    public const string MatchNote = "With If-Match, the request fails with 412 if the settings have changed.";

    /// <summary>How often somebody else may be quicker before the caller is told so.</summary>
    private const int MostTries = 32;

    /// <summary>Saves what <paramref name="change"/> makes of the settings in force.</summary>
    /// <param name="seen">The version that the caller has looked at; null or "*": any. Then the change is made again from the newer one as long as somebody else was quicker.</param>
    public static async Task<Outcome> SaveAsync(ISettingsDesk desk, Func<SettingsValues, SettingsValues> change, string? seen, Actor by, string reason, CancellationToken cancellation)
    {
        for (var tries = 1; ; tries++)
        {
            var now = desk.Current();
            var outcome = await desk.SaveAsync(change(now.Values), seen is null or "*" ? now.Etag : seen, by, reason, cancellation);
            if (outcome.Code != "changed" || seen is not (null or "*") || tries == MostTries)
            {
                return outcome;
            }
        }
    }
}
