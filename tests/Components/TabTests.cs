using Bunit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Layout;
using ShardConsole.ControlPlane.Dashboard.Live;
using ShardConsole.ControlPlane.Dashboard.Pages.Plans;

namespace ShardConsole.Components;

/// <summary>What the browser's tab says, and what a page does while another tab is shown.</summary>
public sealed class TabTests : ConsoleContext
{
    private readonly FakeTimeProvider time;

    public TabTests()
        : this(new FakeTimeProvider())
    {
    }

    private TabTests(FakeTimeProvider time)
        : base(time) => this.time = time;

    private LiveState Live => Services.GetRequiredService<LiveState>();

    [Fact]
    public void A_hidden_tab_reads_nothing_and_catches_up_when_it_is_seen_again()
    {
        RenderAs<PlansPage>("viewer");
        var before = Desks.Reads;
        Live.Hide(true);
        Cluster.RaiseChanged();
        time.Advance(TimeSpan.FromMinutes(5));
        Assert.Equal(before, Desks.Reads);

        Live.Hide(false);
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(before + 1, Desks.Reads);
    }

    [Fact]
    public void The_tab_counts_what_cannot_wait_also_while_it_is_hidden()
    {
        var (plan, attention) = (Cluster.Needs[0], Services.GetRequiredService<Attention>());
        RenderAs<PageHead>("operator", p => p.Add(x => x.Title, "Plans"));
        RenderAs<TabSign>("operator");
        Assert.Equal((1, true), (attention.Count, (bool)JSInterop.Invocations["shardConsole.sign"][^1].Arguments[0]!));

        Live.Hide(true);
        Cluster.Needs.Remove(plan);
        Cluster.RaiseChanged();
        time.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal((0, false), (attention.Count, (bool)JSInterop.Invocations["shardConsole.sign"][^1].Arguments[0]!));
    }

    [Fact]
    public void An_election_alarms_nobody_until_it_takes_too_long()
    {
        Cluster.MetaLeader = "";
        var line = RenderAs<BannerLine>("viewer");
        Assert.Empty(line.FindAll(".banner.err"));

        time.Advance(TimeSpan.FromSeconds(6));
        Cluster.RaiseChanged();
        time.Advance(TimeSpan.FromSeconds(1));
        line.WaitForAssertion(() => Assert.Contains("The meta group has no leader", line.Find(".banner.err").TextContent, StringComparison.Ordinal));
    }
}
