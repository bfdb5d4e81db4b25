using System.Globalization;
using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;
using ShardConsole.ControlPlane.Dashboard.Pages.Home;
using ShardConsole.ControlPlane.Dashboard.Pages.Import;
using ShardConsole.ControlPlane.Dashboard.Pages.Migrations;
using ShardConsole.ControlPlane.Dashboard.Pages.Nodes;
using ShardConsole.ControlPlane.Dashboard.Pages.Plans;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Components;

/// <summary>Each page shows data, says why it is empty, and keeps standing when its data cannot be read.</summary>
public sealed class FacesTests : ConsoleContext
{
    [Fact]
    public void Overview_answers_what_needs_a_person_and_when()
    {
        var page = RenderAs<OverviewPage>("operator");
        var text = TextOf(page);
        Assert.Contains("is predicted to exceed its", text, StringComparison.Ordinal);
        Assert.Equal(2, page.FindAll(".need").Count);
        Assert.Equal(6, page.FindAll(".figure").Count);
        Assert.Equal(6, page.FindAll(".bars .bullet").Count);
    }

    [Fact]
    public void A_plan_whose_moment_has_passed_does_not_say_that_it_is_useful_until_then()
    {
        Cluster.Needs[0] = Cluster.Needs[0] with { Until = Cluster.Now.AddMinutes(-5), Plan = Desks.Detail.Summary.Id };
        var need = RenderAs<OverviewPage>("operator").Find(".need").TextContent;
        Assert.Contains("Overdue: the overload was predicted for 03:05.", need, StringComparison.Ordinal);
        Assert.Contains("Approve…", need, StringComparison.Ordinal);
        Assert.DoesNotContain("Approve…", RenderAs<OverviewPage>("viewer").Find(".need").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void What_a_plan_promises_for_a_part_of_the_horizon_says_until_when()
    {
        Cluster.Needs[0] = Cluster.Needs[0] with { PlannedUntil = Cluster.Now.AddHours(2) };
        Assert.Contains("until 05:10.", RenderAs<OverviewPage>("operator").Find(".need").TextContent, StringComparison.Ordinal);

        Desks.Detail = Desks.Detail with { Summary = Desks.Detail.Summary with { PlannedUntil = Cluster.Now.AddHours(2) } };
        var page = RenderAs<PlanPage>("viewer", p => p.Add(x => x.Id, Desks.Detail.Summary.Id[..4]));
        Assert.Contains("n3 peaks at 69 % instead of 91 % until 05:10", TextOf(page), StringComparison.Ordinal);
        Assert.Contains("until 05:10", page.Find("#benefit").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void What_has_moved_and_keeps_its_former_copy_is_not_under_way()
    {
        Desks.StartMoves();
        Assert.Matches("5 running, 3 queued, 1 in the rollback window[.]", TextOf(RenderAs<MigrationsPage>("viewer")));
    }

    [Fact]
    public void The_plan_that_the_answer_names_is_the_most_urgent_one()
    {
        Cluster.Needs[0] = Cluster.Needs[0] with { Until = Cluster.Now.AddHours(2) };
        Cluster.Needs.Insert(0, Cluster.Needs[0] with { Title = "Approve plan a203", Link = "plans/a203", Until = null });
        Assert.Equal("plans/7c1e", RenderAs<OverviewPage>("viewer").Find(".answer a").GetAttribute("href"));
    }

    [Fact]
    public void A_list_of_plans_without_one_of_its_state_says_so()
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo("/plans?state=scheduled");
        Assert.Equal("No scheduled plans", RenderAs<PlansPage>("viewer").Find(".face-empty b").TextContent);
    }

    [Fact]
    public void Nodes_name_the_next_hot_spot()
    {
        var text = TextOf(RenderAs<FleetPage>("viewer"));
        Assert.Contains("n3 is predicted to exceed its CPU comfort zone", text, StringComparison.Ordinal);
    }

    [Fact]
    public void What_is_put_off_on_the_overview_stays_away_until_it_is_asked_for()
    {
        var page = RenderAs<OverviewPage>("operator");
        page.Find(".need button[aria-label^='Snooze: Approve']").Click();
        Assert.DoesNotContain("Approve plan", page.Find(".needs").TextContent, StringComparison.Ordinal);
        Assert.Single(page.FindAll(".need"));
        Assert.Single(RenderAs<OverviewPage>("operator").FindAll(".need"));

        page.Find(".needs .card-head button").Click();
        Assert.Equal(2, page.FindAll(".need").Count);
    }

    [Fact]
    public void A_past_moment_is_shown_by_the_address_with_the_way_back()
    {
        var at = Cluster.Now.AddHours(-5);
        Services.GetRequiredService<NavigationManager>().NavigateTo($"/?at={at.UtcDateTime:yyyy-MM-ddTHH:mm:ss}Z");
        var page = RenderAs<OverviewPage>("viewer");
        Assert.Contains($"Showing {Zone.Full(at)}, 5 h 00 min ago.", TextOf(page), StringComparison.Ordinal);
        Assert.Equal("./", page.Find(".head-actions .filled").GetAttribute("href"));
        Assert.Contains("No changes", page.Find(".needs").TextContent, StringComparison.Ordinal);
        Assert.Empty(page.FindAll("article.urgent"));
    }

    [Fact]
    public void Zones_say_what_their_loss_would_mean()
    {
        var page = RenderAs<FleetPage>("viewer");
        page.FindAll(".segmented button").Single(b => b.TextContent.StartsWith("Zones", StringComparison.Ordinal)).Click();
        Assert.EndsWith("view=zones", Services.GetRequiredService<NavigationManager>().Uri, StringComparison.Ordinal);
    }

    [Fact]
    public void Overview_of_an_empty_cluster_says_so()
    {
        Cluster.CurrentMap = ShardMap.Empty;
        Assert.Contains("No node has reported yet", TextOf(RenderAs<OverviewPage>("viewer")), StringComparison.Ordinal);
    }

    [Fact]
    public void Overview_shows_an_error_and_reads_again_on_retry()
    {
        Cluster.Failure = new TimeoutException("History did not answer within 5 s.");
        var page = RenderAs<OverviewPage>("viewer");
        Assert.Contains("History did not answer within 5 s.", TextOf(page), StringComparison.Ordinal);
        Cluster.Failure = null;
        page.Find(".face-error button").Click();
        Assert.Empty(page.FindAll(".face-error"));
        Assert.Equal(6, page.FindAll(".figure").Count);
    }

    [Fact]
    public void Plans_shows_what_waits_as_a_card_and_the_rest_as_past()
    {
        var page = RenderAs<PlansPage>("operator");
        Assert.Contains("1 plan needs approval before 08:55", TextOf(page), StringComparison.Ordinal);
        Assert.Single(page.FindAll(".plan-card"));
        Assert.Equal(2, page.FindAll("#past-plans tbody tr").Count);
        Assert.Contains("Schedule for 04:05", TextOf(page), StringComparison.Ordinal);
    }

    [Fact]
    public void Without_any_plan_the_planner_has_not_looked_yet()
    {
        Desks.Plans.Clear();
        Assert.Contains("No plan yet", TextOf(RenderAs<PlansPage>("viewer")), StringComparison.Ordinal);
    }

    [Fact]
    public void Plans_that_cannot_be_read_show_the_error()
    {
        Desks.Failure = new InvalidOperationException("The database is locked.");
        Assert.Contains("The database is locked.", TextOf(RenderAs<PlansPage>("viewer")), StringComparison.Ordinal);
    }

    [Fact]
    public void Migrations_count_phases_and_explain_what_cannot_be_cancelled()
    {
        Desks.StartMoves();
        var page = RenderAs<MigrationsPage>("operator");
        Assert.StartsWith("5 running, 3 queued", page.Find(".answer").TextContent, StringComparison.Ordinal);
        Assert.Equal(6, page.FindAll("table.grid > tbody > tr").Count);
        var refused = page.FindAll("td .icon-btn").Single(b => b.HasAttribute("disabled"));
        Assert.Equal("The cut-over is in progress and cannot be paused.", refused.GetAttribute("title"));
    }

    [Fact]
    public void Migrations_are_found_by_segment_shard_and_node_and_the_call_says_the_same()
    {
        Desks.StartMoves();
        var all = RenderAs<MigrationsPage>("viewer").FindAll("table.grid > tbody > tr").Count;
        var segment = Cluster.MigrationRows.First(m => !m.Status.Phase.IsEnded()).Status.Segment.ToString();
        Services.GetRequiredService<NavigationManager>().NavigateTo($"/migrations?find={segment}");
        var page = RenderAs<MigrationsPage>("viewer");
        var found = page.FindAll("table.grid > tbody > tr");
        Assert.InRange(found.Count, 1, all - 1);
        Assert.All(found, row => Assert.Contains(segment, row.TextContent, StringComparison.Ordinal));
        Assert.EndsWith($"&find={segment}", page.FindComponent<PageHead>().Instance.Call!.Path, StringComparison.Ordinal);

        Services.GetRequiredService<NavigationManager>().NavigateTo("/migrations?find=nobody");
        Assert.Contains("No migration matches “nobody”.", TextOf(RenderAs<MigrationsPage>("viewer")), StringComparison.Ordinal);
    }

    [Fact]
    public void Migrations_without_any_and_with_an_error()
    {
        Assert.Contains("No migration is running", TextOf(RenderAs<MigrationsPage>("viewer")), StringComparison.Ordinal);
        Cluster.Failure = new InvalidOperationException("The fleet is away.");
        Assert.Contains("The fleet is away.", TextOf(RenderAs<MigrationsPage>("viewer")), StringComparison.Ordinal);
    }

    [Fact]
    public void Fleet_lists_nodes_and_shards_and_says_when_there_are_none()
    {
        var page = RenderAs<FleetPage>("viewer");
        Assert.Equal(6, page.FindAll("table.nodes > tbody > tr").Count);
        Assert.Contains("exceed its CPU comfort zone", TextOf(page), StringComparison.Ordinal);
        Cluster.CurrentMap = ShardMap.Empty;
        Assert.Contains("No nodes yet", TextOf(RenderAs<FleetPage>("viewer")), StringComparison.Ordinal);
    }

    [Fact]
    public void The_time_slider_puts_the_cpu_bars_at_a_step_of_the_forecast_and_the_address_keeps_it()
    {
        var page = RenderAs<FleetPage>("viewer");
        var node = Cluster.Nodes()[2];
        var step = node.CpuPeaks.ToList().IndexOf(node.CpuPeaks.Min());
        string Row() => page.FindAll("table.grid > tbody > tr")[2].TextContent;

        Assert.Contains("10.0.1.12:6379", Row(), StringComparison.Ordinal);
        var now = Row();
        page.Find("#fleet-at").Input((step + 1).ToString(CultureInfo.InvariantCulture));
        Assert.NotEqual(now, Row());
        Assert.Contains($"{Show.WholePercent(node.CpuPeaks[step] / 5600)} → {Show.Percent(node.Dimensions[0].Peak)}", Row(), StringComparison.Ordinal);
        Assert.NotEmpty(page.FindAll(".time-slider rect"));

        page.Find("#fleet-at").Change((step + 1).ToString(CultureInfo.InvariantCulture));
        Assert.EndsWith($"?at={Uri.EscapeDataString(node.CpuStarts[step].ToString("yyyy-MM-ddTHH:mmZ", CultureInfo.InvariantCulture))}", Services.GetRequiredService<NavigationManager>().Uri, StringComparison.Ordinal);
    }

    [Fact]
    public void Import_lists_progress_and_rejected_lines()
    {
        Assert.Contains("No import yet", TextOf(RenderAs<ImportPage>("operator")), StringComparison.Ordinal);
        Desks.Imports.Add(new(2, "orders.csv.gz", "running", 100, 100, 25_100_200, 12, ["line 17: 'abc' is no time"], Cluster.Now, Cluster.Now, null, Cluster.Now) { Written = 0.22 });

        // Read whole, and a good fifth of its history is written.
        var page = RenderAs<ImportPage>("operator");
        Assert.Contains("Importing orders.csv.gz: 61 %, 25 100 200 rows", TextOf(page), StringComparison.Ordinal);
        Assert.Contains("line 17: 'abc' is no time", TextOf(page), StringComparison.Ordinal);
    }

    [Fact]
    public void Heatmap_before_the_founding_offers_an_import()
    {
        Cluster.CurrentMap = ShardMap.Empty;
        Assert.Contains("No history yet", TextOf(RenderAs<HeatmapPage>("viewer")), StringComparison.Ordinal);
    }

    [Fact]
    public void Heatmap_pins_come_from_the_address_and_go_into_it_and_the_open_segment_stays()
    {
        var module = JSInterop.SetupModule("./js/heatmap.js");
        module.Mode = JSRuntimeMode.Loose;
        var address = Services.GetRequiredService<NavigationManager>();
        address.NavigateTo("/heatmap?pin=3%401766221200000&segment=7&load=Reads");
        var page = RenderAs<HeatmapPage>("viewer");
        page.WaitForAssertion(() => Assert.Contains("3@1766221200000", System.Text.Json.JsonSerializer.Serialize(module.Invocations["create"].Single().Arguments[2]), StringComparison.Ordinal));

        page.InvokeAsync(() => page.Instance.Pinned("3@1766221200000,4@1766221200000", "2 and 3 mcore: × 1.5"));
        Assert.EndsWith("/heatmap?pin=3%401766221200000%2C4%401766221200000&segment=7&load=Reads", address.Uri, StringComparison.Ordinal);
        Assert.Contains("× 1.5", TextOf(page), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/heatmap?mode=ap", "No pending plan")]
    [InlineData("/heatmap?mode=ap&plan=ffff", "Plan ffff not found")]
    public void Heatmap_after_a_plan_that_is_not_there_says_so_and_draws_nothing(string address, string words)
    {
        Desks.Plans.RemoveAll(p => p.State == PlanState.Proposed);
        var module = JSInterop.SetupModule("./js/heatmap.js");
        module.Mode = JSRuntimeMode.Loose;
        Services.GetRequiredService<NavigationManager>().NavigateTo(address);

        var page = RenderAs<HeatmapPage>("viewer");

        page.WaitForAssertion(() => Assert.Contains(words, TextOf(page), StringComparison.Ordinal));
        Assert.Empty(page.FindAll(".heatmap"));
        Assert.DoesNotContain("?mode=ap", module.Invocations["create"].Select(QueryOf));
    }

    [Fact]
    public void Heatmap_after_a_plan_that_is_not_named_shows_the_one_that_waits()
    {
        var module = JSInterop.SetupModule("./js/heatmap.js");
        module.Mode = JSRuntimeMode.Loose;
        Services.GetRequiredService<NavigationManager>().NavigateTo("/heatmap?mode=ap");

        var page = RenderAs<HeatmapPage>("viewer");

        page.WaitForAssertion(() => Assert.Contains($"mode=ap&plan={Desks.Detail.Summary.Id[..4]}", QueryOf(module.Invocations["create"].Single()), StringComparison.Ordinal));
        Assert.Single(page.FindAll(".heatmap"));
    }

    [Fact]
    public void Heatmap_names_the_next_hot_spot_and_its_shard()
    {
        var page = RenderAs<HeatmapPage>("viewer");
        Assert.Matches("^n3 is predicted .* at 09:10. The load is on s-07.", page.Find(".answer").TextContent.Trim());
        Assert.Single(page.FindAll(".heatmap"));
    }

    // What the map on the page asks the API for.
    private static string QueryOf(JSRuntimeInvocation create) => System.Text.Json.JsonSerializer.SerializeToElement(create.Arguments[2]).GetProperty("Query").GetString()!;
}
