using Bunit;
using Microsoft.Extensions.DependencyInjection;
using MudBlazor;
using ShardConsole.Components.Fakes;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Dashboard.Dialogs;
using ShardConsole.ControlPlane.Dashboard.Layout;
using ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Components;

public sealed class PastOwnersTests : ConsoleContext
{
    [Fact]
    public void The_tooltip_and_the_drawer_name_a_former_owner()
    {
        var page = RenderAs<HeatmapPage>("viewer");
        var (maps, now) = ((FakeMaps)Services.GetRequiredService<IMapHistory>(), Cluster.Summary().Now);
        var map = maps.Timeline.Latest;
        var (from, to) = (map.Shards.First(shard => shard.Id != map.Owners[0]), map.Owners[0]);
        var move = new MapVersion(now.AddHours(-1), [new OwnerDelta(default, from.Id, to)], [])
        {
            Changes = [new MapChange(MapChangeKind.Move, from.Id, to, "", "", [default], SlotSet.Empty, "abcdef")],
        };
        maps.Recorded = new MapTimeline(map, [new MapVersion(now.AddDays(-1), [], []), move], now);

        var drawer = Render<SegmentOwners>(p => p.Add(x => x.Segment, 0).Add(x => x.Now, now));

        Assert.Equal([$"{from.Id} on {from.LeaderName}"], page.Instance.OwnersAt(now.AddHours(-2).ToUnixTimeMilliseconds(), [0], 0));
        Assert.Contains($"{from.Id} → {to}", drawer.Find("table").TextContent, StringComparison.Ordinal);
        Assert.Equal("plans/abcdef", drawer.Find("a").GetAttribute("href"));
    }

    [Theory]
    [InlineData("viewer", 0)]
    [InlineData("operator", 1)]
    public async Task Only_an_operator_can_move_the_selected_segments(string role, int expected)
    {
        var page = RenderAs<HeatmapPage>(role);
        var dialogs = Render<MudDialogProvider>();

        await page.InvokeAsync(() => page.Instance.MoveTo([427, 428]));

        Assert.Equal(expected, dialogs.FindComponents<MoveDialog>().Count);
    }
}
