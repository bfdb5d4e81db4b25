using System.CommandLine;
using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Playwright;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Unit.Support;
using static Microsoft.Playwright.Assertions;

namespace ShardConsole.EndToEnd.SingleSignOn;

/// <summary>Single sign-on in a browser. The steps share one control plane, because its start costs more than all of them.</summary>
[Trait("Tier", "Slow")]
public sealed class SingleSignOnTests
{
    private const string Password = "a long password 1";

    [Fact]
    public async Task People_sign_in_through_a_real_provider_and_every_refusal_is_explained()
    {
        Chromium.SkipIfMissing();
        await using var scene = new SignOnScene();
        await scene.StartAsync();
        var page = await scene.NewPageAsync();

        await page.GotoAsync($"{scene.Site}/access");
        await RefuseInTheBrowserAsync(scene, page);
        await RefuseOtherFaultsAsync(scene);
        await SignInAsync(scene, page);
        await FollowTheProviderAsync(scene, page);
        await UseEmergencyAccessAsync(scene, page);

        Assert.Empty(scene.Blocked);
        Assert.DoesNotContain("First sign-in", scene.Log, StringComparison.Ordinal);
        Assert.DoesNotContain(IdentityProvider.ClientSecret, scene.Log, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", scene.Log, StringComparison.Ordinal);
    }

    private static async Task RefuseInTheBrowserAsync(SignOnScene scene, IPage page)
    {
        await BeginAsync(page);
        await RefusedAsync(scene, page, "cannot be reached", $"{scene.Provider.Issuer} is unreachable: Connection refused");

        await scene.Provider.StartAsync();
        scene.Provider.Person = ("1001", "ann", ["staff", "dba"]);
        scene.Provider.Faults = new() { Token = token => token["iss"] = "https://other.test" };
        await BeginAsync(page, "Allow");
        await RefusedAsync(scene, page, "issuer is not the one", "the provider's issuer is \"https://other.test\"");

        scene.Provider.Faults = new() { Token = token => (token["iat"], token["exp"]) = (999_999_000, 1_000_000_000) };
        await BeginAsync(page, "Allow");
        await RefusedAsync(scene, page, "has expired", "the ID token expired at 2001-09-09 01:46:40Z");

        scene.Provider.Faults = new();
        scene.Provider.Person = ("1003", "eve", ["sales"]);
        await BeginAsync(page, "Allow");
        await RefusedAsync(scene, page, "in no group", "subject 1003) is in no group that has a role. The claim \"teams\" lists [sales].");
        await SignOnScene.AssertAccessibleAsync(page, "no-group");

        // The ID token's groups are evaluated although the provider refuses the pushed request and userinfo.
        scene.Provider.Faults = new() { RefusesExtras = true };
        await BeginAsync(page, "Allow");
        await RefusedAsync(scene, page, "in no group", "The claim \"teams\" lists [sales].");
        Assert.Contains("A pushed authorization request failed", scene.Log, StringComparison.Ordinal);
    }

    /// <summary>These use an HTTP client, because each page in the browser costs half a CPU-second.</summary>
    private static async Task RefuseOtherFaultsAsync(SignOnScene scene)
    {
        async Task RefusedAsync(ProviderFaults faults, string code, string log, string choice = "allow", bool cookies = true)
        {
            scene.Provider.Faults = faults;
            using var client = scene.NewClient(cookies);
            var reached = await FollowAsync(client, $"{scene.Site}/sso/start?return=/console/plans");
            if (reached.StartsWith(scene.Provider.Issuer, StringComparison.Ordinal))
            {
                reached = await FollowAsync(client, $"{reached}&choice={choice}");
            }

            Assert.Equal($"{scene.Site}/sign-in?error={code}&return=%2Fconsole%2Fplans", reached);
            Assert.Contains(log, await scene.NextFailureAsync(), StringComparison.Ordinal);
        }

        scene.Provider.Person = ("1001", "ann", ["dba"]);
        using var stranger = new TestAuthority(TimeProvider.System.GetUtcNow());
        await RefusedAsync(new() { Certificate = scene.Certificate(stranger, "localhost") }, "sso-unreachable", "not trusted by --oidc-ca");
        await RefusedAsync(new() { Certificate = scene.Certificate(scene.Authority, "other") }, "sso-unreachable", "another host name");
        await RefusedAsync(new() { Response = Results.StatusCode(503) }, "sso-unreachable", "responded with status 503");
        await RefusedAsync(new() { Response = Results.Text("<html>") }, "sso-failed", "sent no valid discovery document");
        await RefusedAsync(new() { DiscoveredIssuer = "https://moved.test" }, "sso-issuer", "issuer is \"https://moved.test\"");
        await RefusedAsync(new() { Token = token => token["aud"] = "another" }, "sso-failed", "was not issued for the client");
        await RefusedAsync(new() { Token = token => token["nonce"] = "replayed" }, "sso-failed", "nonce");
        await RefusedAsync(new() { Token = _ => { }, Unsigned = true }, "sso-failed", "is not signed");
        await RefusedAsync(new() { ExpectedSecret = "rotated" }, "sso-failed", "invalid_client: Wrong secret");
        await RefusedAsync(new(), "sso-denied", "the provider denied access", choice: "deny");
        await RefusedAsync(new(), "sso-stale", "no sign-in in progress", cookies: false);

        using var client = scene.NewClient(cookies: true);
        var login = await FollowAsync(client, $"{scene.Site}/sso/start?return=/%09/elsewhere.test");
        Assert.Contains("content=\"0;url=/console/\"", await client.GetStringAsync($"{login}&choice=allow"), StringComparison.Ordinal);
    }

    private static async Task SignInAsync(SignOnScene scene, IPage page)
    {
        scene.Provider.Person = ("1001", "ann", ["staff", "dba"]);
        await page.ClickAsync("text=Use another account");
        await Expect(page.Locator("input[name=prompt]")).ToHaveValueAsync("login");
        await Expect(page.Locator("input[name=code_challenge_method]")).ToHaveValueAsync("S256");
        await page.ClickAsync("text=Allow");

        // The address that was asked for has survived all refusals.
        await Expect(page.Locator("table.grid tbody tr")).ToContainTextAsync([NameOf(scene, "1001", "ann")]);
        Assert.Equal($"{scene.Site}/access", page.Url);
        var cookie = Assert.Single(await page.Context.CookiesAsync(), c => c.Name == "shardconsole");
        Assert.Equal(("/console", true, SameSiteAttribute.Strict), (cookie.Path, cookie.Secure, cookie.SameSite));
        await SignOnScene.AssertAccessibleAsync(page, "users");
    }

    /// <summary>The person is renamed and demoted, and signs in elsewhere. The provider has a new signing key by then.</summary>
    private static async Task FollowTheProviderAsync(SignOnScene scene, IPage page)
    {
        await scene.Provider.DisposeAsync();
        await scene.Provider.StartAsync();
        scene.Provider.Person = ("1001", "ann.lee", ["staff"]);
        using var client = scene.NewClient(cookies: true);

        await FollowAsync(client, $"{await FollowAsync(client, $"{scene.Site}/sso/start")}&choice=allow");

        var entries = JsonElement.Parse(await client.GetStringAsync($"{scene.Site}/api/v1/audit")).GetProperty("items").EnumerateArray()
            .Select(entry => $"{entry.GetProperty("by")} | {entry.GetProperty("action")} | {entry.GetProperty("detail")}").ToList();
        var (before, after) = (NameOf(scene, "1001", "ann"), NameOf(scene, "1001", "ann.lee"));
        Assert.Contains($"{after} | signed-in | viewer; issuer {scene.Provider.Issuer}/, subject 1001", entries);
        Assert.Contains($"{after} | user-changed | renamed from {before}, role viewer, by the identity provider", entries);
        using var users = await client.GetAsync($"{scene.Site}/api/v1/users");
        Assert.Equal(HttpStatusCode.Forbidden, users.StatusCode);
        await Expect(page.Locator("#sign-in-error")).ToContainTextAsync("Your session has expired");
    }

    private static async Task UseEmergencyAccessAsync(SignOnScene scene, IPage page)
    {
        await scene.Provider.DisposeAsync();
        await page.ClickAsync("text=Emergency access");
        await EnterPasswordAsync(page);
        await Expect(page.Locator("#sign-in-error")).ToContainTextAsync("local accounts are turned off");
        await page.EmulateMediaAsync(new() { ColorScheme = ColorScheme.Dark });
        await SignOnScene.AssertAccessibleAsync(page, "emergency");

        using var link = new StringWriter();
        var command = new RootCommand { AdminCommand.Create(link, TextWriter.Null) };
        var parsed = command.Parse(["admin", "reset-password", "--data", scene.Data, "--url", scene.Site]);
        Assert.Equal(0, await CommandLine.InvokeAsync(parsed, link, default));
        await page.GotoAsync(link.ToString().Trim());
        await page.FillAsync("input[name=password]", Password);
        await page.ClickAsync("button[type=submit]");
        await Expect(page.Locator("#sign-in-error")).ToContainTextAsync("Your password was changed");
        await page.EvalOnSelectorAsync("input[name=return]", "(field) => field.value = '/console/api/v1/users'");
        await EnterPasswordAsync(page);

        await Expect(page.Locator("body")).ToContainTextAsync("\"subject\":\"1001\"");
    }

    /// <summary>Follows the sign-in page's link, and presses a button of the provider.</summary>
    private static async Task BeginAsync(IPage page, string? button = null)
    {
        await page.ClickAsync("text=Sign in with single sign-on");
        if (button is not null)
        {
            await page.ClickAsync($"text={button}");
        }
    }

    private static async Task RefusedAsync(SignOnScene scene, IPage page, string message, string log)
    {
        Assert.Contains(log, await scene.NextFailureAsync(), StringComparison.Ordinal);
        await Expect(page.Locator("#sign-in-error")).ToContainTextAsync(message);
        Assert.DoesNotContain(await page.Context.CookiesAsync(), cookie => cookie.Name == "shardconsole");
    }

    private static async Task EnterPasswordAsync(IPage page)
    {
        await page.FillAsync("input[name=name]", "admin");
        await page.FillAsync("input[name=password]", Password);
        await page.ClickAsync("button[type=submit]");
    }

    /// <summary>The address at which the redirects end.</summary>
    private static async Task<string> FollowAsync(HttpClient client, string url)
    {
        using var response = await client.GetAsync(url);
        return response.EnsureSuccessStatusCode().RequestMessage!.RequestUri!.AbsoluteUri;
    }

    private static string NameOf(SignOnScene scene, string subject, string name) =>
        PersonName.Of($"{scene.Provider.Issuer}/", subject, name);
}
