using Bunit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Layout;
using ShardConsole.ControlPlane.Dashboard.Pages.Home;
using ShardConsole.ControlPlane.Dashboard.Pages.Integrity;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Components;

/// <summary>What the first page and the line above all pages claim.</summary>
public sealed class OverviewWordsTests : ConsoleContext
{
    [Fact]
    public void A_node_is_the_hot_spot_with_its_peak_before_and_after_the_plan()
    {
        Cluster.Threshold = 1e6;
        Cluster.ShapeNode = n => n with { CpuPeaksAfterPlan = [.. n.CpuPeaks.Select(p => Math.Min(p, 0.69 * 5600))] };

        var page = RenderAs<OverviewPage>("operator");

        Assert.StartsWith("n3 is predicted to exceed its CPU comfort zone at ", page.Find("[data-tour=hot-spot] b").TextContent, StringComparison.Ordinal);
        Assert.Equal(("105 %", "69 % within limit"), (FigureOf(page, "peak"), FigureOf(page, "after")));
        var chart = page.FindComponents<Chart>()[0].Instance.Model!;
        Assert.Equal([1.05, 0.69], chart.Series.Select(s => Math.Round(s.Values.Max()!.Value, 2)));
        Assert.Equal(0.7, Assert.Single(chart.Limits).Value);
    }

    [Theory]
    [InlineData(2700, "48 % within limit", "A plan is waiting for approval.")]
    [InlineData(2900, "52 % over limit", "does not resolve")]
    public void A_plan_passes_for_the_answer_only_where_it_is_one(double peakAfterPlan, string figure, string answer)
    {
        (Cluster.PeakAfterPlan, Cluster.ShapeNode) = (peakAfterPlan, WithoutLimits);

        var page = RenderAs<OverviewPage>("operator");

        Assert.Equal(figure, FigureOf(page, "after"));
        Assert.Contains(answer, page.Find(".answer").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void The_hottest_shard_comes_first_and_has_one_peak_figure()
    {
        Cluster.ShapeNode = WithoutLimits;

        var page = RenderAs<OverviewPage>("viewer");

        var rows = page.FindComponent<Strips>().Instance.Model!.Rows;
        Assert.Equal((8, "s-07", FigureOf(page, "peak")), (rows.Count, rows[0].Name, rows[0].Peak.Replace('\u00A0', ' ')));
    }

    [Fact]
    public void The_tour_finds_one_link_to_the_waiting_plan_also_when_it_is_snoozed()
    {
        var page = RenderAs<OverviewPage>("operator");
        Assert.Equal("plans/7c1e", Assert.Single(page.FindAll(".answer a")).GetAttribute("href"));

        page.Find(".need .icon-btn").Click();

        Assert.Equal("plans/7c1e", Assert.Single(page.FindAll(".answer a")).GetAttribute("href"));
    }

    [Fact]
    public void A_node_that_is_busy_starting_is_no_hot_spot_while_the_cluster_is_empty()
    {
        Cluster.ShapeNode = n => n with { Dimensions = [new("cpu", 0.9, double.NaN, null, double.NaN, 0.7)] };
        (Cluster.Forecast, Cluster.Threshold) = (null, 1e6);
        Assert.Single(RenderAs<OverviewPage>("viewer").FindAll(".hot-spot.hot"));

        Cluster.CurrentMap = Cluster.CurrentMap with { Shards = [] };

        Assert.Single(RenderAs<OverviewPage>("viewer").FindAll(".hot-spot:not(.hot)"));
    }

    [Fact]
    public void The_tiles_sum_memory_and_keys()
    {
        var tiles = RenderAs<OverviewPage>("viewer").FindAll(".figure .value b").Select(b => b.TextContent.Replace('\u00A0', ' '));

        Assert.Equal(["Healthy", "156 GB", "24.6 M"], tiles.Take(3));
    }

    [Theory]
    [InlineData(false, "accent")]
    [InlineData(true, "warn")]
    public void Planning_without_a_forecast_is_a_warning_only_once_there_has_been_one(bool hadForecast, string tone)
    {
        var summary = Cluster.Summary() with { ForecastAt = hadForecast ? Cluster.Now.AddHours(-1) : null, PlanningReactive = "why" };

        Assert.Equal(tone, Assert.Single(Banners.Of(summary, new DisplayZone(), TimeSpan.Zero, TimeSpan.FromMinutes(5))).Tone);
    }

    [Fact]
    public void All_copies_are_in_sync_only_where_all_were_compared()
    {
        var all = Members.Equal();
        Assert.Equal("In sync", IntegrityWords.Figure(all, Cluster.Now).Value);

        var some = all with { Shards = [.. all.Shards.Select((s, i) => i < 2 ? s : s with { Last = i < 4 ? s.Last! with { Outcome = CheckOutcome.Incomplete } : null })] };
        Assert.Equal(("2 of 12", "", "shards checked so far"), IntegrityWords.Figure(some, Cluster.Now));
    }

    [Theory]
    [InlineData(9, null)]
    [InlineData(231, "The forecast is 3 h 51 min old.")]
    public void A_forecast_older_than_two_intervals_is_told(int minutes, string? expected)
    {
        var summary = Cluster.Summary() with { ForecastAt = Cluster.Now.AddMinutes(-minutes), PlanningReactive = null };

        Assert.Equal(expected, Banners.Of(summary, new DisplayZone(), TimeSpan.Zero, TimeSpan.FromMinutes(5)).FirstOrDefault(b => b.Tone == "warn")?.Title.Replace('\u00A0', ' '));

        // Where a day passes in ten minutes that is no time to make one in.
        Assert.False(Banners.IsStale(summary with { ClockFactor = 144 }, TimeSpan.FromMinutes(5)));
    }

    private static NodeRow WithoutLimits(NodeRow node) => node with { Dimensions = [.. node.Dimensions.Select(d => d with { ComfortZone = 9 })] };

    private static string FigureOf(IRenderedComponent<OverviewPage> page, string name) => page.Find($"[data-figure={name}]").TextContent.Replace('\u00A0', ' ').Trim();
}
