using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Administration.Identity;

/// <summary>Single sign-on with an OpenID Connect provider. It is off without an issuer.</summary>
internal sealed class OidcOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "Oidc";

    /// <summary>The provider's issuer URL. It must use https, except on loopback.</summary>
    public string Issuer { get; set; } = "";

    /// <summary>The console's client ID at the provider.</summary>
    public string ClientId { get; set; } = "";

    /// <summary>The client secret.</summary>
    public string ClientSecret { get; set; } = "";

    /// <summary>File with the client secret.</summary>
    public string ClientSecretFile { get; set; } = "";

    /// <summary>PEM file with the CA of the provider's certificate. It replaces the system's CAs for the provider.</summary>
    public string Ca { get; set; } = "";

    /// <summary>Scopes to request besides "openid", separated by commas or spaces.</summary>
    public string Scopes { get; set; } = "profile,email";

    /// <summary>The claim that lists a user's groups. Dots select a nested claim.</summary>
    public string GroupsClaim { get; set; } = "groups";

    /// <summary>Groups whose members are viewers, separated by commas. Separate LDAP names by semicolons.</summary>
    public string ViewerGroups { get; set; } = "";

    /// <summary>Groups whose members are operators.</summary>
    public string OperatorGroups { get; set; } = "";

    /// <summary>Groups whose members are administrators.</summary>
    public string AdministratorGroups { get; set; } = "";

    public bool IsEnabled => Issuer.Length > 0;

    /// <summary>The highest role that one of the groups has; null if none has a role. Names are case-sensitive.</summary>
    public string? RoleOf(IReadOnlyList<string> groups) => Roles.All.LastOrDefault(role => GroupsOf(role).Intersect(groups).Any());

    /// <summary>Validates these options together with the switch for local accounts. Returns one sentence per error.</summary>
    public IEnumerable<string> Problems(SecurityOptions security)
    {
        var hasGroups = Roles.All.SelectMany(GroupsOf).Any();
        if (!IsEnabled)
        {
            if (hasGroups || $"{ClientId}{ClientSecret}{ClientSecretFile}{Ca}".Length > 0)
            {
                yield return "Options for single sign-on are set, but --oidc-issuer is not. Set it to the provider's issuer URL.";
            }
            else if (!security.LocalAccounts)
            {
                yield return "--local-accounts false needs --oidc-issuer: without single sign-on nobody could sign in.";
            }

            yield break;
        }

        if (IssuerProblem() is { } problem)
        {
            yield return problem;
        }

        if (string.IsNullOrWhiteSpace(ClientId))
        {
            yield return "--oidc-issuer needs --oidc-client-id with the console's client ID at the provider.";
        }

        if (string.IsNullOrWhiteSpace(ClientSecret) == (ClientSecretFile.Length == 0))
        {
            yield return ClientSecretFile.Length == 0
                ? "--oidc-issuer needs the client secret, in --oidc-client-secret-file or the variable SHARDCONSOLE_Oidc__ClientSecret."
                : "Both --oidc-client-secret-file and Oidc:ClientSecret are set. Remove one of them.";
        }

        if (string.IsNullOrWhiteSpace(GroupsClaim))
        {
            yield return "--oidc-groups-claim is empty. Name the claim that lists a user's groups.";
        }

        if (!hasGroups)
        {
            yield return "No group has a role. Set --oidc-administrator-groups, --oidc-operator-groups or --oidc-viewer-groups.";
        }
    }

    private string? IssuerProblem()
    {
        // The value may hold a password, so it is not repeated.
        if (Issuer.Contains('@', StringComparison.Ordinal))
        {
            return "--oidc-issuer must not contain a user name or password.";
        }

        if (Issuer.Any(char.IsWhiteSpace) || !Uri.TryCreate(Issuer, UriKind.Absolute, out var url)
            || url is not { Scheme: "https" or "http", Query: "", Fragment: "" })
        {
            return $"--oidc-issuer \"{Issuer.ReplaceLineEndings(" ")}\" is not a URL such as https://login.example.org/realms/main.";
        }

        if (url.AbsolutePath.Contains("/.well-known/", StringComparison.Ordinal))
        {
            return $"--oidc-issuer {Issuer} is the discovery document. Remove the part from /.well-known on.";
        }

        return url.Scheme == "http" && !url.IsLoopback
            ? $"--oidc-issuer {Issuer} would send the client secret unencrypted. Use https, with --oidc-ca for a private CA."
            : null;
    }

    private string[] GroupsOf(string role)
    {
        var list = role switch { Roles.Viewer => ViewerGroups, Roles.Operator => OperatorGroups, _ => AdministratorGroups };

        // An LDAP name such as cn=dba,ou=groups has commas of its own.
        char[] separators = list.Contains('=', StringComparison.Ordinal) ? [';'] : [',', ';'];
        return list.Split(separators, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
    }
}
