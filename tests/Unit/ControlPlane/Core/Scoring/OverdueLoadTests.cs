using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Unit.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Core.Scoring;

/// <summary>Each shard usually carries 50 millicores. Unless a test says otherwise, 500 are predicted for the next half hour.</summary>
public sealed class OverdueLoadTests
{
    private static readonly float[] Usual = [30, 20, 50];

    [Fact]
    public void A_peak_that_is_far_too_high_hides_no_gradual_one_after_it() =>
        Assert.Equal([100, 1000], Means(Board(Measured(60, 40, 50), step => step < 3 ? 10 : Math.Min(20, step + 1)), 0, 1, 22));

    [Fact]
    public void A_peak_that_has_begun_takes_its_measured_height_and_keeps_its_end() =>
        Assert.Equal([250, 250, 50], Means(Board(Measured(150, 100, 50)), 0, 0, 5, 6));

    [Fact]
    public void A_slightly_lower_peak_is_corrected_without_waking_the_planner()
    {
        var board = Board(Measured(276, 184, 50));

        Assert.Equal([460, 460, 50], Means(board, 0, 0, 5, 6));
        Assert.Empty(board.Outlook.Lowered);
    }

    [Fact]
    public void A_higher_peak_is_raised() => Assert.Equal([800, 800], Means(Board(Measured(500, 300, 50)), 0, 0, 5));

    [Fact]
    public void A_peak_that_has_not_begun_may_be_late()
    {
        var board = Board(Measured(33, 22, 50));

        Assert.Equal([500, 500], Means(board, 0, 0, 5));
        Assert.Empty(board.Outlook.Lowered);
    }

    [Fact]
    public void A_base_load_above_its_history_is_not_the_onset() => Assert.Equal([500], Means(Board(Measured(45, 30, 50)), 0, 0));

    [Fact]
    public void A_peak_that_has_not_come_gives_way_to_a_measured_one_on_its_shard()
    {
        var input = new ClusterCase { Course = (segment, step) => segment == 0 && step < 6 ? 10 : 1 }.With(1, 30, 20).With(2, 50).Input();

        Assert.Equal([230], Means(Scorer.Run(input with { Measured = Measured(30, 200, 50) }, new ScoringOptions()), 0, 0));
    }

    [Theory]
    [InlineData(302, 22, 320)]
    [InlineData(304, 24, 328)]
    [InlineData(310, 24, 334)]
    public void A_shard_in_a_peak_has_one_allowance_for_noise(float peaking, float steady, double expected)
    {
        var input = new ClusterCase { Course = (segment, step) => segment == 0 && step < 6 ? 10 : 1 }.With(1, 30, 20).With(2, 50).Input();

        // Noise is 5 % of the threshold.
        var board = Scorer.Run(input with { Measured = Measured(peaking, steady, 50) }, new ScoringOptions { ThresholdMillicores = 100 });

        Assert.Equal([expected], Means(board, 0, 0));
    }

    [Fact]
    public void A_mean_that_is_still_catching_up_does_not_pass_for_a_low_peak() =>
        Assert.Equal([500], Means(Board(Measured(90, 60, 50) with { LatestCpu = [240, 160, 50] }), 0, 0));

    [Fact]
    public void The_last_seconds_give_the_height_once_the_mean_has_covered_half_of_it() =>
        Assert.Equal([250], Means(Board(Measured(105, 70, 50) with { LatestCpu = [150, 100, 50] }), 0, 0));

    [Fact]
    public void A_peak_that_is_predicted_to_rise_further_keeps_its_top() =>
        Assert.Equal([100, 500], Means(Board(Measured(60, 40, 50), step => step < 9 ? Math.Min(10, 4 + step) : 1), 0, 0, 7));

    [Fact]
    public void A_peak_that_began_within_a_step_is_corrected_at_once() =>
        Assert.Equal([250, 250], Means(Board(Measured(150, 100, 50), step => step == 0 ? 7 : step < 6 ? 10 : 1), 0, 0, 3));

    [Fact]
    public void A_later_peak_keeps_its_forecast() =>
        Assert.Equal([250, 500], Means(Board(Measured(150, 100, 50), step => step is < 3 or 8 ? 10 : 1), 0, 1, 8));

    [Fact]
    public void A_peak_that_began_hours_ago_is_recognised_by_its_end()
    {
        var measured = Measured(150, 100, 50) with { RecentCpu = [.. Enumerable.Repeat<float[]>([150, 100, 50], 12)] };

        Assert.Equal([250, 250, 50], Means(Board(measured, step => step < 14 ? 1000 : 1), 0, 0, 13, 14));
    }

    [Fact]
    public void A_saturated_node_lowers_no_forecast() =>
        Assert.Equal([500], Means(Board(Measured(120, 80, 50) with { Saturated = [true, true, false] }), 0, 0));

    [Fact]
    public void An_outage_is_not_the_end_of_the_usual_load() => Assert.Equal([50], Means(Board(Measured(0, 0, 50), _ => 1), 0, 0));

    private static MeasuredLoad Measured(params float[] cpu) => new(cpu, []) { RecentCpu = [.. Enumerable.Repeat(Usual, 12)] };

    private static ScoreBoard Board(MeasuredLoad measured, Func<int, double>? shape = null) => Scorer.Run(
        new ClusterCase { Shape = shape ?? (step => step < 6 ? 10 : 1) }.With(1, 30, 20).With(2, 50).Input() with { Measured = measured },
        new ScoringOptions());

    private static double[] Means(ScoreBoard board, int shard, params int[] steps) =>
        [.. steps.Select(step => Math.Round(board.Shards[shard].PerStep[step]))];
}
