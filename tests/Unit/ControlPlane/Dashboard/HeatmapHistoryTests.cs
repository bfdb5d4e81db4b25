using System.Text.Json;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;
using ShardConsole.ControlPlane.Dashboard.Pages.Quality;
using ShardConsole.ControlPlane.Sharding.Queries;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Load.History;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Dashboard;

/// <summary>Four measured columns of ten minutes and one forecast. Segment 0 has a load of 500, and the 63 others of 1.</summary>
public sealed class HeatmapHistoryTests
{
    private static readonly HeatmapView Shards = HeatmapView.Default with { Rows = HeatmapRows.Shards };
    private static readonly HeatmapView Nodes = HeatmapView.Default with { Rows = HeatmapRows.Nodes };
    private static readonly FleetState Before = Reports.State();
    private static readonly FleetState After = Before.Move(0, Reports.S2) with
    {
        Migrations =
            [new MigrationStatus(1, "abcd", 1, default, Reports.S1, Reports.S2, MigrationPhase.Retaining, false, 0, 0, 0, 0, 0, 0, 0, [])],
    };

    [Fact]
    public void A_shard_stays_hot_in_its_past_after_the_load_has_moved()
    {
        var frame = Build(Shards, (0, Before), (22, After));

        Assert.Equal([[531, 531, 131, 31, 31], [32, 32, 432, 532, 532]], Values(frame));
        Assert.Equal([new ColumnRun(0, 1), new ColumnRun(2, 4)], frame.Marks.Limits.Select(limit => Assert.Single(limit.Over)));
        var mark = Assert.Single(frame.Marks.Changes);
        Assert.Equal((2, 1, "abcd", 0, 1), (mark.Column, mark.Segments, mark.Plans.Single(), mark.FromRows.Single(), mark.ToRows.Single()));
    }

    [Fact]
    public void Grouped_or_filtered_by_owner_a_segment_is_under_the_owner_of_each_time()
    {
        var segment = HeatmapView.Default with { LastSegment = 0 };
        float[][] Of(HeatmapView view) => Values(Build(view, (0, Before), (22, After)));

        Assert.Equal([[500, 500, 500, 500, 500]], Of(segment));
        Assert.Equal([[500, 500, 0, 0, 0], [0, 0, 500, 500, 500]], Of(segment with { Order = HeatmapOrder.Shard }));
        Assert.Equal([[500, 500, 0, 0, 0]], Of(segment with { Shard = 1 }));
        Assert.Equal([[0, 0, 500, 500, 500]], Of(segment with { Node = "n2" }));
        Assert.Equal([531, 531, 131, 31, 31], Build(HeatmapView.Default with { Shard = 1 }, (0, Before), (22, After)).ColumnSums);
    }

    [Fact]
    public void A_node_and_a_shard_that_are_gone_keep_their_rows()
    {
        var map = Reports.Map with { Owners = [.. Reports.Map.Owners.Select(_ => Reports.S2)], Shards = [Reports.Map.Shards[1]] };
        var shrunk = Before with { Map = map, Nodes = [Before.Nodes[1]] };

        var frame = Build(Nodes, (0, Before), (10, shrunk));

        Assert.Equal(["n2", "n1"], frame.Rows.Select(row => frame.Marks.Nodes[row.Leader].Name));
        Assert.Equal([[32, 563, 563, 563, 563], [531, 0, 0, 0, 0]], Values(frame));
        Assert.Equal([531, 0, 0, 0, 0], Values(Build(Shards, (0, Before), (10, shrunk)))[0]);
    }

    [Fact]
    public void Load_from_before_the_record_has_the_first_map_and_says_so()
    {
        var frame = Build(Shards, (15, Before), (30, After));

        using var json = JsonDocument.Parse(HeatmapFrameWriter.WriteJson(frame));
        var columns = json.RootElement.GetProperty("columns").EnumerateArray();
        Assert.Equal([true, true, false, false, false], columns.Select(column => column.GetProperty("mapAssumed").GetBoolean()));
        Assert.Equal([531, 531, 531, 31, 31], Values(frame)[0]);
    }

