using System.Globalization;
using Bunit;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Pages.Plans;

namespace ShardConsole.Components;

/// <summary>When a plan starts: chosen on the fleet's curve.</summary>
public sealed class PlanStartTests : ConsoleContext
{
    private string PlanId => Desks.Detail.Summary.Id;

    [Fact]
    public async Task The_start_that_is_dragged_on_the_curve_is_the_one_that_is_scheduled()
    {
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId[..4]));
        var start = Cluster.Now.AddHours(2);
        page.Find("input[data-along]").Change((start.ToUnixTimeSeconds() / 60).ToString(CultureInfo.InvariantCulture));
        Assert.Equal(Zone.Clock(start), page.Find(".start-at b").TextContent);

        var opening = page.Find(".start-at .btn").ClickAsync(new());
        dialogs.WaitForElement(".btn.filled");
        await dialogs.Find(".btn.filled").ClickAsync(new());
        await opening;
        Assert.StartsWith($"approve {PlanId[..4]} ", Assert.Single(Desks.Asked), StringComparison.Ordinal);
        Assert.Contains($" {start:HH:mm} by ops-1", Desks.Asked[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_dialog_for_the_next_window_shows_its_time_and_warns_if_that_is_after_the_overload()
    {
        var (overload, window) = (Cluster.Now.AddHours(1), Cluster.Now.AddHours(3));
        Desks.Preview = new(new PlanEta(window, [], window.AddMinutes(5)) { LateFor = overload });
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId[..4]));
        await page.FindAll(".head-actions button").Single(b => b.TextContent == "Schedule").ClickAsync(new());

        var opening = page.FindAll(".schedule button").Single(b => b.TextContent == "In the next maintenance window").ClickAsync(new());

        string When(DateTimeOffset at) => Zone.When(at, Cluster.Now);
        Assert.Equal(
            $"The overload is predicted for {When(overload)}, but the plan will not have run until {When(window.AddMinutes(5))}.",
            dialogs.WaitForElement(".mud-alert").TextContent.Trim());
        Assert.StartsWith($"The plan starts at {When(window)},", dialogs.Find("ol li").TextContent, StringComparison.Ordinal);
        await dialogs.FindAll("button").Single(b => b.TextContent == "Back").ClickAsync(new());
        await opening;
    }

    [Fact]
    public void Each_press_of_an_arrow_moves_the_start_by_a_step_and_it_stays_there()
    {
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId[..4]));
        long Of(string name) => long.Parse(page.Find("input[data-along]").GetAttribute(name)!, CultureInfo.InvariantCulture);
        var (offered, step) = (Of("value"), Of("step"));
        for (var i = 0; i < 20; i++)
        {
            page.Find("input[data-along]").Change((Of("value") + step).ToString(CultureInfo.InvariantCulture));
        }

        var start = DateTimeOffset.FromUnixTimeSeconds(60 * (offered + (20 * step)));
        Assert.Equal(Zone.Clock(start), page.Find(".start-at b").TextContent);
        Assert.Equal(Zone.Full(start), page.Find("input[data-along]").GetAttribute("aria-valuetext"));

        // The plan is read again, with another start that the planner would take.
        Desks.Detail = Desks.Detail with { Summary = Desks.Detail.Summary with { StartAt = start.AddHours(1), Bytes = 5_000_000_000 } };
        Cluster.RaiseChanged();
        page.WaitForAssertion(() => Assert.Contains("5 GB", TextOf(page), StringComparison.Ordinal));
        Assert.Equal(offered + (20 * step), Of("value"));
    }

    [Fact]
    public void A_start_that_nobody_chose_does_not_pass_while_the_plan_is_read()
    {
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId[..4]));
        var offered = page.Find(".start-at b").TextContent;
        Cluster.Now = Cluster.Now.AddHours(20);
        Cluster.RaiseChanged();
        page.WaitForAssertion(() => Assert.NotEqual(offered, page.Find(".start-at b").TextContent));
        Assert.DoesNotContain("passed", page.Find(".start-at").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void Where_the_plan_s_own_start_has_passed_one_is_offered_with_which_it_is_still_done_in_time()
    {
        // It takes four minutes.
        Desks.Detail = Desks.Detail with { Summary = Desks.Detail.Summary with { StartAt = Cluster.Now.AddMinutes(-1), UsefulUntil = Cluster.Now.AddMinutes(9) } };
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId[..4]));
        Assert.Equal(Zone.Clock(Cluster.Now.AddMinutes(5)), page.Find(".start-at b").TextContent);
        Assert.Empty(page.FindAll(".start-at .warn"));

        page.Find("input[data-along]").Change((Cluster.Now.AddMinutes(7).ToUnixTimeSeconds() / 60).ToString(CultureInfo.InvariantCulture));
        Assert.Contains(Zone.Clock(Cluster.Now.AddMinutes(9)), page.Find(".start-at .warn").TextContent);
    }

    [Fact]
    public void A_start_far_ahead_is_refused_with_the_limit()
    {
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId[..4]));
        page.Find("input[data-along]").Change((Cluster.Now.AddDays(31).ToUnixTimeSeconds() / 60).ToString(CultureInfo.InvariantCulture));
        Assert.Contains("30 days", page.Find(".start-at").TextContent, StringComparison.Ordinal);
        Assert.True(page.Find(".start-at .btn").HasAttribute("disabled"));
    }

    [Fact]
    public async Task A_start_inside_a_freeze_is_refused_with_the_freeze_s_name()
    {
        var values = Settings.Values with { Windows = [new WindowRule("sale", WindowKind.Freeze, true, [], new TimeOnly(0, 0), new TimeOnly(0, 0), "UTC")] };
        await Settings.SaveAsync(values, null, "ops-1", "", default);
        var page = RenderAs<PlanPage>("operator", p => p.Add(x => x.Id, PlanId[..4]));
        Assert.Contains("window sale", page.Find(".start-at").TextContent, StringComparison.Ordinal);
        Assert.True(page.Find(".start-at .btn").HasAttribute("disabled"));
    }
}
