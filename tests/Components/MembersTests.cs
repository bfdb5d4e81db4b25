using AngleSharp.Dom;
using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using MudBlazor;
using ShardConsole.Components.Fakes;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Pages.Nodes;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Components;

/// <summary>The members' view of the nodes page: who is suspected, what is under way, what may be asked of whom.</summary>
public sealed class MembersTests : ConsoleContext
{
    [Fact]
    public void Members_that_are_well_are_listed_with_their_distances_and_nothing_to_do()
    {
        var page = Page("operator");

        Assert.Contains("All 6 nodes are healthy.", TextOf(page), StringComparison.Ordinal);
        Assert.Equal(6, page.FindAll("table.grid.tall > tbody > tr").Count);
        Assert.Equal(6 * 4, page.FindAll("table.nodes .use .bullet").Count);
        Assert.All(page.FindAll("table.nodes .chip"), chip => Assert.Equal("up", chip.TextContent));
        Assert.Equal(6, page.FindAll("table.trips > tbody > tr").Count);
        Assert.Equal("", page.Find("table.trips > tbody > tr td.num").TextContent.Trim());
        Assert.Contains("No replica changes", TextOf(page), StringComparison.Ordinal);
    }

    [Fact]
    public void Suspicion_a_drain_and_a_newcomer_are_told_first()
    {
        Members.Rows[1] = FakeMembers.Row(2) with { State = NodeHealth.Suspect, SuspectedBy = ["n1", "n4"] };
        Members.Rows[2] = FakeMembers.Row(3, MemberStage.Draining) with { Progress = new MemberProgress("drain", 9, 4, 2, "s-07: n5 lacks 300 entries", Members.Now, "ops-1", true) };
        Members.Rows.Add(FakeMembers.Row(7, MemberStage.Joining) with { RoundTrips = new Dictionary<string, int>() });
        var page = Page("viewer");

        Assert.Contains("n2 is suspected; n3 is being decommissioned: 4 of 9 replicas moved; n7 is joining.", TextOf(page), StringComparison.Ordinal);
        Assert.Contains("n1, n4", page.Find(".under-way .under.warn").TextContent, StringComparison.Ordinal);
        Assert.Equal(["up", "suspect", "decommissioning", "up", "up", "up", "joining"], page.FindAll("table.nodes .chip").Select(c => c.TextContent));
        var bar = page.Find(".under-way [role=progressbar]");
        Assert.Equal("n3 is being decommissioned: 4 of 9\u00A0replicas moved", bar.GetAttribute("aria-label"));
        Assert.Contains("s-07: n5 lacks 300 entries", TextOf(page), StringComparison.Ordinal);
    }

    [Fact]
    public void A_viewer_sees_no_buttons_that_change_anything()
    {
        Members.Changes.Add(Members.Change(7, "s-07", "n3", "n5", ReplicaPhase.CatchingUp));
        var page = Page("viewer");

        Assert.Empty(page.FindAll(".btn.small"));
        Assert.Empty(page.FindAll("table.changes-grid .icon-btn"));
        Assert.DoesNotContain("Add node", TextOf(page), StringComparison.Ordinal);
    }

    [Fact]
    public void Each_stage_offers_what_it_allows()
    {
        Members.Rows.Clear();
        Members.Rows.AddRange([
            FakeMembers.Row(1), FakeMembers.Row(2) with { Replicas = 3 }, FakeMembers.Row(3, MemberStage.Draining), FakeMembers.Row(4, MemberStage.Drained), FakeMembers.Row(5, state: NodeHealth.Dead),
            FakeMembers.Row(6, MemberStage.Left)]);

        Assert.Equal(
            ["Drain|Decommission", "Fill|Drain|Decommission", "Cancel drain", "Remove|Cancel drain", "Force remove", ""],
            Page("operator").FindAll("table.grid.tall > tbody > tr").Select(r => string.Join('|', r.QuerySelectorAll(".btn.small").Select(b => b.TextContent))));
    }

