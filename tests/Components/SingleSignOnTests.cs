using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Pages.Access;
using ShardConsole.ControlPlane.Dashboard.Pages.SignIn;

namespace ShardConsole.Components;

public sealed class SingleSignOnTests : ConsoleContext
{
    [Theory]
    [InlineData(true, "sso-issuer", true)]
    [InlineData(false, "sso-issuer", false)]
    [InlineData(false, "expired", false)]
    [InlineData(false, "reset", true)]
    public void The_password_form_is_folded_away_while_local_accounts_are_off(bool localAccounts, string error, bool shown)
    {
        Services.GetRequiredService<OidcOptions>().Issuer = "https://login.test";
        Services.GetRequiredService<SecurityOptions>().LocalAccounts = localAccounts;
        Services.GetRequiredService<NavigationManager>().NavigateTo($"/sign-in?return=/plans&error={error}");

        var page = Render<SignInPage>();

        Assert.Equal("sso/start?return=%2Fplans", page.Find(".btn.filled").GetAttribute("href"));
        Assert.Equal(shown, page.Find("form").Closest("details:not([open])") is null);
    }

    [Fact]
    public async Task A_provider_s_user_can_be_disabled_and_removed_but_not_edited()
    {
        var profile = new ProviderProfile(new("https://login.test", "1001"), PersonName.Of("https://login.test", "1001", "ann"), []);
        var accounts = ActivatorUtilities.CreateInstance<ProviderAccounts>(Services);
        await accounts.SignInAsync(profile, Roles.Viewer, default);
        await accounts.SignInAsync(profile, null, default);

        var row = RenderAs<AccessPage>("administrator").WaitForElement("table.grid tbody tr");

        Assert.Equal(["Disable", "Remove"], row.QuerySelectorAll("button").Select(button => button.TextContent));
        Assert.Contains("In no group", row.TextContent, StringComparison.Ordinal);
    }
}
