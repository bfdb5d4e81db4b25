using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Core.Scoring;

/// <summary>Nodes of 1 GiB. The first has 110 MB free.</summary>
public sealed class MemoryGrowthTests
{
    private const long Used = (1L << 30) - 110_000_000;

    [Fact]
    public void Steady_growth_gives_the_time_at_which_the_node_is_full()
    {
        var board = Score(minute => Used + (5e6 * Math.Max(-4, minute)));

        Assert.InRange((board.Resources[0].FullAt!.Value - ClusterCase.Now).TotalMinutes, 21, 22);
        Assert.Null(board.Resources[1].FullAt);
    }

    [Fact]
    public void A_bulk_load_is_no_trend() => Assert.Null(Score(minute => minute < -1.5 ? Used / 2 : Used).Resources[0].FullAt);

    [Fact]
    public void A_daily_cycle_is_no_trend() =>
        Assert.Null(Score(minute => Used + (4e8 * Math.Sin(2 * Math.PI * minute / 1440))).Resources[0].FullAt);

    [Fact]
    public void A_cache_that_evicts_is_not_overloaded_for_being_full()
    {
        var board = Score(minute => Used + (5e6 * Math.Max(-4, minute)), evicts: true);

        Assert.Empty(board.Resources);
        Assert.Empty(board.Field.Beside);
    }

    private static ScoreBoard Score(Func<double, double> bytesAt, bool evicts = false)
    {
        SizeSample At(TimeSpan ago) => new(ClusterCase.Now - ago, [(float)bytesAt(-ago.TotalMinutes), 1e6f]);

        var input = new ClusterCase { Use = n => new NodeUse(0, n == 1 ? Used : 1_000_000, 0, 0) }.Loaded(10, 10).Input();
        SizeSample[][] sizes = [.. MemoryGrowth.Intervals.Select(interval => new[] { At(3 * interval), At(2 * interval), At(interval) })];
        return Scorer.Run(
            input with
            {
                Members = [.. input.Members.Select(member => member with { Evicts = evicts })],
                Bytes = new MeasuredBytes([0, 0], [0, 0], At(TimeSpan.Zero).Bytes, sizes),
                Prices = new ResourcePrices(1, 0, 1, 1),
            },
            new ScoringOptions());
    }
}
