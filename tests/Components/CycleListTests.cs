using Bunit;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Dashboard.Controls;

namespace ShardConsole.Components;

public sealed class CycleListTests : ConsoleContext
{
    [Theory]
    [InlineData(1, "every 5 h (explains 90 % of the variance)")]
    [InlineData(64, "every 5 h (3 segments)")]
    public void A_cycle_shows_its_strength_for_one_segment_and_its_spread_for_many(int segments, string text) =>
        Assert.Equal(text, Text([new DetectedCycle(300, 0.9, 3)], segments));

    [Fact]
    public void An_empty_list_says_so() => Assert.Equal("none detected", Text([], 1));

    private string Text(DetectedCycle[] cycles, int segments) =>
        RenderAs<CycleList>("viewer", p => p.Add(x => x.Cycles, cycles).Add(x => x.Segments, segments))
            .Find("[data-cycles]").TextContent.Replace('\u00A0', ' ').Replace('\u202F', ' ');
}
