using Bunit;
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
    public void Where_a_node_is_the_reason_the_answer_names_it()
    {
        Cluster.Threshold = 1e6;
        Cluster.Needs.RemoveAt(1);

        Assert.Equal(
            "One thing needs you: n3 leaves its comfort zone in CPU with a peak of 105 % at 09:10. A plan is ready. Review plan",
            Answer());
    }

    [Theory]
    [InlineData(2700, "A plan is ready. Review plan")]
    [InlineData(2900, "A plan is ready, but does not end that. Review plan")]
    public void A_plan_passes_for_the_answer_only_where_it_is_one(double peakAfterPlan, string expected)
    {
        Cluster.PeakAfterPlan = peakAfterPlan;

        Assert.EndsWith(expected, Answer(), StringComparison.Ordinal);
    }

    [Fact]
    public void Where_nothing_is_over_a_limit_the_answer_says_what_the_plan_does()
    {
        (Cluster.Threshold, Cluster.Forecast) = (1e6, null);
        Cluster.Needs.RemoveAt(1);

        Assert.Equal("One thing needs you: Approve plan 7c1e. 12 moves, 2.1 GB, 4 min at 04:05. n3 peaks at 70 % instead of 91 %. Review plan", Answer());
    }

    [Fact]
    public void All_copies_are_in_sync_only_where_all_were_compared()
    {
        var all = Members.Equal();
        Assert.Equal("In sync", IntegrityWords.Figure(all, Cluster.Now).Value);

        var some = all with { Shards = [.. all.Shards.Select((s, i) => i < 2 ? s : s with { Last = i < 4 ? s.Last! with { Outcome = CheckOutcome.Incomplete } : null })] };
        Assert.Equal(("2 of 12", "", "shards compared so far"), IntegrityWords.Figure(some, Cluster.Now));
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

    private string Answer() => RenderAs<OverviewPage>("operator").Find(".answer").TextContent.Replace('\u00A0', ' ').Trim();
}