    [Fact]
    public void An_unmeasured_shard_is_a_gap_and_a_move_is_no_forecast_error()
    {
        var input = Input(Shards with { Mode = HeatmapMode.Error }, (0, Before), (22, After));
        float[] oddOnly = [.. Enumerable.Range(0, 64).Select(segment => segment % 2 == 1 ? 1 : float.NaN)];

        var frame = HeatmapBuilder.Build(
            input with { Values = [oddOnly, .. input.Values.Skip(1)], Forecasted = [.. input.Values.Take(4)] });

        Assert.Equal([HeatmapScale.NoData, .. Enumerable.Repeat(HeatmapScale.AsForecast, 7)], frame.Cells[..8]);
    }

    [Fact]
    public void Any_moves_and_elections_give_what_a_count_minute_by_minute_gives()
    {
        for (var seed = 0; seed < 10; seed++)
        {
            var (random, state) = (new Random(seed), Before);
            (double, FleetState State)[] seen = [.. Enumerable.Range(0, 40).Select(m => ((double)m, state = state.Shuffle(random)))];
            var (input, byNode) = (Input(Nodes, seen), Build(HeatmapView.Default with { Order = HeatmapOrder.Node }, seen));
            var (sums, lanes) = (Values(HeatmapBuilder.Build(input))[0], Values(byNode).Where((_, r) => byNode.Rows[r].Leader == 0));
            var load = new HeatmapOwners(input).Measured;
            var quality = PastLoad.Of(load, new SegmentMatrix([], [], []), PastLoad.SegmentsOf("n1", input.Maps!, load));
            double Led(FleetState then) => input.Values[0].Where((_, s) => then.LeaderOf(then.Map.Owners[s]) == Reports.N1).Sum();

            Assert.All(seen.Chunk(10), (minutes, column) =>
            {
                Assert.Equal(minutes.Average(minute => Led(minute.State)), sums[column], 0.01);
                Assert.Equal(Led(minutes[5].State), lanes.Sum(lane => lane[column]));
                Assert.Equal(Led(minutes[5].State), double.MaxNumber(0, quality.Measured[column]));
            });
        }
    }

    [Theory]
    [InlineData(1000, 1000)]
    [InlineData(5000, 3 * 531)]
    public void Rows_below_their_limit_get_neither_the_hottest_colour_nor_the_palest(double limit, double top)
    {
        var input = Input(Shards, (0, Before));

        var frame = HeatmapBuilder.Build(input with { Scale = null, Shards = ShardRows.Of(Before, null, null, limit) });

        Assert.Equal(top, frame.Scale.Top);
    }

    private static HeatmapFrame Build(HeatmapView view, params (double, FleetState)[] seen) => HeatmapBuilder.Build(Input(view, seen));

    // By [row][column]. The scale is so low that every load is a peak, and therefore exact.
    private static float[][] Values(HeatmapFrame frame)
    {
        var exact = frame.Peaks.ToDictionary(peak => peak.Cell, peak => peak.Value);
        float Of(int cell) => frame.Cells[cell] == HeatmapScale.NoData ? float.NaN : exact.GetValueOrDefault(cell);
        return [.. frame.Rows.Select((_, r) => frame.Columns.Select((_, c) => Of((c * frame.Rows.Count) + r)).ToArray())];
    }

    private static HeatmapInput Input(HeatmapView view, params (double, FleetState State)[] seen)
    {
        var (state, step) = (seen[^1].State, TimeSpan.FromMinutes(10));
        float[] load = [500, .. Enumerable.Repeat(1f, 63)];
        HeatmapColumn[] columns =
            [.. Enumerable.Range(0, 5).Select(c => new HeatmapColumn(TestClock.Start + (c * step), step, 0, (byte)(c / 4)))];
        return new HeatmapInput(
            view, 512, columns[4].Start, 1, state.Map, NodeRows.Of(state, null, null, 0.7), ShardRows.Of(state, null, null, 250), columns,
            4, [.. columns.Select(_ => load)], [load], [load], null, null, new HeatmapScale(0.01), null, null)
        {
            Maps = Timelines.Of(seen),
        };
    }
}
