using Bunit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Dashboard.Pages.Patterns;
using ShardConsole.ControlPlane.Load.KeyGroups.Core;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Components;

/// <summary>What is used together, hot keys and seasons; and what is said where nothing was sampled.</summary>
public sealed class PatternsTests : ConsoleContext
{
    [Fact]
    public void It_answers_what_stays_together_and_shows_clumps_chains_keys_and_seasons()
    {
        var page = RenderAs<PatternsPage>("viewer");
        var text = TextOf(page);
        Assert.Contains("of them across shards", text, StringComparison.Ordinal);
        Assert.Contains("cart:{eu-1}", text, StringComparison.Ordinal);
        Assert.Contains("Strong daily cycle", text, StringComparison.Ordinal);
        Assert.Equal((7, 168), (page.FindAll(".season tbody tr").Count, page.FindAll(".season tbody td").Count));
        Assert.Equal((3, 5), (page.FindAll(".pg-edge").Count, page.FindAll(".pg-dot").Count));
        Assert.Contains("patterns?segment=611", page.FindAll("table.grid a").Select(a => a.GetAttribute("href")));
        Assert.Contains("links", page.Find("svg.pattern-graph").GetAttribute("aria-label"), StringComparison.Ordinal);
    }

    [Fact]
    public void The_most_requested_keys_name_their_shard()
    {
        var first = RenderAs<PatternsPage>("viewer").Find("#hot-keys");

        Assert.Equal(["611", Cluster.CurrentMap.Owners[611].ToString()], first.QuerySelectorAll("tbody td").Skip(1).Take(2).Select(c => c.TextContent));
    }

    [Fact]
    public void A_clump_is_kept_together_by_a_constraint_and_released_again()
    {
        var owners = Cluster.CurrentMap.Owners.ToArray();
        owners[401] = owners[400];
        Cluster.CurrentMap = Cluster.CurrentMap with { Owners = [.. owners] };
        Assert.Empty(RenderAs<PatternsPage>("viewer").FindAll("td.acts"));
        var page = RenderAs<PatternsPage>("operator");
        var whole = Patterns.ClumpViews().ToList().FindIndex(c => c.Segments.Select(s => Cluster.CurrentMap.Owners[s.Value]).Distinct().Count() == 1);
        string Press()
        {
            page.FindAll("td.acts button")[whole].Click();
            return page.FindAll("td.acts button")[whole].TextContent;
        }

        Assert.Equal("Remove constraint", Press());
        var rule = Assert.Single(Settings.Values.Constraints);
        Assert.Equal((ConstraintKind.Together, true), (rule.Kind, rule.Enabled));
        Assert.Equal(Patterns.ClumpViews()[whole].Segments.Select(s => (int)s.Value), rule.Segments);
        Assert.Equal("Keep together", Press());
        Assert.Empty(Settings.Values.Constraints);
    }

    [Fact]
    public void A_cut_clump_gets_a_plan_of_its_own()
    {
        var page = RenderAs<PatternsPage>("operator");
        var cut = Patterns.ClumpViews().First(c => c.Segments.Select(s => Cluster.CurrentMap.Owners[s.Value]).Distinct().Count() > 1);
        page.FindAll("td.acts button").First(b => b.TextContent == "Co-locate").Click();
        Assert.Equal([$"gather by ops-1 {string.Join(' ', cut.Segments)}"], Desks.Asked);
    }

    [Fact]
    public void Where_nothing_was_sampled_it_says_how_that_comes()
    {
        Patterns.Empty = true;
        var viewer = RenderAs<PatternsPage>("viewer");
        Assert.Contains("No requests sampled yet", TextOf(viewer), StringComparison.Ordinal);
        Assert.Empty(viewer.FindAll(".face-empty .btn"));
        Assert.Equal(Urls.Import, RenderAs<PatternsPage>("operator").Find(".face-empty .btn").GetAttribute("href"));
    }

    [Theory]
    [InlineData(49, "No key is hot", 0)]
    [InlineData(51, "The hottest is feed:1", 1)]
    public void Only_load_that_matters_to_a_node_is_hot_and_groups_have_their_keys_names(double millicores, string answer, int hot)
    {
        KeyMix[] key = [new(KeyName.Of("feed:1"u8), 1, 1)];
        Cluster.Groups = KeyGroupTable.Of([new KeyCell(null, 400, "n1", 1000, millicores, 1, 100) { Stored = key, Requested = key }]);

        var page = RenderAs<PatternsPage>("viewer");

        Assert.StartsWith(answer, page.Find(".answer").TextContent.Trim(), StringComparison.Ordinal);
        Assert.Equal(hot, page.FindAll(".chip.accent").Count);
        Assert.Contains("feed:1", page.FindAll("#together td a").Select(link => link.TextContent));
    }

    [Fact]
    public void It_is_in_the_menu() => Assert.Contains(SiteMap.Pages, p => p.Url == Urls.Patterns);
}
