using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Layout;
using ShardConsole.ControlPlane.Dashboard.Pages.Home;
using ShardConsole.ControlPlane.Dashboard.Pages.Migrations;
using ShardConsole.ControlPlane.Dashboard.Pages.Plans;
using ShardConsole.ControlPlane.Dashboard.Pages.SignIn;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Components;

/// <summary>What a person does reaches the desks with name, reason and ETag; what a role lacks is not there.</summary>
public sealed class ActionTests : ConsoleContext
{
    private string PlanId => Desks.Detail.Summary.Id;

    [Fact]
    public void The_newest_plan_for_load_tells_whether_the_cluster_is_too_small()
    {
        Desks.Plans.Add(Desks.Plans[0] with { Id = new string('7', 64), MadeAt = Desks.Plans.Max(p => p.MadeAt).AddMinutes(1), Sizing = "Too small: 4 nodes are needed and 3 are alive." });

        Assert.Equal("Too small: 4 nodes are needed and 3 are alive.", RenderAs<PlansPage>("viewer").Find("#sizing").TextContent);
    }

    [Fact]
    public void A_plan_shows_its_moves_effects_and_refusals()
    {
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId[..4]));
        Assert.Contains("Moves 12 segments off s-07 before 08:55, so that n3 peaks at 69 % instead of 91 %.", TextOf(page), StringComparison.Ordinal);
        Assert.Equal(12, page.FindAll("table.grid > tbody > tr").Count);
        Assert.Equal(6, page.FindAll(".dumbbell").Count);
        Assert.Contains("8 candidates ruled out", TextOf(page), StringComparison.Ordinal);
        Assert.Equal(["More", "Edit", "Recompute plan", "Reject", "Schedule", "Approve"], page.FindAll(".head-actions button").Skip(1).Select(b => b.TextContent.Trim()));
    }

    [Fact]
    public void An_approved_plan_that_still_waits_can_be_rejected()
    {
        Desks.Detail = Desks.Detail with { Summary = Desks.Detail.Summary with { State = PlanState.Approved } };
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId[..4]));
        Assert.Equal(["More", "Reject"], page.FindAll(".head-actions button").Skip(1).Select(b => b.TextContent.Trim()));
    }

    [Fact]
    public void A_viewer_sees_the_plan_but_no_buttons_that_change_it()
    {
        var page = RenderAs<PlanPage>("viewer", p => p.Add(x => x.Id, PlanId[..4]));
        Assert.Equal(["API request", "More"], page.FindAll(".head-actions button").Select(b => b.TextContent.Trim()));
    }

    [Fact]
    public void A_stale_plan_says_why_and_cannot_be_approved()
    {
        Desks.Detail = Desks.Detail with { Summary = Desks.Detail.Summary with { State = PlanState.Stale, Drift = "segment 427 moved to s-05" } };
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId));
        Assert.Contains("Segment 427 moved to s-05", page.Find(".strip.err").TextContent, StringComparison.Ordinal);
        Assert.DoesNotContain("Approve", page.Find(".head-actions").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void A_replaced_plan_links_to_the_one_that_took_its_place()
    {
        Desks.Detail = Desks.Detail with { Summary = Desks.Detail.Summary with { State = PlanState.Expired, ReplacedBy = "8f04aa" } };
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId));
        Assert.Contains("Replaced by plan 8f04", page.Find(".strip").TextContent, StringComparison.Ordinal);
        Assert.Equal("plans/8f04", page.Find(".strip a").GetAttribute("href"));
    }

    [Fact]
    public void Bars_of_nodes_reach_as_far_as_the_highest_peak()
    {
        Desks.Detail = Desks.Detail with { Nodes = [new NodeEffect(default, "n1", 2, 1.5), new NodeEffect(default, "n2", 0.5, 0.6)] };
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId));
        Assert.Equal(["388.3", "97.1"], page.FindAll(".d-bar").Select(b => b.GetAttribute("x1")));
        Assert.Equal(["291.3", "116.5"], page.FindAll(".d-bar").Select(b => b.GetAttribute("x2")));
    }

    [Fact]
    public void An_unknown_plan_is_named() =>
        Assert.Contains("Plan beef was not found", TextOf(RenderAs<PlanPage>("viewer", p => p.Add(x => x.Id, "beef"))), StringComparison.Ordinal);

    [Fact]
    public async Task A_done_plan_is_taken_back_by_a_plan_of_its_own_that_opens()
    {
        Desks.Detail = Desks.Detail with { Summary = Desks.Detail.Summary with { State = PlanState.Done, MovesDone = 12 } };
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId[..4]));
        var opening = page.FindAll(".head-actions button").Single(b => b.TextContent == "Revert plan").ClickAsync(new());
        dialogs.WaitForElement(".btn.filled");
        Assert.Contains("may return", TextOf(dialogs), StringComparison.Ordinal);
        dialogs.Find("textarea").Input("the sale is over");
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await opening;
        Assert.Equal([$"undo {PlanId[..4]} by ops-1"], Desks.Asked);
        Assert.EndsWith("/plans/8f04", Services.GetRequiredService<NavigationManager>().Uri, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("viewer", PlanState.Done, 12)]
    [InlineData("operator", PlanState.Done, 0)]
    [InlineData("operator", PlanState.Running, 3)]
    public void Only_an_operator_takes_back_and_only_what_has_moved(string role, object state, int moved)
    {
        Desks.Detail = Desks.Detail with { Summary = Desks.Detail.Summary with { State = (PlanState)state, MovesDone = moved } };
        var page = RenderAs<PlanPage>(role, p => p.Add(x => x.Id, PlanId[..4]));
        Assert.DoesNotContain("Revert plan", page.Find(".head-actions").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void A_membership_plan_is_named_as_one_and_promises_nothing_about_load()
    {
        Desks.Plans.Clear();
        Desks.Plans.Add(Desks.Detail.Summary with { Kind = "membership", Reason = "Fills the shards that came with n4", BalanceBefore = double.NaN, BalanceAfter = double.NaN });
        Desks.Plans.Add(Desks.Detail.Summary with { Id = "77aa", State = PlanState.Done, Kind = "membership", Reason = "Empties the shards that go with n2" });
        var page = RenderAs<PlansPage>("operator");
        var card = page.Find(".plan-card");
        Assert.Equal("fill or drain", card.QuerySelector(".card-head .chip")!.TextContent.Trim());
        Assert.Contains("Moves", card.TextContent, StringComparison.Ordinal);
        Assert.DoesNotContain("Imbalance", card.TextContent, StringComparison.Ordinal);
        Assert.DoesNotContain("Confidence", card.TextContent, StringComparison.Ordinal);
        Assert.Contains("fill or drain", page.FindAll("table tbody tr").Single(r => r.TextContent.Contains("n2", StringComparison.Ordinal)).TextContent, StringComparison.Ordinal);

        Desks.Detail = Desks.Detail with { Summary = Desks.Plans[0], Nodes = [] };
        var detail = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId[..4]));
        Assert.DoesNotContain("Confidence", TextOf(detail), StringComparison.Ordinal);
        Assert.DoesNotContain("predicted CPU peak", TextOf(detail), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_move_that_is_tried_again_shows_each_attempt_and_why_the_last_one_ended()
    {
        var first = Desks.Detail.Moves[0];
        Desks.Detail = Desks.Detail with
        {
            Moves =
            [
                first with { Phase = MigrationPhase.Preparing, Attempts = [new PlanAttempt(70, MigrationPhase.Aborted, "The cut-over took longer than 500 ms"), new PlanAttempt(75, MigrationPhase.Preparing, null)] },
                .. Desks.Detail.Moves.Skip(1),
            ],
        };
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId[..4]));
        var row = page.FindAll("table.grid > tbody > tr").Single(r => r.TextContent.Contains("attempt 2", StringComparison.Ordinal));
        await row.ClickAsync(new());
        Assert.Equal(["Migration 70: Cancelled: The cut-over took longer than 500 ms", "Migration 75: Preparing"], page.FindAll("tr.detail li").Select(l => l.TextContent.Trim()));

        Desks.StartMoves();
        var waiting = Cluster.MigrationRows[^1];
        Cluster.MigrationRows[^1] = waiting with { Status = waiting.Status with { Attempt = 2 } };
        Assert.Contains("Preparing, attempt 2", TextOf(RenderAs<MigrationsPage>("operator")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Cancelling_a_move_needs_a_reason()
    {
        Desks.StartMoves();
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<MigrationsPage>("operator");
        var opening = page.FindAll("td .icon-btn[title^=Cancel]").Last().ClickAsync(new());
        dialogs.WaitForElement(".btn.danger");
        Assert.True(dialogs.Find(".btn.danger").HasAttribute("disabled"));
        dialogs.Find("textarea").Input("wrong hour");
        await dialogs.Find(".btn.danger").ClickAsync(new());
        await opening;
        Assert.Equal(["cancel 90394 by ops-1: wrong hour"], Desks.Asked);
    }

    [Theory]
    [InlineData("Pause the migration of segment", ".btn.filled", "pause 90394 by ops-1: peak")]
    [InlineData("Roll back the migration of segment", ".btn.danger", "rollback 90389 by ops-1: peak")]
    [InlineData("Finish the migration of segment", ".btn.danger", "finish 90389 by ops-1: peak")]
    public async Task Each_action_of_a_move_says_what_happens_shows_its_call_and_needs_a_reason(string title, string button, string asked)
    {
        Desks.StartMoves();
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<MigrationsPage>("operator");
        var opening = page.FindAll($"td .icon-btn[title^='{title}']").Last().ClickAsync(new());
        dialogs.WaitForElement(button);
        Assert.Contains("API request", TextOf(dialogs), StringComparison.Ordinal);
        Assert.True(dialogs.Find(button).HasAttribute("disabled"));
        dialogs.Find("textarea").Input("peak");
        await dialogs.Find(button).ClickAsync(new());
        await opening;
        Assert.Equal([asked], Desks.Asked);
    }

    [Fact]
    public async Task Pause_all_asks_once_and_pauses_each_that_can_be_paused()
    {
        Desks.StartMoves();
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<MigrationsPage>("operator");
        var opening = page.FindAll(".head-actions button").Single(b => b.TextContent == "Pause all").ClickAsync(new());
        dialogs.WaitForElement(".btn.filled");
        Assert.Contains("Pause 4\u00A0migrations", dialogs.Find(".btn.filled").TextContent, StringComparison.Ordinal);
        dialogs.Find("textarea").Input("peak");
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await opening;
        Assert.Equal([90391, 90392, 90393, 90394], Desks.Asked.Select(a => int.Parse(a.Split(' ')[1], System.Globalization.CultureInfo.InvariantCulture)));
    }

    [Fact]
    public void A_move_s_row_tells_its_phases_with_the_time_each_took()
    {
        Desks.StartMoves();
        Services.GetRequiredService<NavigationManager>().NavigateTo("/migrations?move=90392");
        var page = RenderAs<MigrationsPage>("viewer");
        Assert.Equal("100\u00A0ms", page.FindAll(".phase-log tbody tr")[0].QuerySelector(".num")!.TextContent);
        Assert.Contains("of 6 MB/s", TextOf(page), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Moves_are_picked_and_left_out_in_a_new_plan()
    {
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId[..4]));
        page.FindAll(".head-actions button").Single(b => b.TextContent == "Edit").Click();
        Assert.Equal(12, page.FindAll("td input[type=checkbox]").Count);
        page.FindAll("td input[type=checkbox]")[1].Change(true);
        page.FindAll("td input[type=checkbox]")[3].Change(true);
        Assert.Contains("2 of 12 moves selected.", TextOf(page), StringComparison.Ordinal);
        var opening = page.FindAll(".strip.edit button").Single(b => b.TextContent == "Remove selected").ClickAsync(new());
        dialogs.WaitForElement(".btn.filled");
        dialogs.Find("textarea").Input("too large");
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await opening;
        Assert.Equal([$"edit {PlanId[..4]} \"412-7c1e\" drop 2 4 keep  by ops-1: too large"], Desks.Asked);
        Assert.EndsWith("/plans/8f02", Services.GetRequiredService<NavigationManager>().Uri, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_plan_is_refreshed_and_scheduled_for_the_next_window()
    {
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId[..4]));
        async Task Ask(string button, string inside)
        {
            var opening = page.FindAll($"{inside} button").Single(b => b.TextContent == button).ClickAsync(new());
            dialogs.WaitForElement(".btn.filled");
            dialogs.Find("textarea").Input("night");
            await dialogs.Find(".btn.filled").ClickAsync(new());
            await opening;
        }

        page.FindAll(".head-actions button").Single(b => b.TextContent == "Schedule").Click();
        await Ask("In the next maintenance window", "form.schedule");
        await Ask("Recompute plan", ".head-actions");
        Assert.Equal([$"schedule {PlanId[..4]} \"412-7c1e\" Window by ops-1: night", $"refresh {PlanId[..4]} by ops-1"], Desks.Asked);
    }

    [Fact]
    public async Task The_plans_page_names_the_window_in_force_and_a_freeze_before_it()
    {
        Assert.Empty(RenderAs<PlansPage>("viewer").FindAll(".window"));
        await SetWindowsAsync(new WindowRule("night", WindowKind.Maintenance, true, [], new TimeOnly(4, 0), new TimeOnly(6, 0), "Europe/Berlin"));
        Assert.Contains("Maintenance 04:00–06:00", Note(), StringComparison.Ordinal);
        await SetWindowsAsync(new WindowRule("night", WindowKind.Maintenance, true, [], new TimeOnly(3, 0), new TimeOnly(6, 0), "Europe/Berlin"));
        Assert.Contains("Maintenance until 06:00", Note(), StringComparison.Ordinal);
        await SetWindowsAsync(
            new WindowRule("night", WindowKind.Maintenance, true, [], new TimeOnly(3, 0), new TimeOnly(6, 0), "Europe/Berlin"),
            new WindowRule("sale", WindowKind.Freeze, true, [], new TimeOnly(2, 0), new TimeOnly(5, 0), "Europe/Berlin"));
        Assert.Contains("Frozen until 05:00", Note(), StringComparison.Ordinal);

        string Note() => TextOf(RenderAs<WindowNote>("viewer"));
        Task SetWindowsAsync(params WindowRule[] windows) => Settings.SaveAsync(Settings.Values with { Windows = windows }, null, "root", "", default);
    }

    [Fact]
    public async Task A_plan_that_was_asked_for_and_moves_nothing_is_not_said_to_be_made()
    {
        var snackbar = Services.GetRequiredService<ISnackbar>();
        Task MakeAsync() => RenderAs<PlansPage>("operator").FindAll("button").Single(b => b.TextContent.Trim() == "Make a plan now").ClickAsync(new());

        await MakeAsync();
        Assert.Equal("Proposed a plan", snackbar.ShownSnackbars.Last().Message);

        Desks.Plans[0] = Desks.Plans[0] with { State = PlanState.NothingToDo };
        await MakeAsync();
        Assert.StartsWith("Nothing to do", snackbar.ShownSnackbars.Last().Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, 0, "it is resumed.")]
    [InlineData(0, 2, "0 paused, 2 queued.")]
    [InlineData(1, 1, "1 paused, 1 queued.")]
    public void While_all_is_halted_the_banner_counts_what_there_is(int running, int waiting, string expected)
    {
        var summary = Cluster.Summary() with { Halted = true, MovesRunning = running, MovesWaiting = waiting };
        Assert.EndsWith(expected, Banners.Of(summary, new DisplayZone(), TimeSpan.Zero, TimeSpan.FromMinutes(5))[0].Text.Replace('\u00A0', ' '), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Halt_all_asks_once_and_resume_is_one_click()
    {
        Render<MudPopoverProvider>();
        var halt = RenderAs<HaltControl>("operator");
        Assert.Contains("Pause rebalancing", halt.Markup, StringComparison.Ordinal);
        Cluster.Halted = true;
        halt.Render();
        Assert.Matches(@"^Paused by ops-1 at \d\d:\d\d$", halt.Find(".halted").GetAttribute("title"));
        await halt.Find("button").ClickAsync(new());
        Assert.Equal(["halt False by ops-1"], Desks.Asked);
        Assert.False(Cluster.Halted);
    }

    [Fact]
    public void A_viewer_cannot_halt() => Assert.Equal("", TextOf(RenderAs<HaltControl>("viewer")).Trim());

    [Fact]
    public void Nine_entries_lead_to_every_page()
    {
        var routes = typeof(OverviewPage).Assembly.GetTypes().SelectMany(t => t.GetCustomAttributes(typeof(RouteAttribute), false).Cast<RouteAttribute>()).Select(r => r.Template);

        Assert.Equal(9, RenderAs<SideMenu>("viewer").FindAll("a").Count);
        Assert.All(SiteMap.Pages.Where(p => !p.IsExternal), p => Assert.Contains(Urls.Rooted(p.Url), routes));
        Assert.Equal(["Plans", "Overview"], ((string[])["plans/abcd/what-if", ""]).Select(path => SiteMap.SectionOf(path)?.Title));
    }

    [Theory]
    [InlineData("operator", new[] { Urls.Instances })]
    [InlineData("administrator", new[] { Urls.Access, Urls.Instances })]
    public void A_page_links_to_the_others_of_its_section_that_the_role_may_see(string role, string[] links) => Assert.Equal(
        links, RenderAs<ControlPlane.Dashboard.Pages.Settings.SettingsPage>(role).FindAll(".section-pages a").Select(a => a.GetAttribute("href")));

    [Fact]
    public void A_change_in_the_cluster_reaches_the_page_without_a_reload()
    {
        var page = RenderAs<MigrationsPage>("viewer");
        Assert.Contains("No migration is running", TextOf(page), StringComparison.Ordinal);
        Desks.StartMoves();
        Cluster.RaiseChanged();
        page.WaitForAssertion(() => Assert.Equal(6, page.FindAll("table.grid > tbody > tr").Count));
    }

    [Fact]
    public async Task Limits_are_changed_in_their_dialog_and_a_refusal_stays_open()
    {
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<MigrationsPage>("operator");
        var opening = page.FindAll(".head-actions button").Single(b => b.TextContent.Trim() == "Limits").ClickAsync(new());
        dialogs.WaitForElement(".btn.filled");
        var fields = dialogs.FindAll(".field input");
        Assert.Equal(["4", "16", "32"], fields.Select(f => f.GetAttribute("value")));

        fields[0].Input("6");
        dialogs.FindAll(".field input")[2].Input("36.5");
        Desks.Answer = new Outcome("invalid", "maxConcurrentMoves: 6 is too many.");
        await dialogs.Find(".btn.filled").ClickAsync(new());
        Assert.Contains("6 is too many", dialogs.Markup, StringComparison.Ordinal);

        Desks.Answer = new Outcome(null, "");
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await opening;
        Assert.Equal(["limits 6 16000000 36500000 by ops-1", "limits 6 16000000 36500000 by ops-1"], Desks.Asked);
    }

    [Fact]
    public void Sign_in_posts_name_password_and_a_safe_return()
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo("/sign-in?return=//evil.example&error=locked");
        var page = Render<SignInPage>();
        Assert.Equal("session", page.Find("form").GetAttribute("action"));
        Assert.Equal(["return", "name", "password"], page.FindAll("form input").Select(i => i.GetAttribute("name")));
        Assert.Equal("/", page.Find("input[name=return]").GetAttribute("value"));
        Assert.Contains("Too many failed attempts", page.Find("[role=alert]").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void A_plan_that_replaces_replicas_shows_each_with_its_reason_and_what_was_refused()
    {
        var replacement = new ReplicaReplacement(1, new ShardId(7), new NodeId(3), new NodeId(5), true, 2_100_000_000, ReplacementCause.Dead, "n3 has been dead for 90 s. n5 is in zone c.");
        var detail = Desks.Detail;
        Desks.Detail = detail with
        {
            Summary = detail.Summary with { Moves = 0, Replacements = 1 }, Moves = [],
            Plan = new Plan("membership", detail.Plan.MadeAt, 412, "Replaces", [], detail.Plan.Preconditions, Replacements: [replacement]),
            Replacements = [new PlanReplacement(replacement, "n3", "n5", true, null)],
            RefusedReplacements = [new RefusedReplacement(new ShardId(7), "n3", "n4", "n4 would reach 83 % > 70 %")],
        };
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId[..4]));

        var text = TextOf(page);
        Assert.Contains("Moves 1 replica off n3", text, StringComparison.Ordinal);
        Assert.Contains("s-07", page.FindAll("section h2").Single(h => h.TextContent == "Replicas").Closest("section")!.TextContent, StringComparison.Ordinal);
        Assert.Contains("leader", text, StringComparison.Ordinal);
        Assert.Contains("n3 has been dead for 90 s. n5 is in zone c.", text, StringComparison.Ordinal);
        Assert.Contains("n4 would reach 83 % > 70 %", text, StringComparison.Ordinal);
        Assert.DoesNotContain(page.FindAll("section h2"), h => h.TextContent == "Moves");
    }
}
