using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Core.Scoring;

public sealed class OutlookTests
{
    private static readonly ScoreInput Flat = new ClusterCase().With(1, 30, 20).With(2, 10).Input();

    [Fact]
    public void A_forecast_that_is_no_better_than_the_previous_day_is_still_used()
    {
        var input = new ClusterCase { Shape = k => k < 6 ? 1 : 5 }.With(1, 30, 20).Input();
        var weak = input.Cpu! with { Skill = new(-0.2, -0.2), Frame = input.Cpu.Frame with { Errors = [1.5f, 1] } };

        var board = Score(input with { Cpu = weak });

        Assert.Null(board.Reactive);
        Assert.Equal(250, board.Shards[0].Peak, 1e-3);
    }

    [Fact]
    public void A_peak_keeps_its_height_while_the_last_minute_is_still_quiet()
    {
        var board = new ClusterCase { Shape = _ => 5, Spread = 0.01 }.With(1, 30, 20).Board();

        Assert.All(board.Shards[0].PerStep, score => Assert.InRange(score, 250, 255));
    }

    [Fact]
    public void A_higher_measurement_raises_the_next_hour_at_once()
    {
        var board = Score(Flat with { Measured = new MeasuredLoad([60, 40, 10], []) });

        Assert.Equal([new ShardId(1)], board.Outlook.Raised);
        Assert.Equal([100, 100, 50], new[] { 0, 11, 12 }.Select(step => Math.Round(board.Shards[0].PerStep[step], 3)));
    }

    [Fact]
    public void A_saturated_node_is_assumed_to_be_asked_for_more_than_it_serves()
    {
        var board = Score(Flat with { Measured = new MeasuredLoad([60, 40, 10], []) { Saturated = [true, true, false] } });

        Assert.Equal([150, 10], board.Shards.Select(shard => Math.Round(shard.Peak, 3)));
    }

    [Fact]
    public void An_hour_carries_its_shards_busiest_five_minutes()
    {
        // Both segments peak within the hour that starts five hours ahead, but not together.
        float[] At(int bucket) => [bucket == 63 ? 200 : 30, bucket == 67 ? 150 : 20, 10];
        var path = Enumerable.Range(0, ForecastSteps.BucketsPerDay).Select(At).ToArray();

        var shard = Score(Flat with { Cpu = Flat.Cpu! with { Path = path } }).Shards[0];

        Assert.Equal((220, ClusterCase.Now.AddHours(5)), (Math.Round(shard.Peak, 3), shard.PeakAt));
    }

    [Fact]
    public void The_margin_for_a_vague_forecast_is_capped_and_its_mean_is_kept()
    {
        var board = new ClusterCase { Spread = 0.9, Shape = k => k < 20 ? 1 : 2 }.Loaded(50, 20).Board();

        Assert.Null(board.Reactive);
        Assert.Equal(100 * (1 + (LoadSum.Quantile90 * 0.25)), board.Shards[0].Peak, 1e-3);
    }

    [Fact]
    public void Measured_load_is_used_only_if_no_forecast_reaches_beyond_now()
    {
        Assert.Null(Score(Flat with { Now = Flat.Now.AddHours(5) }).Reactive);
        Assert.Equal(ForecastGap.Expired, Score(Flat with { Now = Flat.Now.AddHours(24) }).Reactive);
        Assert.Equal(ForecastGap.OtherSegments, Score(new ClusterCase().With(1, 1).Input() with { Cpu = Flat.Cpu }).Reactive);

        var board = Score(Flat with { Cpu = null });
        Assert.Equal((ForecastGap.NotYetMade, 50), (board.Reactive, board.Shards[0].Peak));
        Assert.Equal([TimeSpan.FromHours(1)], board.Field.Spans);
    }

    private static ScoreBoard Score(ScoreInput input) => Scorer.Run(input, new ScoringOptions());
}
