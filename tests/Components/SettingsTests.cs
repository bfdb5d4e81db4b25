using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Dashboard.Layout;
using ShardConsole.ControlPlane.Dashboard.Pages.Settings;

namespace ShardConsole.Components;

/// <summary>A setting is checked while it is typed, says what it does, and is saved as the version that was looked at.</summary>
public sealed class SettingsTests : ConsoleContext
{
    [Fact]
    public void No_two_settings_share_a_label() => Assert.Distinct(Settings.Current().Fields.Select(field => field.Label));

    [Fact]
    public void The_default_and_the_preview_appear_only_with_a_change()
    {
        var page = RenderAs<SettingsPage>("administrator");
        Assert.Empty(page.FindAll(".setting .note[id], #preview"));
        Assert.Matches("70 %.*5 to 100", page.Find("#set-comfortZone").Closest("[title]")!.GetAttribute("title"));

        page.Find("#set-comfortZone").Change("65");

        Assert.Equal(["default-comfortZone", "preview"], page.FindAll(".setting .note[id], #preview").Select(e => e.Id));
    }

    [Theory]
    [InlineData(64L << 30, "68.7")]
    [InlineData(1_500_000_000, "1.5")]
    [InlineData(1000, "0.000001")]
    public async Task Sizes_are_shown_and_typed_in_gigabytes(long bytes, string shown)
    {
        await Settings.SaveAsync(Settings.Values with { PlanMaxBytes = bytes }, null, "ann", "", default);
        var form = new SettingsForm(Settings.Current());
        var field = form.View.Fields.Single(f => f.Name == "planMaxBytes");
        Assert.Equal((shown, "GB", bytes), (form.TextOf(field), SettingsForm.UnitOf(field), form.Values.PlanMaxBytes));

        form.Set(field, "0.25");

        Assert.Equal(250_000_000, form.Values.PlanMaxBytes);
    }

    [Fact]
    public void A_viewer_reads_settings_and_changes_none()
    {
        var page = RenderAs<SettingsPage>("viewer");
        Assert.Contains("every plan needs manual approval", TextOf(page), StringComparison.Ordinal);
        Assert.Equal("70", page.Find("#set-comfortZone").GetAttribute("value"));
        Assert.All(page.FindAll(".setting-field input"), i => Assert.True(i.HasAttribute("disabled")));
        Assert.Empty(page.FindAll(".head-actions .btn.filled"));
        Assert.Equal("Europe/Berlin", page.Find("#forecast-zone").TextContent);
    }

    [Fact]
    public async Task A_change_shows_its_effect_and_is_saved_with_the_version_and_the_reason()
    {
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<SettingsPage>("administrator");
        page.Find("#set-comfortZone").Change("65");
        Assert.Contains("Comfort zone: 70 % → 65 %", TextOf(page), StringComparison.Ordinal);
        Assert.Contains("2 more shards pass the threshold", TextOf(page), StringComparison.Ordinal);
        var opening = page.Find(".head-actions .btn.filled").ClickAsync(new());
        dialogs.WaitForElement("textarea").Input("quiet week");
        Assert.Contains("Comfort zone: 70 % → 65 %", TextOf(dialogs), StringComparison.Ordinal);
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await opening;
        Assert.Equal(["save \"3\" by ops-1: quiet week"], Settings.Asked);
        Assert.Equal(0.65, Settings.Values.ComfortZone, 9);
    }

    [Fact]
    public async Task Saving_waits_for_no_preview_and_the_page_says_that_one_is_on_its_way()
    {
        var preview = new TaskCompletionSource();
        Settings.Busy = preview.Task;
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<SettingsPage>("administrator");
        var changing = page.Find("#set-comfortZone").ChangeAsync(new() { Value = "65" });
        Assert.Contains("Comfort zone: 70 % → 65 %", page.Find(".changes").TextContent.Replace('\u00A0', ' '), StringComparison.Ordinal);
        Assert.Single(page.FindAll("#looking"));

        var opening = page.Find(".head-actions .btn.filled").ClickAsync(new());
        dialogs.WaitForElement("textarea").Input("quiet week");
        Assert.Contains("still being calculated", TextOf(dialogs), StringComparison.Ordinal);
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await opening;
        preview.SetResult();
        await changing;

        Assert.Equal(0.65, Settings.Values.ComfortZone, 9);
        Assert.Empty(page.FindAll("#preview"));
    }

