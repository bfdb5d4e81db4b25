using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Hosting;

namespace ShardConsole.Unit.ControlPlane.Administration.Identity;

public sealed class OidcOptionsTests
{
    private const string Client = "--oidc-client-id c --oidc-client-secret-file absent --oidc-viewer-groups staff";
    private const string Issuer = "--oidc-issuer https://login.test";

    [Theory]
    [InlineData(Client, "--oidc-issuer is not")]
    [InlineData("--local-accounts false", "nobody could sign in")]
    [InlineData($"{Client} --oidc-issuer login.test", "\"login.test\" is not a URL")]
    [InlineData($"{Client} --oidc-issuer http://login.test", "unencrypted")]
    [InlineData($"{Client} --oidc-issuer https://me:hunter2@login.test", "must not contain a user name or password")]
    [InlineData($"{Client} {Issuer}/.well-known/openid-configuration", "is the discovery document")]
    [InlineData(Issuer, "needs --oidc-client-id")]
    [InlineData(Issuer, "needs the client secret")]
    [InlineData(Issuer, "No group has a role")]
    [InlineData($"{Client} {Issuer} --local-accounts false --admin-key-file key", "do not work with --local-accounts false")]
    [InlineData($"{Client} {Issuer}", "--oidc-client-secret-file absent cannot be read")]
    public async Task Bad_configuration_ends_the_start_with_one_line_and_exit_code_2(string flags, string message)
    {
        using var error = new StringWriter();

        var exitCode = await CommandLine.InvokeAsync(CommandLine.Create(error).Parse($"{flags} --port 0"), error, default);

        Assert.Equal(2, exitCode);
        Assert.Contains(message, Assert.Single(error.ToString().TrimEnd().Split('\n')), StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", error.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("https://login.test/realms/main/")]
    [InlineData("http://127.0.0.1:5556/dex")]
    public void A_secret_from_the_environment_is_enough_and_conflicts_with_a_file(string issuer)
    {
        var options = new OidcOptions { Issuer = issuer, ClientId = "c", ClientSecret = "s", OperatorGroups = "ops" };
        Assert.Empty(options.Problems(new SecurityOptions { LocalAccounts = false }));

        options.ClientSecretFile = "secret";
        Assert.StartsWith("Both", Assert.Single(options.Problems(new SecurityOptions())), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("viewer", "Domain Users")]
    [InlineData("operator", "on-call", "staff")]
    [InlineData("administrator", "staff", "cn=root,ou=groups")]
    [InlineData(null, "ou=groups", "STAFF", "")]
    [InlineData(null)]
    public void The_highest_role_of_a_person_s_groups_counts(string? role, params string[] groups)
    {
        var options = new OidcOptions
        {
            ViewerGroups = "staff, Domain Users,",
            OperatorGroups = "on-call",
            AdministratorGroups = "cn=dba,ou=groups; cn=root,ou=groups",
        };

        Assert.Equal(role, options.RoleOf(groups));
    }
}
