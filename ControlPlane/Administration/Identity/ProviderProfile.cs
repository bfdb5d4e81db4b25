using System.Text.Json;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Administration.Identity;

/// <summary>What the provider states about a person at a sign-in.</summary>
/// <param name="Name">The user's name in the console, with its tag.</param>
/// <param name="Groups">Null if the provider sent no groups claim.</param>
internal sealed record ProviderProfile(ProviderIdentity Identity, string Name, IReadOnlyList<string>? Groups)
{
    private static readonly string[] NameClaims = ["preferred_username", "email", "name"];

    // Entra ID has its own claim for a verified address.
    private static readonly string[] VerifiedClaims = ["email_verified", "xms_edov"];

    /// <summary>Why <see cref="Groups"/> is null.</summary>
    public MissingGroups Missing { get; init; }

    /// <param name="sources">The validated claims of the ID token and of the userinfo response. The first that has a claim counts.</param>
    public static ProviderProfile Read(ProviderIdentity identity, IReadOnlyList<JsonElement> sources, string groupsClaim)
    {
        var display = NameClaims.SelectMany(claim => Values(sources, claim) ?? []).FirstOrDefault(name => !string.IsNullOrWhiteSpace(name));
        var name = PersonName.Of(identity.Issuer, identity.Subject, display ?? identity.Subject);

        // The audit log's default view hides the actions of policies.
        if (name.StartsWith(AutomaticActors.PolicyPrefix, StringComparison.OrdinalIgnoreCase))
        {
            name = name.Replace(' ', '_');
        }

        // Many providers let a user enter any address.
        var trusted = groupsClaim == "email" ? [.. sources.Where(source => VerifiedClaims.Any(claim => IsTrue(source, claim)))] : sources;
        return new ProviderProfile(identity, name, Values(trusted, groupsClaim))
        {
            Missing = Values(sources, groupsClaim) is not null ? MissingGroups.UnverifiedEmail
                : sources.Any(source => Find(source, $"_claim_names.{groupsClaim}") is not null || IsTrue(source, "hasgroups"))
                    ? MissingGroups.Overage : MissingGroups.NoClaim,
        };
    }

    private static bool IsTrue(JsonElement source, string claim) =>
        bool.TryParse(Find(source, claim)?.ToString(), out var value) && value;

    private static string[]? Values(IReadOnlyList<JsonElement> sources, string claim) =>
        sources.Select(source => Find(source, claim)).FirstOrDefault(value => value is not null) switch
        {
            null => null,
            { ValueKind: JsonValueKind.Array } list => [.. list.EnumerateArray().Where(IsScalar).Select(item => item.ToString())],
            { } value => IsScalar(value) ? [value.ToString()] : [],
        };

    private static bool IsScalar(JsonElement value) => value.ValueKind is JsonValueKind.String or JsonValueKind.Number;

    // The whole name goes first, because a claim such as https://example.org/groups has dots of its own.
    private static JsonElement? Find(JsonElement source, string claim)
    {
        if (source.ValueKind != JsonValueKind.Object)
        {
            return null;
        }

        if (source.TryGetProperty(claim, out var value) && value.ValueKind != JsonValueKind.Null)
        {
            return value;
        }

        // Any name on the path may contain dots, as a Keycloak client ID does.
        return source.EnumerateObject().Where(nested => claim.StartsWith($"{nested.Name}.", StringComparison.Ordinal))
            .Select(nested => Find(nested.Value, claim[(nested.Name.Length + 1)..])).FirstOrDefault(found => found is not null);
    }
}

internal enum MissingGroups
{
    NoClaim,
    UnverifiedEmail,

    /// <summary>The provider refers to its own API in place of a long list.</summary>
    Overage,
}