    [Fact]
    public void Versions_have_their_numbers_and_viewers_are_told_who_changes_settings()
    {
        var page = RenderAs<SettingsPage>("viewer");
        Assert.Contains("version 3ops-2Comfort zone: 75 % → 70 % · sale", page.Find(".versions li").TextContent.Replace('\u00A0', ' '), StringComparison.Ordinal);
        Assert.Contains("Only administrators", TextOf(page), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Another_administrator_agrees_to_a_loosened_rule_of_four_eyes()
    {
        await Settings.SaveAsync(Settings.Values with { LoosenedFourEyes = new LoosenedFourEyes("ann", FourEyes.Always, 0, 0) }, null, "ann", "", default);
        Services.GetRequiredService<NavigationManager>().NavigateTo("/settings?tab=approval");
        var page = RenderAs<SettingsPage>("administrator");
        Assert.Contains("(always) applies to ann", page.Find("#four-eyes-bound").TextContent, StringComparison.Ordinal);

        await page.Find("#four-eyes-bound .btn").ClickAsync(new());

        Assert.Null(Settings.Values.LoosenedFourEyes);
        Assert.Empty(page.FindAll("#four-eyes-bound"));
    }

    [Fact]
    public async Task What_is_typed_stays_while_somebody_else_saves_and_what_they_saved_stands_beside_it()
    {
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<SettingsPage>("administrator");
        page.Find("#set-comfortZone").Input("6");
        await Settings.SaveAsync(Settings.Values with { ComfortZone = 0.5, ThresholdMillicores = 900 }, null, "ann", "", default);
        Cluster.RaiseChanged();

        page.WaitForAssertion(() => Assert.Equal("900", page.Find("#set-thresholdMillicores").GetAttribute("value")));
        Assert.Equal("6", page.Find("#set-comfortZone").GetAttribute("value"));
        Assert.Equal("50 was saved meanwhile", Assert.Single(page.FindAll(".setting-field em")).TextContent);

        // Typed to its end, it is a change of what was saved last, and stays when that changes once more.
        page.Find("#set-comfortZone").Input("65");
        page.Find("#set-comfortZone").Change("65");
        page.WaitForAssertion(() => Assert.Contains("Comfort zone: 50 % → 65 %", TextOf(page), StringComparison.Ordinal));
        await Settings.SaveAsync(Settings.Values with { ComfortZone = 0.55 }, null, "ann", "", default);
        Cluster.RaiseChanged();
        page.WaitForAssertion(() => Assert.Equal("55 was saved meanwhile", page.Find(".setting-field em").TextContent));
        Assert.Equal("65", page.Find("#set-comfortZone").GetAttribute("value"));
        page.WaitForAssertion(() => Assert.Contains("Comfort zone: 55 % → 65 %", TextOf(page), StringComparison.Ordinal));

        var opening = page.Find(".head-actions .btn.filled").ClickAsync(new());
        dialogs.WaitForElement("textarea").Input("quiet week");
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await opening;
        Assert.Equal("save \"5\" by ops-1: quiet week", Settings.Asked[^1]);
        Assert.Equal((0.65, 900), (Settings.Values.ComfortZone, Settings.Values.ThresholdMillicores));
        Assert.Empty(page.FindAll(".setting-field em"));
    }

    [Fact]
    public async Task With_steering_on_the_page_does_not_say_that_nothing_runs_by_itself()
    {
        await Settings.SaveAsync(Settings.Values with { AutoApply = true, Steering = true, Policies = [] }, null, "ann", "", default);

        Assert.Contains("on for leader balancing", TextOf(RenderAs<SettingsPage>("administrator")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_field_that_is_left_as_it_was_found_is_a_change_where_something_else_was_saved_meanwhile()
    {
        var page = RenderAs<SettingsPage>("administrator");
        page.Find("#set-comfortZone").Input("7");
        page.Find("#set-comfortZone").Input("70");
        await Settings.SaveAsync(Settings.Values with { ComfortZone = 0.5 }, null, "ann", "", default);
        Cluster.RaiseChanged();
        page.WaitForElement(".setting-field em");
        page.Find("#set-comfortZone").Blur();
        page.WaitForAssertion(() => Assert.Contains("Comfort zone: 50 % → 70 %", TextOf(page), StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task What_is_typed_into_a_policy_stays_while_somebody_else_saves_it()
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo("/settings?tab=policies");
        var page = RenderAs<SettingsPage>("administrator");
        page.Find("[aria-label='Maximum moves']").Input("1");
        await Settings.SaveAsync(Settings.Values with { Policies = [Settings.Values.Policies[0] with { MaxMoves = 3, MinGainMinutes = 20 }] }, null, "ann", "", default);
        Cluster.RaiseChanged();
        page.WaitForAssertion(() => Assert.Equal("20", page.Find("[aria-label='Minimum benefit in minutes']").GetAttribute("value")));
        Assert.Equal("1", page.Find("[aria-label='Maximum moves']").GetAttribute("value"));
        Assert.Equal("3 was saved meanwhile", Assert.Single(page.FindAll(".sentence em")).TextContent);

        page.Find("[aria-label='Maximum moves']").Change("12");
        await Settings.SaveAsync(Settings.Values with { Policies = [Settings.Values.Policies[0] with { MaxMoves = 4 }] }, null, "ann", "", default);
        Cluster.RaiseChanged();
        page.WaitForAssertion(() => Assert.Contains("night moves", page.Find("#preview .warn").TextContent, StringComparison.Ordinal));
        Assert.Equal("12", page.Find("[aria-label='Maximum moves']").GetAttribute("value"));
    }

    [Fact]
    public void What_was_changed_and_not_saved_is_there_again_after_the_page_was_loaded_again()
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo("/settings?tab=policies");
        var drafts = JSInterop.SetupModule("./js/drafts.js");
        drafts.Mode = JSRuntimeMode.Loose;
        var page = RenderAs<SettingsPage>("administrator");
        page.Find(".sentence input").Change("8");
        Services.GetRequiredService<NavigationManager>().NavigateTo("/settings");
        page.Find("#set-comfortZone").Change("140");
        var kept = (string)drafts.Invocations["keepForm"][^1].Arguments[1]!;

        drafts.Setup<string?>("keptForm", "settings").SetResult(kept);
        var loaded = RenderAs<SettingsPage>("administrator");

        Assert.Equal("140", loaded.Find("#set-comfortZone").GetAttribute("value"));
        Assert.Contains("Save 2 changes", TextOf(loaded), StringComparison.Ordinal);

        // Somebody saved meanwhile: that person's policies are not taken away.
        var newer = new SettingsForm(Settings.Current() with { Etag = "\"4\"" });
        Assert.False(newer.TakeBack(kept));
        Assert.Equal(1, newer.Changes);
    }

    [Fact]
    public void What_is_out_of_range_is_named_with_the_range_and_cannot_be_saved()
    {
        var page = RenderAs<SettingsPage>("administrator");
        page.Find("#set-comfortZone").Change("140");
        Assert.Contains("5 to 100", page.Find("#wrong-comfortZone").TextContent, StringComparison.Ordinal);
        Assert.Equal("true", page.Find("#set-comfortZone").GetAttribute("aria-invalid"));
        Assert.True(page.Find(".head-actions .btn.filled").HasAttribute("disabled"));
    }

    [Theory]
    [InlineData("thresholdMillicores", "", "1 to 1 000 000 millicores.")]
    [InlineData("planMaxMoves", "many", "whole number from 1 to 1 024 moves.")]
    [InlineData("planMaxBytes", "0", "GB, from 1 B to 1 PB.")]
    public void What_is_no_number_or_out_of_range_is_told_what_is_expected(string field, string typed, string expected)
    {
        var page = RenderAs<SettingsPage>("administrator");
        page.Find($"#set-{field}").Change(typed);
        Assert.EndsWith(expected, page.Find($"#wrong-{field}").TextContent.Replace('\u00A0', ' ').Replace('\u202F', ' '), StringComparison.Ordinal);
    }

    [Fact]
    public void Thousands_may_be_typed_as_they_are_shown()
    {
        var page = RenderAs<SettingsPage>("administrator");
        page.Find("#set-thresholdMillicores").Change("1\u202F200");
        Assert.Empty(page.FindAll("#wrong-thresholdMillicores"));
        Assert.Contains("→ 1 200 millicores", TextOf(page), StringComparison.Ordinal);
    }

    [Fact]
    public void A_policy_is_a_sentence_with_its_dry_run()
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo("/settings?tab=policies");
        var page = RenderAs<SettingsPage>("administrator");
        Assert.Contains("5 would have been approved", TextOf(page), StringComparison.Ordinal);
        page.Find(".sentence input").Change("8");
        Assert.Contains("9 would have been approved", TextOf(page), StringComparison.Ordinal);
        Assert.Contains("Save 1 change", TextOf(page), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_ticks_of_a_policy_are_the_kinds_of_action_that_its_plans_may_be_made_of()
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo("/settings?tab=policies");
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<SettingsPage>("administrator");
        string[] Ticked() => [.. page.FindAll(".checks label").Where(l => l.QuerySelector("input")!.HasAttribute("checked")).Select(l => l.TextContent.Trim())];
        void Tick(string kind, bool on) => page.FindAll(".checks label").Single(l => l.TextContent.Trim() == kind).QuerySelector("input")!.Change(on);
        Assert.Equal(["leader transfers", "moves", "swaps", "co-access groups", "replica changes", "resizes"], Ticked());

        Tick("resizes", false);
        Tick("swaps", false);
        Tick("replica changes", false);
        Assert.Equal(["leader transfers", "moves", "co-access groups"], Ticked());
        Assert.Contains("unsaved changes", TextOf(page), StringComparison.Ordinal);
        var opening = page.Find(".head-actions .btn.filled").ClickAsync(new());
        await dialogs.WaitForElement(".btn.filled").ClickAsync(new());
        await opening;
        Assert.Equal(["transfer", "move", "clump"], Settings.Values.Policies[0].Actions);

        // One stays: a policy for no kind of action would say that it is for all.
        Tick("leader transfers", false);
        Tick("moves", false);
        Tick("co-access groups", false);
        Assert.Equal(["co-access groups"], Ticked());
    }

    [Fact]
    public async Task A_constraint_is_added_in_a_dialog_that_names_what_is_wrong_and_saved_like_any_setting()
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo("/settings?tab=constraints");
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<SettingsPage>("administrator");
        Assert.Contains("No constraint", TextOf(page), StringComparison.Ordinal);
        var adding = page.FindAll("button").Single(b => b.TextContent == "Add constraint").ClickAsync(new());
        dialogs.WaitForElement("input[maxlength='64']").Input("billing");
        dialogs.Find("input[placeholder='{tenant-3}, 414']").Input("414, x");
        Assert.Contains("“x”", TextOf(dialogs), StringComparison.Ordinal);
        Assert.True(dialogs.Find(".btn.filled").HasAttribute("disabled"));
        dialogs.Find("input[placeholder='{tenant-3}, 414']").Input("414, 611");
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await adding;

        Assert.Contains("Never move segments 414, 611", TextOf(page), StringComparison.Ordinal);
        Assert.Contains("constraint \"billing\": added", TextOf(page), StringComparison.Ordinal);
        Assert.Contains("Save 1 change", TextOf(page), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_exclusion_shows_the_current_name_of_its_node_and_marks_a_lost_one()
    {
        var node = Services.GetRequiredService<IClusterQueries>().Nodes()[0];
        var rule = new ConstraintRule("repair", ConstraintKind.Exclude, true, [], ["former", "gone"])
        {
            Bindings = [new("former", node.Id), new("gone", new(0x999))],
        };
        await Settings.SaveAsync(Settings.Values with { Constraints = [rule] }, null, "ann", "", default);
        Services.GetRequiredService<NavigationManager>().NavigateTo("/settings?tab=constraints");
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<SettingsPage>("administrator");
        Assert.Contains($"Move nothing to {node.Name}, gone (not in the cluster)", TextOf(page), StringComparison.Ordinal);

        var editing = page.FindAll("button").Single(b => b.TextContent == "Edit").ClickAsync(new());
        dialogs.WaitForElements("input[type=checkbox]")[^1].Change(false);
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await editing;

        Assert.Contains($"Move nothing to {node.Name}", page.FindAll("td").Select(cell => cell.TextContent));
    }

    [Fact]
    public async Task A_segment_is_pinned_and_unpinned_in_its_drawer()
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo("/heatmap?segment=427");
        var drawer = RenderAs<SegmentDrawer>("operator");
        await drawer.FindAll("button").Single(b => b.TextContent == "Pin").ClickAsync(new());

        var pin = Assert.Single(Settings.Values.Constraints);
        Assert.Equal(("segment 427", 427), (pin.Name, Assert.Single(pin.Segments)));
        Assert.Contains("segment 427", drawer.Find("dl a[href='settings?tab=constraints']").TextContent, StringComparison.Ordinal);
        await drawer.FindAll("button").Single(b => b.TextContent == "Unpin").ClickAsync(new());
        Assert.Empty(Settings.Values.Constraints);
    }

    [Fact]
    public void The_drawer_says_what_a_score_is_made_of_and_what_the_segment_is_asked_with()
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo("/heatmap?segment=4");
        var scored = RenderAs<SegmentDrawer>("viewer");
        Assert.Equal(["Reads", "Writes", "KiB transferred", "Other", "Total"], scored.FindAll("#score-parts tbody tr td:first-child").Select(c => c.TextContent));
        Assert.Contains("the forecast, raised to the shard's current load", TextOf(scored), StringComparison.Ordinal);

        Services.GetRequiredService<NavigationManager>().NavigateTo("/heatmap?segment=2");
        var linked = RenderAs<SegmentDrawer>("viewer");
        Assert.Empty(linked.FindAll("#score-parts"));
        Assert.Equal(["1", "3"], linked.FindAll("#asked-together tbody tr a").Select(c => c.TextContent));
        Assert.All(linked.FindAll("#asked-together tbody tr"), r => Assert.StartsWith("50", r.Children[2].TextContent, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_version_can_be_undone()
    {
        var page = RenderAs<SettingsPage>("administrator");
        await page.Find("button[aria-label='Undo version 3']").ClickAsync(new());
        Assert.Equal(["undo 3 \"3\" by ops-1"], Settings.Asked);
    }
}
