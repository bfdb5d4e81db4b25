namespace ShardConsole.ControlPlane.Administration.Identity;

/// <summary>The rules that tie an API key to the user for whom it acts.</summary>
internal static class KeyOwnership
{
    /// <summary>The key of the start options, which is stored just before its owner.</summary>
    public const string FirstKeyName = "bootstrap";

    private static readonly TimeSpan FirstKeyLead = TimeSpan.FromMinutes(1);

    /// <summary>Keys refer to their owner by name, so one that is older than the user belongs to a former user of that name.</summary>
    public static bool Owns(User user, ApiKey key)
    {
        var lead = key.Name == FirstKeyName ? FirstKeyLead : TimeSpan.Zero;
        return key.Person == user.Name && key.CreatedAt + lead >= user.CreatedAt;
    }

    /// <summary>
    /// When a single sign-on user's keys stop working; null for a local user. Only a sign-in shows that the provider still grants the role.
    /// </summary>
    public static DateTimeOffset? SuspendsAt(User owner, SecurityOptions options) =>
        owner.Provider is null ? null : (owner.SignedInAt ?? owner.CreatedAt).AddDays(options.SsoKeyDays);
}
