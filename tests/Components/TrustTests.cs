using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using MudBlazor;
using ShardConsole.Components.Fakes;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Layout;
using ShardConsole.ControlPlane.Dashboard.Pages;
using ShardConsole.ControlPlane.Dashboard.Pages.Access;
using ShardConsole.ControlPlane.Dashboard.Pages.Audit;
using ShardConsole.ControlPlane.Dashboard.Pages.Nodes;
using ShardConsole.ControlPlane.Dashboard.Pages.Quality;
using ShardConsole.ControlPlane.Platform.Data;
using TestContext = Xunit.TestContext;

namespace ShardConsole.Components;

/// <summary>The pages that say who did what, who may do what, and how to do it by a call.</summary>
public sealed class TrustTests : ConsoleContext
{
    private AuditTrail Trail => Services.GetRequiredService<AuditTrail>();

    private ApiKeyStore Keys => Services.GetRequiredService<ApiKeyStore>();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_audit_lists_the_newest_first_links_plans_and_filters_by_the_address()
    {
        await Trail.AddAsync("ops-1", "plan-approved", "7c1e94d05b2a", "before the sale", Stop);
        await Trail.AddAsync("ops-2", "halt", "cluster", "incident in zone b", Stop);
        var page = RenderAs<AuditPage>("viewer");
        Assert.Matches("2 user actions today.*by ops-2", TextOf(page));
        Assert.Equal(["ops-2", "ops-1"], page.FindAll("table.grid tbody tr td:nth-child(2)").Select(c => c.TextContent));
        Assert.Equal("plans/7c1e", page.Find("table.grid tbody a[href^='plans']").GetAttribute("href"));
        Assert.StartsWith("./?at=20", page.Find("table.grid tbody a").GetAttribute("href"), StringComparison.Ordinal);
        Services.GetRequiredService<NavigationManager>().NavigateTo("/audit?find=sale");
        page = RenderAs<AuditPage>("viewer");
        Assert.Equal(["ops-1"], page.FindAll("table.grid tbody tr td:nth-child(2)").Select(c => c.TextContent));
    }

    [Fact]
    public async Task The_audit_s_filter_reads_the_whole_trail_and_not_only_the_newest_page()
    {
        await Trail.AddAsync(new AuditEntry("ann", "plan-approved", "7c1e94d05b2a", "before the sale", "7c1e94d05b2a"), Stop);
        for (var i = 0; i < 205; i++)
        {
            await Trail.AddAsync("planner", "plan-proposed", $"p{i}", "", Stop);
        }

        foreach (var filter in (string[])["who=ann", "what=plan-approved", "find=THE%20SALE", "find=plan%20approved", "plan=7c1e"])
        {
            Services.GetRequiredService<NavigationManager>().NavigateTo($"/audit?{filter}");
            var page = RenderAs<AuditPage>("viewer");
            page.WaitForAssertion(() => Assert.Equal((filter, "ann"), (filter, string.Join(' ', page.FindAll("table.grid tbody tr td:nth-child(2)").Select(c => c.TextContent)))));
            Assert.Contains($"&{filter.Replace("find", "text", StringComparison.Ordinal)}", page.Find("a[download]").GetAttribute("href"), StringComparison.Ordinal);
        }

        Services.GetRequiredService<NavigationManager>().NavigateTo("/audit?from=2001-01-01&to=2001-01-02");
        Assert.Contains("No matching entries", TextOf(RenderAs<AuditPage>("viewer")), StringComparison.Ordinal);
    }

    [Fact]
    public void An_empty_audit_says_what_will_be_written_there() =>
        Assert.Contains("The audit log is empty", TextOf(RenderAs<AuditPage>("viewer")), StringComparison.Ordinal);

