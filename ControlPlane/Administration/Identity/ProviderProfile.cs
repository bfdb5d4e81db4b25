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

        return new ProviderProfile(identity, name, Values(sources, groupsClaim));
    }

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

        return claim.Split('.', 2) is [var first, var rest] && source.TryGetProperty(first, out var nested) ? Find(nested, rest) : null;
    }
}
