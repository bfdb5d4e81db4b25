using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Administration.Identity;

/// <summary>Identifies a person at an OpenID Connect provider.</summary>
/// <param name="Issuer">A URL, so it has no spaces.</param>
internal sealed record ProviderIdentity(string Issuer, string Subject)
{
    /// <summary>Marks a <see cref="Credential"/>. Password hashes are Base64, so none starts with it. Persisted.</summary>
    public const string Prefix = "oidc ";

    /// <summary>What a single sign-on user has in <see cref="UserRow.PasswordHash"/> instead of a password.</summary>
    public string Credential => $"{Prefix}{Issuer} {Subject}";

    /// <summary>The identity of a single sign-on user; null for a local account.</summary>
    public static ProviderIdentity? Of(UserRow user) =>
        user.PasswordHash.StartsWith(Prefix, StringComparison.Ordinal) && user.PasswordHash.Split(' ', 3) is [_, var issuer, var subject]
            ? new ProviderIdentity(issuer, subject)
            : null;

    public override string ToString() => $"issuer {Issuer}, subject {Subject}";
}
