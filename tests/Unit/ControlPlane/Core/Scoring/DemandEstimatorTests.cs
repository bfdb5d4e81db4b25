using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Unit.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Core.Scoring;

/// <summary>n1 leads the first two of three segments, which usually have 400, 50 and 200 millicores.</summary>
public sealed class DemandEstimatorTests
{
    private static readonly float[] Usual = [400, 50, 200];

    [Theory]
    [InlineData(11, 450)]
    [InlineData(12, 850)]
    public void A_rise_is_sustained_after_two_minutes(int samples, double sustained)
    {
        var board = Score(Usual, Rising([400, 450, 200], samples));

        Assert.Equal((850, sustained), (board.Shards[0].PerStep[0], board.Sustained().Shards[0].PerStep[0]));
    }

    [Theory]
    [InlineData(400, 50)]
    [InlineData(1320, 180)]
    public void Sustained_load_has_no_assumed_demand_even_after_the_forecast_has_learned_it(float first, float second)
    {
        var measured = Rising([880, 120, 200], 18) with { Saturated = [true, true, false], RecentCpu = [Usual, Usual, [880, 120, 200]] };
        measured = measured with { RecentlySaturated = measured.Saturated };

        Assert.Equal(1000, Score([first, second, 200], measured).Sustained().Shards[0].Peak, 1e-3);
    }

    [Theory]
    [InlineData(450, 450)]
    [InlineData(50, 850)]
    public void A_predicted_load_is_forgotten_if_it_came_and_went_but_not_if_it_is_late(float lastBucket, double expected)
    {
        var measured = Rising(Usual, 0) with { RecentCpu = [Usual, Usual, [400, lastBucket, 200]] };

        Assert.Equal(expected, Score([400, 450, 200], measured).Shards[0].Peak, 1e-3);
    }

    [Fact]
    public void A_peak_on_other_tenants_than_announced_counts_once()
    {
        var board = Score([400, 50, 600], Rising([400, 450, 200], 18) with { RecentCpu = [Usual, Usual, Usual] });

        Assert.Equal(1050, board.Shards.Sum(shard => shard.PerStep[0]), 1e-3);
        Assert.Equal(1050, board.Sustained().Shards.Sum(shard => shard.PerStep[0]), 1e-3);
    }

    [Fact]
    public void A_predicted_peak_adds_to_the_measured_rise_of_other_keys()
    {
        var input = new ClusterCase().With(1, 400, 50).With(2, 200).Input() with { Measured = Rising([800, 50, 200], 18) };
        input.Cpu!.Frame.Mean[8][1] = 200;

        var board = Scorer.Run(input, new ScoringOptions { ThresholdMillicores = 840 });

        Assert.Equal((200, 1000), (board.Segments[1].Peak, board.Shards[0].Peak));
    }

    [Theory]
    [InlineData(520, false)]
    [InlineData(950, true)]
    public void Only_a_rise_of_keyed_load_saturates_a_node(double keyed, bool isSaturated)
    {
        var detector = new Saturation();
        detector.Add(new CpuReading(5000, 550, 500), 1000);

        Assert.Equal(isSaturated, detector.Add(new CpuReading(5000, 1000, keyed), 1000));
    }

    private static MeasuredLoad Rising(float[] now, int samples) => new(now, new float[3])
    {
        Window = new LoadWindow(
            Enumerable.Range(0, 18).Select(i => new LoadSample(TimeSpan.FromSeconds(10), i < 18 - samples ? Usual : now, new float[3])),
            LoadWindow.DefaultLasting),
    };

    private static ScoreBoard Score(float[] forecast, MeasuredLoad measured) => Scorer.Run(
        new ClusterCase().With(1, forecast[0], forecast[1]).With(2, forecast[2]).Input() with { Measured = measured },
        new ScoringOptions { ThresholdMillicores = 840 });
}
