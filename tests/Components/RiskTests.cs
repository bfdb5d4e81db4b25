using Bunit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Pages.Home;
using ShardConsole.ControlPlane.Dashboard.Pages.Quality;

namespace ShardConsole.Components;

public sealed class RiskTests : ConsoleContext
{
    [Fact]
    public void A_risk_is_no_hot_spot_and_shows_its_range()
    {
        var cpu = new DimensionUse("cpu", 0.3, 0.74, Cluster.Now.AddHours(2), double.NaN, 0.7)
        {
            Range = new(0.55, 0.93),
            RiskAt = Cluster.Now.AddHours(2),
        };
        (Cluster.ShapeNode, Cluster.Threshold) = (node => node with { Dimensions = [cpu] }, 1e6);

        var page = RenderAs<OverviewPage>("viewer");

        Assert.Empty(page.FindAll(".hot-spot.hot"));
        Assert.Matches("may exceed its comfort zone at .*, and reach up to 93.%", page.Find("#risk").TextContent);
        Assert.Matches("^range 55.% to 93.%$", page.Find("[data-figure=range]").TextContent);
    }

    [Fact]
    public void Forecast_quality_opens_with_the_clusters_own_record()
    {
        Desks.Tally = new(Cluster.Now.AddDays(-3), 8, 7, 2, 10, 6);

        var record = RenderAs<QualityPage>("viewer").Find("#record").TextContent.Replace('\u00A0', ' ');

        Assert.Contains("7 of 8 predicted overloads came, and 6 of 10 real overloads were foreseen an hour ahead.", record);
        Assert.EndsWith("That includes 2 overloads that moves prevented.", record);
    }
}