    [Fact]
    public async Task The_chain_can_be_checked_from_the_page()
    {
        await Trail.AddAsync("ops-1", "halt", "cluster", "", Stop);
        var page = RenderAs<AuditPage>("viewer");
        await page.FindAll(".head-actions .btn").Single(b => b.TextContent == "Verify audit log").ClickAsync(new());
        Assert.Contains("intact: 1 entry", TextOf(page), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_key_is_shown_once_and_revoking_it_needs_a_reason()
    {
        await Services.GetRequiredService<UserStore>().AddAsync("ops-1", "a long password 1", Roles.Administrator, Stop);
        var dialogs = Render<MudDialogProvider>();
        Services.GetRequiredService<NavigationManager>().NavigateTo("/access?tab=keys");
        var page = RenderAs<AccessPage>("administrator");
        Assert.Contains("No API keys", TextOf(page), StringComparison.Ordinal);
        var opening = page.Find(".head-actions .btn.filled").ClickAsync(new());
        dialogs.WaitForElement(".dialog input").Input("deploy");
        await dialogs.Find(".btn.filled").ClickAsync(new());
        var secret = dialogs.WaitForElement(".secret").TextContent;
        Assert.StartsWith(ApiKeyStore.Prefix, secret, StringComparison.Ordinal);
        Assert.Equal("deploy", (await Keys.FindAsync(secret, Stop))!.Name);
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await opening;
        page.WaitForAssertion(() => Assert.Contains("deploy", TextOf(page), StringComparison.Ordinal));
        Assert.DoesNotContain(secret, page.Markup + dialogs.Markup, StringComparison.Ordinal);

        opening = page.Find("td .btn.danger").ClickAsync(new());
        dialogs.WaitForElement(".btn.danger");
        Assert.True(dialogs.Find(".btn.danger").HasAttribute("disabled"));
        dialogs.Find("textarea").Input("leaked");
        await dialogs.Find(".btn.danger").ClickAsync(new());
        await opening;
        Assert.Null(await Keys.FindAsync(secret, Stop));
        Assert.Equal(["key-revoked", "key-created"], (await Trail.ListAsync(0, 10, Stop)).Select(r => r.Action));
    }

    [Theory]
    [InlineData(1, "Active")]
    [InlineData(25, "Owner must sign in")]
    public async Task A_key_says_when_its_owner_has_to_sign_on_again(int daysAgo, string state)
    {
        var time = Services.GetRequiredService<TimeProvider>();
        await using var db = await Services.GetRequiredService<IDbContextFactory<ControlPlaneDb>>().CreateDbContextAsync(Stop);
        var credential = new ProviderIdentity("https://login.test", "1001").Credential;
        db.Users.Add(new UserRow { Name = "ann", PasswordHash = credential, SignedInAt = time.GetUtcNow().AddDays(-daysAgo) });
        await db.SaveChangesAsync(Stop);
        await Keys.CreateAsync("deploy", Roles.Viewer, "ann", TimeSpan.FromDays(90), Stop);
        Services.GetRequiredService<NavigationManager>().NavigateTo("/access?tab=keys");

        Assert.Contains(state, TextOf(RenderAs<AccessPage>("administrator")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_user_needs_a_password_as_long_as_the_option_says()
    {
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<AccessPage>("administrator");
        var opening = page.Find(".head-actions .btn.filled").ClickAsync(new());
        dialogs.WaitForElement(".dialog input").Input("ann");
        dialogs.Find("input[type=password]").Input("too short");
        Assert.True(dialogs.Find(".btn.filled").HasAttribute("disabled"));
        dialogs.Find("input[type=password]").Input("long enough");
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await opening;
        Assert.Equal(["ann viewer"], (await Services.GetRequiredService<UserStore>().ListAsync(Stop)).Select(u => $"{u.Name} {u.Role}"));
    }

    [Fact]
    public async Task A_key_may_be_bound_to_areas_that_its_role_may_use()
    {
        var dialogs = Render<MudDialogProvider>();
        Services.GetRequiredService<NavigationManager>().NavigateTo("/access?tab=keys");
        var page = RenderAs<AccessPage>("administrator");
        var opening = page.Find(".head-actions .btn.filled").ClickAsync(new());
        dialogs.WaitForElement(".dialog input").Input("ci");
        Assert.DoesNotContain(dialogs.FindAll(".radios.inline label"), l => l.TextContent.Trim() == "users");
        await dialogs.FindAll(".radios.inline label").Single(l => l.TextContent.Trim() == "plans").QuerySelector("input")!.ChangeAsync(new ChangeEventArgs { Value = true });
        await dialogs.Find(".btn.filled").ClickAsync(new());
        dialogs.WaitForElement(".secret");
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await opening;
        Assert.Equal(["plans"], Assert.Single(await Keys.ListAsync(Stop)).Scopes);
        page.WaitForAssertion(() => Assert.Equal("plans", page.Find("table.grid tbody td:nth-child(3)").TextContent));
    }

    [Fact]
    public async Task A_person_gets_another_role_a_reset_link_is_disabled_and_removed_and_the_last_administrator_is_not()
    {
        var users = Services.GetRequiredService<UserStore>();
        await users.AddAsync("root", "a long password 1", Roles.Administrator, Stop);
        await users.AddAsync("zoe", "a long password 2", Roles.Viewer, Stop);
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<AccessPage>("administrator");
        Assert.True(page.Find("button[aria-label='Remove root']").HasAttribute("disabled"));
        Assert.True(page.Find("button[aria-label='Disable root']").HasAttribute("disabled"));
        Assert.Contains("root is the last active administrator", TextOf(page), StringComparison.Ordinal);

        var opening = page.Find("button[aria-label='Change the role of zoe']").ClickAsync(new());
        dialogs.WaitForElement("input[type=radio]");
        await dialogs.FindAll("input[type=radio]")[1].ChangeAsync(new ChangeEventArgs { Value = "on" });
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await opening;
        Assert.Equal("operator", (await users.ListAsync(Stop))[1].Role);

        opening = page.Find("button[aria-label='Reset password of zoe']").ClickAsync(new());
        await dialogs.WaitForElement(".mud-dialog .btn.filled").ClickAsync(new());
        var link = dialogs.WaitForElement(".secret").TextContent;
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await opening;
        Assert.NotNull(await users.ResetAsync(link[(link.IndexOf('=', StringComparison.Ordinal) + 1)..], "a newer password", Stop));

        opening = page.Find("button[aria-label='Disable zoe']").ClickAsync(new());
        await dialogs.WaitForElement(".mud-dialog .btn.danger").ClickAsync(new());
        await opening;
        page.WaitForAssertion(() => Assert.NotEmpty(page.FindAll("button[aria-label='Enable zoe']")));

        opening = page.Find("button[aria-label='Remove zoe']").ClickAsync(new());
        dialogs.WaitForElement(".mud-dialog .btn");
        Assert.Equal("Remove zoe", dialogs.Find(".mud-dialog .btn.danger").TextContent);
        await dialogs.FindAll(".mud-dialog .btn").Single(b => b.TextContent == "Remove zoe").ClickAsync(new());
        await opening;
        Assert.Equal(["root"], (await users.ListAsync(Stop)).Select(u => u.Name));
        Assert.Equal(["user-removed", "user-changed", "password-reset-made", "user-changed"], (await Trail.ListAsync(0, 10, Stop)).Select(r => r.Action));
    }

    [Fact]
    public async Task Sessions_are_listed_and_one_of_them_is_signed_out()
    {
        var sessions = Services.GetRequiredService<SessionStore>();
        var ann = (await Services.GetRequiredService<UserStore>().AddAsync("ann", "a long password 1", Roles.Viewer, Stop))!;
        await sessions.BeginAsync(ann.Id, "Firefox on Linux", "10.0.0.5", Stop);
        await sessions.BeginAsync(ann.Id, "curl", "10.0.0.6", Stop);
        var dialogs = Render<MudDialogProvider>();
        Services.GetRequiredService<NavigationManager>().NavigateTo("/access?tab=sessions");
        var page = RenderAs<AccessPage>("administrator");

        var opening = page.Find("button[aria-label='Sign out ann on curl from 10.0.0.6']").ClickAsync(new());
        await dialogs.WaitForElement(".mud-dialog .btn.danger").ClickAsync(new());
        await opening;

        Assert.Equal(["Firefox on Linux"], (await sessions.ListAsync(Stop)).Select(s => s.Device));
        Assert.Equal(["session-ended"], (await Trail.ListAsync(0, 10, Stop)).Select(r => r.Action));
    }

    [Fact]
    public void The_calls_are_those_that_are_served_with_the_least_role_of_each()
    {
        var page = RenderAs<CallsPage>("viewer");
        Assert.Equal(
            ["GET /api/v1/nodes All nodes Viewer", "POST /api/v1/plans/{id}/approve Approves a plan Operator"],
            page.FindAll("table.grid tbody tr").Select(r => string.Join(' ', r.Children.Take(4).Select(c => c.TextContent.Trim()))));
        page.Find("input[type=search]").Input("approve");
        Services.GetRequiredService<NavigationManager>().NavigateTo("/api-calls?find=approve");
        Assert.Single(RenderAs<CallsPage>("viewer").FindAll("table.grid tbody tr"));
    }

    [Fact]
    public void A_backtest_is_started_followed_and_shown()
    {
        var page = RenderAs<QualityPage>("operator");
        Assert.Contains("No backtest yet", TextOf(page), StringComparison.Ordinal);
        page.FindAll("button").Single(b => b.TextContent == "Backtest last 3 days").Click();
        Assert.Equal(["Cpu 3 60"], Backtests.Asked);
        Assert.Contains("Running, 40 % done", TextOf(page), StringComparison.Ordinal);

        // What it does later is shown without anything else of the cluster having changed.
        Backtests.Go(Backtests.View with { Progress = 0.9 });
        page.WaitForAssertion(() => Assert.Contains("Running, 90 % done", TextOf(page), StringComparison.Ordinal));
        Backtests.Go(FakeBacktests.Done);
        page.WaitForAssertion(() => Assert.Contains("2 of 3", TextOf(page), StringComparison.Ordinal));
        Assert.DoesNotContain("Backtest last 3 days", TextOf(RenderAs<QualityPage>("viewer")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Forecast_quality_says_when_one_model_is_forced()
    {
        Assert.DoesNotContain("Forced", TextOf(RenderAs<QualityPage>("viewer")), StringComparison.Ordinal);

        await Settings.SaveAsync(Settings.Values with { ForecastModel = "holt-winters" }, null, "ops-1", "", CancellationToken.None);
        Assert.Equal("Forced: Damped Holt-Winters", RenderAs<QualityPage>("viewer").Find(".toolbar a[href='settings']").TextContent);

        var page = RenderAs<QualityPage>("administrator");
        await page.FindAll(".toolbar button").Single(b => b.TextContent.Contains("reset to auto", StringComparison.Ordinal)).ClickAsync(new());
        Assert.Equal("auto", Settings.Values.ForecastModel);
        await page.FindAll("[role=menuitemradio], [role=menuitem]")
            .Single(i => i.TextContent.Trim() == "Damped Holt-Winters").ClickAsync(new());
        Assert.Equal("holt-winters", Settings.Values.ForecastModel);
    }

    [Fact]
    public void While_the_history_is_learnt_nobody_is_asked_to_import_one()
    {
        (Cluster.Forecast, Cluster.LearntShare) = (null, 0.59);
        var learning = TextOf(RenderAs<QualityPage>("viewer"));
        Assert.Contains("Training on history: 59 %", learning, StringComparison.Ordinal);
        Assert.DoesNotContain("Import a query log", learning, StringComparison.Ordinal);
        Assert.Contains("(59 % done)", TextOf(RenderAs<FleetPage>("viewer")), StringComparison.Ordinal);

        Cluster.LearntShare = 1;
        Assert.Contains("Import a query log", TextOf(RenderAs<QualityPage>("viewer")), StringComparison.Ordinal);
    }

    [Fact]
    public void Forecast_quality_shows_skill_coverage_and_weights_by_horizon()
    {
        var page = RenderAs<QualityPage>("viewer");
        Assert.Contains("is 31 % below the previous-day baseline. The 90 % interval covered 91.0 %", TextOf(page), StringComparison.Ordinal);
        Assert.Contains("9 of up to 28 days", TextOf(page), StringComparison.Ordinal);
        Assert.Equal("Skill by horizon: 42 % at 5 min, 31 % at 1 h, 17 % at 22.5 h.", page.Find("[aria-labelledby=byhorizon] [role=img]").GetAttribute("aria-label")!.Replace('\u00A0', ' ').Replace('\u202F', ' '));
        Assert.Contains("91 % at 5 min", page.Find("[aria-labelledby=coverage] [role=img]").GetAttribute("aria-label")!.Replace('\u00A0', ' ').Replace('\u202F', ' '), StringComparison.Ordinal);
        Assert.Equal(["Theta", "Naive (last value)", "Other models"], page.FindAll("#advanced:not([open]) [aria-labelledby=weights] .legend").Select(l => l.TextContent));
    }

    [Fact]
    public void Forecast_quality_says_that_there_is_no_such_scope_and_that_a_forecast_is_being_made()
    {
        var address = Services.GetRequiredService<NavigationManager>();
        address.NavigateTo("/forecast?scope=Segment%203");
        var unknown = RenderAs<QualityPage>("viewer");
        Assert.Contains("Unknown scope: Segment 3", TextOf(unknown), StringComparison.Ordinal);
        Assert.Empty(unknown.FindAll("#fan"));

        Horizons.IsBusy = true;
        address.NavigateTo("/forecast?scope=3");
        var busy = RenderAs<QualityPage>("viewer");
        busy.WaitForAssertion(() => Assert.Contains("A forecast is running", busy.Find("[aria-labelledby=byhorizon]").TextContent, StringComparison.Ordinal));
        Assert.Equal("Segment 3", busy.Find("#fan").TextContent);

        Horizons.IsBusy = false;
        Assert.Contains("Segment 3: forecast error one hour ahead is 31 % below", TextOf(RenderAs<QualityPage>("viewer")), StringComparison.Ordinal);
    }

    [Fact]
    public void The_drawer_of_a_segment_says_why_it_is_planned_reactively_and_leads_to_its_forecasts()
    {
        Scores.ReactiveReason = "the forecast is 294 minutes old, limit 15";
        Services.GetRequiredService<NavigationManager>().NavigateTo("/heatmap?segment=4");
        var drawer = RenderAs<SegmentDrawer>("viewer");
        Assert.Contains("current load: the forecast is 294 minutes old, limit 15", TextOf(drawer), StringComparison.Ordinal);
        Assert.Single(drawer.FindAll("a[href='forecast?scope=4']"));
    }

    [Fact]
    public void Forecast_quality_compares_kept_forecasts_with_what_came()
    {
        var page = RenderAs<QualityPage>("operator");
        string[] Rows(IRenderedComponent<IComponent> of) => [.. of.FindAll("[aria-labelledby=kept] tbody tr").Select(r => string.Join(' ', r.Children.Select(c => c.TextContent.Trim())).Replace('\u00A0', ' ').Replace('\u202F', ' '))];
        Assert.Equal(["1 h +50 % 100 % 20 h 00 min", "24 h needs 6 h of data 0 s"], Rows(page));
        Assert.Equal(["1 h", "0.50", "0.03"], page.Find("[aria-labelledby=errors] tbody tr").Children.Select(c => c.TextContent));
        Quality.Hours = 5;
        Assert.StartsWith("1 h needs 6 h", Rows(RenderAs<QualityPage>("viewer"))[0], StringComparison.Ordinal);
        Assert.Equal(8, page.FindAll("[aria-labelledby=weak] tbody tr").Count);
        Assert.All(page.FindAll("[aria-labelledby=weak] tbody tr"), r => Assert.Equal("mostly zero", r.Children[2].TextContent));
        Cluster.Forecast = null;
        Assert.Contains("No forecast yet", TextOf(RenderAs<QualityPage>("viewer")), StringComparison.Ordinal);
    }
}