    [Theory]
    [InlineData("Drain n2", "Serving", "alive", ".btn.filled", "drain 2 by ops-1: old machine")]
    [InlineData("Decommission n2", "Serving", "alive", ".btn.danger", "drain 2 and leave by ops-1: old machine")]
    [InlineData("Cancel the drain of n2", "Draining", "alive", ".btn.filled", "end drain 2 by ops-1: old machine")]
    [InlineData("Remove n2", "Drained", "alive", ".btn.danger", "leave 2 by ops-1: old machine")]
    [InlineData("Force remove n2", "Serving", "dead", ".btn.danger", "remove 2 by ops-1: old machine")]
    [InlineData("Fill n2 with replicas", "Empty", "alive", ".btn.filled", "fill 2 by ops-1: old machine")]
    public async Task Each_action_says_what_happens_shows_its_call_and_needs_a_reason(string title, string stage, string state, string button, string asked)
    {
        Members.Rows[1] = FakeMembers.Row(2, Enum.Parse<MemberStage>(stage), Enum.Parse<NodeHealth>(state, ignoreCase: true));
        var dialogs = Render<MudDialogProvider>();
        var page = Page("operator");
        var opening = page.Find($".btn.small[title='{title}']").ClickAsync(new());
        dialogs.WaitForElement(button);
        Assert.Single(dialogs.FindAll(".mud-dialog-actions .btn.quiet"));
        Assert.Contains("n2", dialogs.Find("ol").TextContent, StringComparison.Ordinal);
        Assert.True(dialogs.Find(button).HasAttribute("disabled"));
        dialogs.Find("textarea").Input("old machine");
        await dialogs.Find(button).ClickAsync(new());
        await opening;
        Assert.Equal([asked], Members.Asked);
    }

    [Fact]
    public async Task A_refused_drain_stays_open_and_says_why()
    {
        Members.Answer = new Outcome("not-member", "Node 2 has left already.");
        var dialogs = Render<MudDialogProvider>();
        var page = Page("operator");
        var opening = page.Find(".btn.small[title='Drain n2']").ClickAsync(new());
        dialogs.WaitForElement(".btn.filled");
        dialogs.Find("textarea").Input("old machine");
        await dialogs.Find(".btn.filled").ClickAsync(new());
        Assert.Contains("Node 2 has left already.", dialogs.Markup, StringComparison.Ordinal);
        await dialogs.Find(".mud-dialog-actions .btn:not(.quiet, .filled)").ClickAsync(new());
        await opening;
    }

    [Fact]
    public async Task A_change_of_replicas_is_followed_and_cancelled()
    {
        Members.Changes.AddRange([Members.Change(8, "s-07", "n3", "n5", ReplicaPhase.CatchingUp), Members.Change(7, "s-03", "n3", "n6", ReplicaPhase.Done)]);
        var dialogs = Render<MudDialogProvider>();
        var page = Page("operator");
        Assert.Equal(["s-07 n3 → n5 Catching up", "s-03 n3 → n6 Done"], page.FindAll("table.changes-grid > tbody > tr").Select(r => string.Join(' ', r.QuerySelectorAll("td").Take(3).Select(d => d.TextContent))));
        var opening = page.FindAll("table.changes-grid .icon-btn").Single().ClickAsync(new());
        dialogs.WaitForElement(".btn.danger");
        dialogs.Find("textarea").Input("wrong one");
        await dialogs.Find(".btn.danger").ClickAsync(new());
        await opening;
        Assert.Equal(["cancel 8 by ops-1: wrong one"], Members.Asked);
    }

    [Fact]
    public async Task A_node_is_started_here_or_the_command_for_elsewhere_is_shown()
    {
        var dialogs = Render<MudDialogProvider>();
        var page = Page("operator");
        var opening = page.FindAll(".head-actions .btn").Single(b => b.TextContent == "Add node").ClickAsync(new());
        dialogs.WaitForElement(".btn.filled");
        Assert.Contains("--seed 10.0.0.1:7201", dialogs.Find("pre").TextContent, StringComparison.Ordinal);
        dialogs.Find("input").Input("b");
        dialogs.Find("textarea").Input("more room");
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await opening;
        Assert.Equal(["add in \"b\" by ops-1: more room"], Members.Asked);

        Members.CanStart = false;
        _ = page.FindAll(".head-actions .btn").Single(b => b.TextContent == "Add node").ClickAsync(new());
        dialogs.WaitForElement("pre");
        Assert.Empty(dialogs.FindAll(".btn.filled"));
    }

