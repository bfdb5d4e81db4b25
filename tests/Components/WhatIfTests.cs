using System.Globalization;
using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Pages.WhatIf;

namespace ShardConsole.Components;

/// <summary>Replaying history under a change: the form becomes the request, and the page follows the operation.</summary>
public sealed class WhatIfTests : ConsoleContext
{
    [Fact]
    public void Before_the_first_replay_the_page_says_what_it_is_for()
    {
        var page = RenderAs<WhatIfPage>("operator");
        Assert.Contains("No replays yet", TextOf(page), StringComparison.Ordinal);
        Assert.Empty(page.FindAll(".outcomes"));
        Assert.Equal(["All nodes", "Without n1", "Without n2", "Without n3", "Without n4", "Without n5", "Without n6"], page.FindAll("#wi-nodes option").Take(7).Select(o => o.TextContent));
    }

    [Fact]
    public void What_was_set_is_asked_for_and_what_was_not_stays_out()
    {
        var page = RenderAs<WhatIfPage>("operator");
        page.Find("#wi-nodes").Change("-n6");
        page.Find("#wi-comfort").Input("75");
        page.Find("#wi-traffic").Input("1.5");
        page.Find("input[type=text]").Change("414, 611");
        page.Find("input[type=checkbox]").Change(true);
        Assert.Contains("75 % was 70 %", TextOf(page), StringComparison.Ordinal);

        page.Find("form").Submit();

        Assert.Equal(["start by ops-1"], WhatIf.Asked);
        var change = WhatIf.Last!;
        Assert.Equal((7, 0.75, 1.5, true), (change.Days, change.ComfortZone, change.Traffic, change.Foresight));
        Assert.Equal(["n6"], change.Without);
        Assert.Equal([414, 611], change.Pinned);
        Assert.Null(change.ThresholdMillicores);
        Assert.Null(change.MovesAtOnce);
        Assert.Null(change.ClusterBytesPerSecond);
        Assert.EndsWith("?run=r1", Services.GetRequiredService<NavigationManager>().Uri, StringComparison.Ordinal);
    }

    [Fact]
    public void The_threshold_slider_moves_by_single_steps_and_its_ends_are_places_of_their_own()
    {
        var page = RenderAs<WhatIfPage>("operator");
        var was = double.Parse(page.Find("#wi-threshold").GetAttribute("value")!, CultureInfo.InvariantCulture);
        string Slide(string place)
        {
            page.Find("#wi-threshold").Input(place);
            return page.Find("#wi-threshold").GetAttribute("value")!;
        }

        // An arrow key is one step: the slider stays where it was put, and does not go back to the threshold in force.
        Assert.Equal(0, was);
        Assert.Equal("1", Slide("1"));
        Assert.Contains("was 50 %", TextOf(page), StringComparison.Ordinal);
        foreach (var end in (string[])["min", "max"])
        {
            var place = page.Find("#wi-threshold").GetAttribute(end)!;
            Assert.Equal(place, Slide(place));
        }

        page.Find("form").Submit();
        Assert.Equal(22_000, WhatIf.Last!.ThresholdMillicores);
    }

    [Fact]
    public void A_pin_that_is_no_segment_is_named_and_nothing_is_asked()
    {
        var page = RenderAs<WhatIfPage>("operator");
        page.Find("input[type=text]").Change("414, x");
        page.Find("form").Submit();
        Assert.Contains("\"x\" is not a segment", page.Find("[role=alert]").TextContent, StringComparison.Ordinal);
        Assert.Empty(WhatIf.Asked);
    }

    [Fact]
    public void A_number_out_of_range_is_named_on_the_page_and_not_by_the_browser()
    {
        var page = RenderAs<WhatIfPage>("operator");
        Assert.True(page.Find("form").HasAttribute("novalidate"));
        page.Find("input[type=number][max='99']").Change("120");
        page.Find("form").Submit();
        Assert.Equal("Forecast percentile: 120 is outside 50 to 99 %.", page.Find("[role=alert]").TextContent);
        Assert.Empty(WhatIf.Asked);
    }

    [Fact]
    public void A_refusal_is_shown()
    {
        WhatIf.Answer = new Outcome("conflict", "8 replays wait already.");
        var page = RenderAs<WhatIfPage>("operator");
        page.Find("form").Submit();
        Assert.Equal("8 replays wait already.", page.Find("[role=alert]").TextContent);
    }

