using ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

namespace ShardConsole.Unit.ControlPlane.Dashboard;

public sealed class HeatmapLoopsTests
{
    [Theory]
    [InlineData(1, 9)]
    [InlineData(5000, 3)]
    [InlineData(5000, 100_000)]
    public void The_percentile_is_that_of_the_sorted_magnitudes(int count, int distinct)
    {
        var random = new Random(1);
        float[] values = [.. Enumerable.Range(0, count).Select(_ => (float)random.Next(-distinct, distinct))];

        var found = HeatmapLoops.Percentile([[float.NaN], .. values.Chunk(100), [float.PositiveInfinity]], 0.999);

        Assert.Equal(values.Select(Math.Abs).Order().ElementAt((int)(0.999 * (count - 1))), found);
    }

    [Fact]
    public void Gaps_count_for_nothing()
    {
        float[] column = [float.NaN, 3, 5, .. Enumerable.Repeat(float.NaN, 16), 7];
        var peaks = Enumerable.Repeat(4f, column.Length).ToArray();

        HeatmapLoops.Raise(peaks, column);

        Assert.Equal([4, 4, 5, .. Enumerable.Repeat(4f, 16), 7], peaks);
        Assert.Equal((8, 5), (HeatmapLoops.Sum(column, [0, 1, 2]), HeatmapLoops.Max(column, [0, 1, 2])));
        Assert.Equal((float.NaN, float.NaN), (HeatmapLoops.Sum(column, [0, 3]), HeatmapLoops.Max(column, [0, 3])));
        Assert.Equal(0, HeatmapLoops.Percentile([[float.NaN]], 0.999));
    }
}
