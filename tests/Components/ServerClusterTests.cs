using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Layout;
using ShardConsole.ControlPlane.Dashboard.Pages.Diagnosis;
using ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;
using ShardConsole.ControlPlane.Dashboard.Pages.Home;
using ShardConsole.ControlPlane.Dashboard.Pages.Integrity;
using ShardConsole.ControlPlane.Dashboard.Pages.Migrations;
using ShardConsole.ControlPlane.Dashboard.Pages.Nodes;
using ShardConsole.ControlPlane.Dashboard.Pages.Patterns;
using ShardConsole.ControlPlane.Dashboard.Pages.Plans;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Api;

namespace ShardConsole.Components;

/// <summary>The console for a cluster with the capabilities of Valkey and Redis.</summary>
public sealed class ServerClusterTests : ConsoleContext
{
    private const string OwnTerms =
        @"(?i)\b(leaders?|leads|follows|followers?|members?|raft|meta|gossip|disk|ops/s|p99|retaining|verifying)\b";

    public ServerClusterTests()
    {
        Cluster.Shape = Servers.Shape;
        Cluster.Layout = new([.. Enumerable.Range(0, Slot.Count).Select(slot => new SegmentId((ushort)(slot % 1024)))]);
        Cluster.ShapeNode = node => node with
        {
            Name = $"[::1]:700{node.Id.Value}",
            Role = node.Id.Value < 6 ? "primary" : "replica",
            ReplicaOf = node.Id.Value < 6 ? null : "[::1]:7001",
            SlotCount = node.Id.Value < 5 ? 4096 : 0,
        };
        Desks.Detail = Desks.Detail with { Moves = [.. Desks.Detail.Moves.Select(move => move with { Slots = "16-31 40" })] };
    }

    [Fact]
    public void No_page_uses_the_terms_or_figures_of_our_own_nodes()
    {
        Desks.StartMoves();
        Cluster.MigrationRows.RemoveAll(row => row.Status.Phase is MigrationPhase.Retaining or MigrationPhase.Verifying);
        IRenderedComponent<IComponent>[] pages =
        [
            At<OverviewPage>("/"), At<GlobalBar>("/"), At<BannerLine>("/"), At<MigrationsPage>("/migrations?move=1"),
            At<HeatmapPage>("/heatmap"), At<SegmentDrawer>("/?segment=427"),
        ];

        Assert.All(pages, page => Assert.DoesNotMatch(OwnTerms, TextOf(page)));
        Assert.All(
            ["node=%5B%3A%3A1%5D%3A7001", "view=shards", "view=zones"],
            query => Assert.DoesNotMatch(OwnTerms, TextOf(At<FleetPage>($"/fleet?{query}"))));
    }

    [Fact]
    public void Pages_that_do_not_apply_leave_the_menu_and_say_why()
    {
        var links = At<FleetPage>("/fleet").FindAll(".section-pages a").Select(a => a.GetAttribute("href")).ToList();

        Assert.Contains(Urls.Doctor, links);
        Assert.DoesNotContain(Urls.Integrity, links);
        Shows(At<IntegrityPage>("/integrity"), Unsupported.Integrity);
        Shows(At<HeatmapPage>("/heatmap?metric=reads"), Unsupported.Commands);
        Cluster.Shape = summary => summary;
        Shows(At<DoctorPage>("/doctor"), Unsupported.Doctor);
    }

    [Fact]
    public void The_drawer_shows_scattered_slots_and_why_hot_keys_are_unknown()
    {
        Patterns.Empty = true;

        Shows(At<SegmentDrawer>("/?segment=5"), "5, 1029, 2053,");
        Shows(At<PatternsPage>("/patterns"), Unsupported.HotKeys);
    }

    [Fact]
    public void Alerts_show_although_no_node_has_ever_answered()
    {
        Cluster.CurrentMap = ShardMap.Empty;
        Cluster.Forecast = null;
        Servers.State = Servers.State with { Alerts = [new("No seed responds", "10.0.0.1:6379 refused the connection.")] };
        Cluster.Needs.Add(new NeedsYou("alert", "No seed responds", "10.0.0.1:6379 refused the connection.", Urls.Doctor, "Run", null));

        Shows(At<OverviewPage>("/"), "refused the connection");
        Shows(At<BannerLine>("/"), "refused the connection");
        Shows(At<GlobalBar>("/"), "1 alert");
    }

    [Fact]
    public void Watching_and_estimated_load_each_have_a_banner()
    {
        Cluster.Halted = true;
        Servers.State = Servers.State with { AdviceOnly = "Start with --allow-moves.", LoadEstimated = "Slot statistics are off." };

        var banners = At<BannerLine>("/");

        Assert.Equal(["Load is estimated.", "Watch only."], banners.FindAll(".standing b").Select(b => b.TextContent));
        Assert.Equal(Urls.Doctor, banners.Find(".standing a").GetAttribute("href"));
    }