    [Fact]
    public void A_run_shows_its_progress_and_can_be_cancelled_then_its_columns_come_by_themselves()
    {
        WhatIf.Runs.Add(WhatIf.Of(WhatIfState.Running, 0.4));
        var page = RenderAt("r1", "operator");
        Assert.Contains("40 % done, about 12 s left", TextOf(page), StringComparison.Ordinal);
        Assert.True(page.Find("button[type=submit]").HasAttribute("disabled"));
        page.FindAll("button").Single(b => b.TextContent == "Cancel").Click();
        Assert.Equal(["cancel r1"], WhatIf.Asked);
        Assert.True(page.FindAll("button").Single(b => b.TextContent == "Cancelling…").HasAttribute("disabled"));

        WhatIf.Put(WhatIf.Of(WhatIfState.Done, 1, WhatIf.Column("noMove", 4905, 0), WhatIf.Column("reactive", 675, 75), WhatIf.Column("plan", 225, 66)));

        page.WaitForAssertion(() => Assert.Equal(["No moves", "Reactive", "Predictive"], page.FindAll(".outcomes h2").Select(h => h.TextContent)));
        Assert.Equal(["3 h 45 min", "11 h 15 min", "3 d 09 h"], page.FindAll(".answer b").Select(b => b.TextContent.Replace('\u00a0', ' ')));
        Assert.Contains("75 (7)", TextOf(page), StringComparison.Ordinal);
        Assert.Equal(["saturated", "9.2 ms", "9.2 ms"], Figures("Peak p99"));
        Assert.Equal(["–", "2 h 30 min (02:10)", "2 h 12 min (02:10)"], Figures("Copy time (ended)"));

        string[] Figures(string of) => [.. page.FindAll(".outcomes dt").Where(d => d.TextContent == of).Select(d => d.NextElementSibling!.TextContent.Replace('\u00a0', ' '))];
    }

    [Fact]
    public void Of_a_large_fleet_the_busiest_nodes_are_drawn_the_same_in_every_column()
    {
        WhatIfColumn Column(string policy, int busy) => WhatIf.Column(policy, 10, 0) with
        {
            Nodes = [.. Enumerable.Range(0, 100).Select(n => $"n{n:000}")],
            Utilisation = [.. Enumerable.Range(0, 100).Select(n => (float[])[0.1f, n == busy ? 1.5f : n / 200f])],
        };
        WhatIf.Runs.Add(WhatIf.Of(WhatIfState.Done, 1, Column("noMove", 3), Column("reactive", 5), Column("plan", 99)));
        var page = RenderAt("r1", "viewer");

        string[] busiest = ["n003", "n005", .. Enumerable.Range(90, 10).Select(n => $"n{n:000}")];
        Assert.All(page.FindComponents<Strips>(), s => Assert.Equal(busiest, s.Instance.Model!.Rows.Select(r => r.Name)));
        Assert.Equal(3, page.FindAll(".outcomes .card-head span").Count(s => s.TextContent.Contains("the 12 busiest of 100", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(WhatIfState.Failed, "There is less than an hour of history yet.")]
    [InlineData(WhatIfState.Cancelled, "The replay has no results.")]
    internal void A_run_that_ended_without_a_result_says_why(WhatIfState state, string words)
    {
        WhatIf.Runs.Add(WhatIf.Of(state));
        Assert.Contains(words, TextOf(RenderAt("r1", "viewer")), StringComparison.Ordinal);
    }

    [Fact]
    public void A_run_that_is_not_kept_any_more_is_named() => Assert.Contains("Run r9 is no longer available", TextOf(RenderAt("r9", "viewer")), StringComparison.Ordinal);

    [Fact]
    public void A_viewer_looks_and_cannot_start()
    {
        WhatIf.Runs.Add(WhatIf.Of(WhatIfState.Running, 0.4));
        var page = RenderAt("r1", "viewer");
        Assert.True(page.Find("button[type=submit]").HasAttribute("disabled"));
        Assert.DoesNotContain(page.FindAll("button"), b => b.TextContent == "Cancel");
        page.FindAll("button").Single(b => b.TextContent == "Compare runs (1)").Click();
        Assert.Equal("Without n6", page.Find(".kept a").TextContent);
    }

    private IRenderedComponent<WhatIfPage> RenderAt(string run, string role)
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo($"/what-if?run={run}");
        return RenderAs<WhatIfPage>(role);
    }
}
