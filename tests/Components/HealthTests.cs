using Bunit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Layout;
using ShardConsole.ControlPlane.Dashboard.Pages.Home;

namespace ShardConsole.Components;

/// <summary>The cluster's status in the top bar, the banner and the first tile.</summary>
public sealed class HealthTests : ConsoleContext
{
    [Fact]
    public void A_healthy_cluster_is_green()
    {
        Assert.Equal("Healthy", RenderAs<GlobalBar>("viewer").Find(".health:has(.dot.ok) b").TextContent);
        Assert.Equal("Healthy", RenderAs<OverviewPage>("viewer").Find(".figure:first-child .value.ok").TextContent);
    }

    [Fact]
    public void An_outage_is_red_everywhere_and_cannot_be_postponed()
    {
        const string Reason = "12 of 12 shards are unavailable. Nodes n1, n2 are down.";
        Cluster.Shape = s => s with { Status = ClusterStatus.Down, StatusReason = Reason, NodesDown = 2, ShardsUnavailable = 12 };
        Cluster.Needs.Add(new NeedsYou("outage", "The cluster is down", Reason, Urls.Fleet, "View nodes", null));

        var (bar, page) = (RenderAs<GlobalBar>("operator"), RenderAs<OverviewPage>("operator"));

        Assert.Equal("Down", bar.Find(".health .err:not(.dot)").TextContent);
        Assert.Empty(bar.FindAll(".dot.ok"));
        Assert.Contains(Reason, RenderAs<BannerLine>("operator").Find(".banner.err").TextContent, StringComparison.Ordinal);
        Assert.Equal("Down", page.Find(".figure:first-child .value.err").TextContent);
        Assert.Contains("2 nodes down, 12 shards unavailable", TextOf(page), StringComparison.Ordinal);
        Assert.Equal("The cluster is down", page.Find(".answer b").TextContent);
        Assert.Null(page.Find(".need").QuerySelector("button"));
    }

    [Fact]
    public void A_new_cluster_that_is_starting_raises_no_alarm()
    {
        Cluster.Shape = s => s with { Status = ClusterStatus.Down, StartingUntil = s.Now.AddMinutes(5) };

        Assert.Equal("Starting", RenderAs<GlobalBar>("viewer").Find(".health:not(:has(.err)) b").TextContent);
        Assert.Empty(RenderAs<BannerLine>("viewer").FindAll(".banner.err, .banner.warn"));
    }

    [Fact]
    public void An_outage_without_an_alert_yet_is_not_called_fine()
    {
        Cluster.Shape = s => s with { Status = ClusterStatus.Down, NodesDown = 1 };
        Cluster.Needs.Clear();

        Assert.DoesNotContain("No action required", TextOf(RenderAs<OverviewPage>("operator")), StringComparison.Ordinal);
    }

    [Fact]
    public void A_degraded_cluster_counts_its_under_replicated_shards()
    {
        Cluster.Shape = s => s with { Status = ClusterStatus.Degraded, StatusReason = "n3", NodesDown = 1, ShardsUnderReplicated = 4 };

        Assert.Equal("Degraded", RenderAs<GlobalBar>("viewer").Find(".health:has(.dot.warn) b").TextContent);
        Assert.Contains("1 node down, 4 shards under-replicated", TextOf(RenderAs<OverviewPage>("viewer")), StringComparison.Ordinal);
        Assert.Equal("The cluster is degraded.", RenderAs<BannerLine>("viewer").Find(".banner.warn b").TextContent);
    }
}