    [Fact]
    public async Task A_plan_that_is_advice_offers_its_slots_and_says_that_approving_moves_nothing()
    {
        Servers.State = Servers.State with { AdviceOnly = "Start with --allow-moves." };
        var (dialogs, id) = (Render<MudDialogProvider>(), Desks.Detail.Summary.Id);
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, id[..4]));

        var opening = ClickAsync(page, "Approve");
        dialogs.WaitForElement(".btn.filled");

        Shows(page, "is marked Done");
        Shows(page, "16–31, 40");
        Assert.Equal(
            [$"api/v1/plans/{id}/slots", $"api/v1/plans/{id}/slots?format=csv"],
            page.FindAll("a[download]").Select(a => a.GetAttribute("href")));
        Shows(dialogs, "Approving moves nothing.");
        await ClickAsync(dialogs, "Cancel");
        await opening;
    }

    [Fact]
    public async Task Emptying_a_primary_drains_it_and_opens_its_plan()
    {
        var dialogs = Render<MudDialogProvider>();
        var page = At<FleetPage>(Urls.Node("[::1]:7001"));

        var opening = ClickAsync(page, "Drain");
        dialogs.WaitForElement("textarea").Input("old machine");
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await opening;

        Assert.Contains("old machine", Assert.Single(Members.Asked), StringComparison.Ordinal);
        Assert.EndsWith("/plans/8f03", Services.GetRequiredService<NavigationManager>().Uri, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_an_empty_primary_is_filled_and_only_by_an_operator()
    {
        Assert.Empty(At<FleetPage>(Urls.Node("[::1]:7006")).FindAll(".detail button"));
        Assert.Empty(At<FleetPage>(Urls.Node("[::1]:7005"), "viewer").FindAll(".detail button"));

        await ClickAsync(At<FleetPage>(Urls.Node("[::1]:7005")), "Fill");

        Assert.Equal([$"plan for {new NodeId(5)} by ops-1"], Desks.Asked);
    }

    [Theory]
    [InlineData(MigrationPhase.Preparing, 2)]
    [InlineData(MigrationPhase.Shadowing, 1)]
    [InlineData(MigrationPhase.Cleaning, 0)]
    public void A_move_shows_what_it_waits_for_and_pauses_only_while_queued(MigrationPhase phase, int actions)
    {
        Desks.StartMoves();
        var row = Cluster.MigrationRows[0];
        Cluster.MigrationRows.Clear();
        Cluster.MigrationRows.Add(row with { Status = row.Status with { Phase = phase, Slots = "7-9", WaitingFor = "a replica lags" } });

        var page = At<MigrationsPage>("/migrations");

        Shows(page, "Waiting: a replica lags");
        Shows(page, "7–9");
        Assert.Equal(actions, page.FindAll("button[aria-label*='the migration of']").Count);
    }

    [Fact]
    public async Task The_doctor_shows_findings_as_text_and_copies_a_fix()
    {
        var page = At<DoctorPage>("/doctor", "viewer");
        page.WaitForElement(".finding");

        await ClickAsync(page, "Copy");

        Assert.Equal(["[::1]:7001", "[::1]:7000"], page.FindAll("h2").Select(h => h.TextContent));
        Shows(page, "Slot statistics are <b>off</b>.");
        Assert.Equal(FakeServers.Fix, JSInterop.VerifyInvoke("shardConsole.copy").Arguments[0]);
    }

    [Fact]
    public async Task A_monitor_window_shows_its_cost_before_it_runs()
    {
        Assert.DoesNotContain("MONITOR…", TextOf(At<PatternsPage>("/patterns", "viewer")), StringComparison.Ordinal);
        var dialogs = Render<MudDialogProvider>();
        var opening = ClickAsync(At<PatternsPage>("/patterns"), "Sample with MONITOR…");
        dialogs.WaitForElement("textarea").Input("slow carts");

        Shows(dialogs, "52 to 160 %");
        Shows(dialogs, "may be saturated");
        dialogs.Find("input").Input("31");
        Assert.True(dialogs.Find(".btn.filled").HasAttribute("disabled"));
        Assert.Empty(Servers.Windows);
        dialogs.Find("input").Input("2");
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await opening;

        Assert.Equal([MonitorLimits.Default with { Seconds = 2 }], Servers.Windows);
    }

    private static void Shows(IRenderedComponent<IComponent> page, string text) =>
        Assert.Contains(text, TextOf(page), StringComparison.Ordinal);

    private static Task ClickAsync(IRenderedComponent<IComponent> page, string text) =>
        page.FindAll("button").Single(button => button.TextContent == text).ClickAsync(new());

    private IRenderedComponent<T> At<T>(string url, string role = "operator")
        where T : IComponent
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo(url);
        return RenderAs<T>(role);
    }
}