    [Fact]
    public async Task An_administrator_makes_a_join_token_and_copies_its_command()
    {
        Members.CanStart = false;
        var dialogs = Render<MudDialogProvider>();
        _ = Page("administrator").FindAll(".head-actions .btn").Single(b => b.TextContent == "Add node").ClickAsync(new());
        dialogs.WaitForElement("input");
        IElement Make() => dialogs.FindAll(".btn").Single(b => b.TextContent == "Create join token");
        dialogs.Find("input").Input("169");
        Assert.True(Make().HasAttribute("disabled"));
        dialogs.Find("input").Input("2");
        Members.Answer = new Outcome("unavailable", "No node answers.");
        await Make().ClickAsync(new());
        Assert.Contains("No node answers.", TextOf(dialogs), StringComparison.Ordinal);

        Members.Answer = new Outcome(null, "");
        await Make().ClickAsync(new());
        Assert.Equal("token for 2 h at http://localhost by ops-1", Members.Asked[^1]);
        Assert.StartsWith("SHARDCONSOLE_JOIN_TOKEN=scj_secret dotnet", dialogs.Find("pre").TextContent, StringComparison.Ordinal);
        Assert.Contains("ADDRESS replaced by its IP address", TextOf(dialogs), StringComparison.Ordinal);
        Assert.Contains("Copy command", TextOf(dialogs), StringComparison.Ordinal);
    }

    [Fact]
    public void In_a_simulated_fleet_no_token_is_offered()
    {
        Members.IsSimulated = true;
        var dialogs = Render<MudDialogProvider>();
        _ = Page("administrator").FindAll(".head-actions .btn").Single(b => b.TextContent == "Add node").ClickAsync(new());
        dialogs.WaitForElement(".btn.filled");
        Assert.Contains("cannot join a simulated cluster", TextOf(dialogs), StringComparison.Ordinal);
        Assert.DoesNotContain("Create join token", TextOf(dialogs), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_replica_is_replaced_from_the_shards_row()
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo("/fleet?view=shards");
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<FleetPage>("operator");
        var opening = page.FindAll(".btn.small")[6].ClickAsync(new());
        dialogs.WaitForElement("select");
        Assert.Equal(["", "n3", "n4", "n5", "n6"], dialogs.FindAll("select")[1].QuerySelectorAll("option").Select(o => o.GetAttribute("value")));
        dialogs.FindAll("select")[0].Change("n2");
        dialogs.FindAll("select")[1].Change("n5");
        Assert.Contains("replaces n2", TextOf(dialogs), StringComparison.Ordinal);
        dialogs.Find("textarea").Input("n2 is slow");
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await opening;
        Assert.Equal(["replace s-07 2 5 by ops-1: n2 is slow"], Members.Asked);
    }

    [Fact]
    public void A_change_in_the_cluster_reaches_the_view_and_an_error_keeps_it_standing()
    {
        var page = Page("viewer");
        Members.Rows[2] = FakeMembers.Row(3, MemberStage.Draining) with { Progress = new MemberProgress("drain", 9, 4, 2, "", Members.Now, "", false) };
        Cluster.RaiseChanged();
        page.WaitForAssertion(() => Assert.Contains("draining", TextOf(page), StringComparison.Ordinal));

        Members.Failure = new InvalidOperationException("No members.");
        Assert.Contains("No members.", Page("viewer").Find(".face-error").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_link_to_a_member_opens_its_row_from_which_its_replicas_are_planned_away()
    {
        var address = Services.GetRequiredService<NavigationManager>();
        address.NavigateTo("/fleet?node=n2");
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<FleetPage>("operator");
        Assert.Equal("n2", page.Find("table.nodes tr.open b").TextContent);

        var opening = page.Find(".detail button").ClickAsync(new());
        dialogs.WaitForElement("textarea").Input("old machine");
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await opening;

        Assert.EndsWith("/plans/8f03", address.Uri, StringComparison.Ordinal);
    }

    private IRenderedComponent<FleetPage> Page(string role)
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo("/fleet");
        return RenderAs<FleetPage>(role);
    }
}
