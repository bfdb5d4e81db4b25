using ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

namespace ShardConsole.Unit.ControlPlane.Dashboard;

public sealed class RowFoldTests
{
    private static readonly HashSet<int> None = [];

    [Fact]
    public void Few_segments_stay_as_they_are() =>
        Assert.Equal([[2], [0], [1]], RowFold.Fold([2, 0, 1], [1, 1, 1], [1, 2, 3], None, 3));

    [Fact]
    public void The_coldest_neighbours_merge_first_and_shards_stay_apart()
    {
        // Shard 1: 0, 1, 2; shard 2: 3, 4, 5. The pair 2, 3 would be the cheapest, but crosses the edge.
        var rows = RowFold.Fold([0, 1, 2, 3, 4, 5], [1, 1, 1, 2, 2, 2], [9, 3, 1, 1, 4, 8], None, 4);
        Assert.Equal([[0], [1, 2], [3, 4], [5]], rows);
    }

    [Fact]
    public void What_must_stay_alone_does_and_the_height_wins_in_the_end()
    {
        int[] order = [0, 1, 2, 3, 4];
        Assert.Equal([[0, 1], [2], [3], [4]], RowFold.Fold(order, [1, 1, 1, 1, 1], [1, 1, 3, 2, 2], None, 4));
        Assert.Equal([[0], [1], [2], [3, 4]], RowFold.Fold(order, [1, 1, 1, 1, 1], [1, 1, 3, 2, 2], new HashSet<int> { 0 }, 4));
        Assert.Equal([[0, 1, 2, 3]], RowFold.Fold([0, 1, 2, 3], [1, 2, 3, 4], [1, 9, 5, 5], new HashSet<int> { 0 }, 1));
    }

    [Theory]
    [InlineData(0, 0, 0.11)]
    [InlineData(3, 5, 0.11)]
    [InlineData(512, 5, 0.05)]
    public void Idle_segments_keep_their_share_of_the_height(int loaded, double load, double leastShare)
    {
        double[] peak = [.. Enumerable.Range(0, 1024).Select(s => s >= 1024 - loaded ? load : 0)];
        foreach (var height in (int[])[200, 540, 768])
        {
            var rows = RowFold.Fold([.. Enumerable.Range(0, 1024)], [.. Enumerable.Range(0, 1024).Select(s => s / 86)], peak, None, height);

            var eighths = Enumerable.Range(0, 8).Select(eighth => rows.Count(r => r[0] / 128 == eighth) / (double)height);
            Assert.All(eighths, share => Assert.InRange(share, leastShare, 0.25 - leastShare));
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    public void Many_segments_fill_the_height_evenly_and_keep_shards_and_marked_ones_apart(double load)
    {
        var random = new Random(7);
        int[] order = [.. Enumerable.Range(0, 16384)];
        var (peak, shards) = (Array.ConvertAll(order, _ => load * random.NextDouble()), Array.ConvertAll(order, s => s / 701));

        var rows = RowFold.Fold(order, shards, peak, new HashSet<int> { 5003 }, 700);

        Assert.Equal(700, rows.Count);
        Assert.Equal(order, rows.SelectMany(row => row));
        Assert.All(rows, row => Assert.Equal(shards[row[0]], shards[row[^1]]));
        Assert.All(rows, row => Assert.InRange(row.Length, 1, 64));
        Assert.Contains(rows, row => row is [5003]);
    }

    [Fact]
    public void Every_segment_is_in_one_row_in_its_order_and_hot_ones_are_alone()
    {
        var random = new Random(4711);
        var peak = Enumerable.Range(0, 1024).Select(_ => random.NextDouble() * random.NextDouble() * 100).ToArray();
        peak[500] = double.NaN;
        var shards = Enumerable.Range(0, 1024).Select(s => s / 90).ToArray();
        var rows = RowFold.Fold([.. Enumerable.Range(0, 1024)], shards, peak, None, 300);

        Assert.Equal(300, rows.Count);
        Assert.Equal(Enumerable.Range(0, 1024), rows.SelectMany(r => r));
        Assert.All(rows, r => Assert.Single(r.Select(s => shards[s]).Distinct()));
        Assert.All(Enumerable.Range(0, 1024).OrderByDescending(s => double.IsNaN(peak[s]) ? 0 : peak[s]).Take(10), s => Assert.Contains(rows, r => r is [var only] && only == s));
    }
}
