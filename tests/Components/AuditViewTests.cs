using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Dashboard.Pages.Audit;

namespace ShardConsole.Components;

/// <summary>The audit page opens on what users did, and finds automatic entries on request.</summary>
public sealed class AuditViewTests : ConsoleContext
{
    [Theory]
    [InlineData("", "ann")]
    [InlineData("?show=all", "rollout,ann,planner")]
    [InlineData("?plan=7c1e", "rollout,ann,planner")]
    [InlineData("?who=rollout", "rollout")]
    [InlineData("?find=segment", "rollout")]
    [InlineData("?plan=7c1e&show=users", "ann")]
    public async Task The_table_and_its_export_have_the_same_view(string query, string actors)
    {
        await AddPlanAsync();
        Services.GetRequiredService<NavigationManager>().NavigateTo("/audit" + query);

        var page = RenderAs<AuditPage>("viewer");

        page.WaitForAssertion(() => Assert.Equal(actors, Actors(page)));
        Assert.Equal(actors == "ann", page.Find("a[download]").GetAttribute("href")!.Contains("automatic=false", StringComparison.Ordinal));
        Assert.Matches("1 user action today.*by ann", TextOf(page));
    }

    [Fact]
    public async Task One_click_shows_all_entries()
    {
        await AddPlanAsync();
        var page = RenderAs<AuditPage>("viewer");

        await page.Find(".segmented button[aria-pressed=false]").ClickAsync(new());

        page.WaitForAssertion(() => Assert.Equal("rollout,ann,planner", Actors(page)));
    }

    private static string Actors(IRenderedComponent<AuditPage> page) =>
        string.Join(',', page.FindAll("table.grid tbody td:nth-child(2)").Select(cell => cell.TextContent));

    private async Task AddPlanAsync()
    {
        const string Plan = "7c1e94d05b2a";
        var trail = Services.GetRequiredService<AuditTrail>();
        var stop = Xunit.TestContext.Current.CancellationToken;
        await trail.AddAsync(new AuditEntry("planner", "plan-proposed", Plan, "", Plan), stop);
        await trail.AddAsync(new AuditEntry("ann", "plan-approved", Plan, "", Plan), stop);
        await trail.AddAsync(new AuditEntry("rollout", "move-started", "move 1", "segment 7", Plan), stop);
    }
}
