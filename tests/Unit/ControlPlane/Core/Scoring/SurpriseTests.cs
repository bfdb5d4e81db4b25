using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Unit.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Core.Scoring;

public sealed class SurpriseTests
{
    // Forecast: 42 of 100. Measured: 120.
    private static readonly ClusterCase Case = new ClusterCase { Shape = _ => 0.35 }.With(1, 60, 60).With(2, 5);
    private static readonly ScoringOptions Limits = new() { ThresholdMillicores = 100 };

    [Fact]
    public void A_spike_that_nobody_foresaw_is_named_and_planned_for()
    {
        var board = Case.Board();
        var result = Worded.Run(Case.Plan(), new PlanningOptions());

        Assert.Equal(["s-01"], board.OverNow);
        Assert.Equal(120, board.Shards[0].PerStep[0], 1e-3);
        Assert.Equal(42, board.Shards[0].PerStep[12], 1e-3);
        Assert.StartsWith("s-01 is at 120 millicores (threshold 100).", result.Reason, StringComparison.Ordinal);
        Assert.Equal(ClusterCase.Now, Assert.Single(result.Plan!.Moves).StartAt);
    }

    [Fact]
    public void Who_is_not_over_a_limit_stays_as_forecast()
    {
        // The second shard carries 5 of 100 where 1.75 were forecast.
        Assert.Equal(1.75, Case.Board().Shards[1].PerStep[0], 1e-3);
    }

    [Fact]
    public void What_is_over_a_limit_counts_as_measured_and_not_as_the_larger_of_both_segment_by_segment()
    {
        var board = Scorer.Run(Case.Input() with { Measured = new MeasuredLoad([110, 5, 5], []) }, Limits);

        // 21 were forecast for each of the two.
        Assert.Equal(115, board.Shards[0].PerStep[0], 1e-3);
        Assert.Equal(42, board.Shards[0].PerStep[12], 1e-3);
    }

    [Fact]
    public void Where_more_is_forecast_than_was_measured_the_forecast_holds()
    {
        // 36 of 100 now, 144 from the sixth step on.
        var board = new ClusterCase { Shape = k => k < 5 ? 0.3 : 1.2 }.With(1, 60, 60).With(2, 5).Board();

        Assert.Equal((120.0, 144.0), (Math.Round(board.Shards[0].PerStep[0], 3), Math.Round(board.Shards[0].PerStep[5], 3)));
    }

    [Fact]
    public void What_the_forecast_sees_too_is_no_surprise_and_neither_is_load_inside_the_limits()
    {
        Assert.Empty(new ClusterCase().With(1, 60, 60).With(2, 5).Board().Outlook.Raised);
        Assert.Empty(Scorer.Run(Case.Input(), new ScoringOptions { ThresholdMillicores = 130 }).OverNow);
    }

    [Fact]
    public void A_node_out_of_its_comfort_zone_is_a_surprise_too()
    {
        var board = Scorer.Run(new ClusterCase { Shape = _ => 0.35, CpuMillicores = 150 }.With(1, 60, 60).With(2, 5).Input(), new ScoringOptions { ThresholdMillicores = 1e6 });

        Assert.Equal(["n1"], board.OverNow);
    }

    [Fact]
    public void What_was_not_measured_is_no_surprise()
    {
        var input = Case.Input();

        Assert.Empty(Scorer.Run(input with { Measured = new MeasuredLoad([float.NaN, 60, 5], []) }, Limits).OverNow);
    }
}
