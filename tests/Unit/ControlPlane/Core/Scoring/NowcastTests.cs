using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Unit.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Core.Scoring;

/// <summary>The next minutes of a shard with two segments, forecast as 30 and 40 mcore.</summary>
public sealed class NowcastTests
{
    [Theory]
    [InlineData(1.1, 77)]
    [InlineData(0.5, 70)]
    public void What_is_measured_rises_as_forecast_and_is_not_taken_to_fall(double next, double expected) =>
        Assert.Equal(expected, Of(new ClusterCase { Shape = k => k == 0 ? 1 : next }).Expected, 1e-3);

    [Theory]
    [InlineData(0, 5)]
    [InlineData(1, 7)]
    public void Errors_of_their_own_even_out_and_shared_ones_add_up(double correlation, double sd) =>
        Assert.Equal(sd, Of(new ClusterCase { Spread = 0.1, Correlation = correlation }).Sd, 1e-3);

    [Fact]
    public void Load_that_has_left_its_forecast_starts_from_where_it_is_and_may_go_on()
    {
        var load = Of(new ClusterCase { MeasuredRatio = 2 });

        Assert.Equal((140, 17.5), (load.Expected, load.Sd));
    }

    [Fact]
    public void A_segment_that_was_not_measured_counts_as_forecast()
    {
        var input = new ClusterCase().With(1, 30, 40).Input() with { Measured = new MeasuredLoad([50, float.NaN], []) };

        Assert.Equal(90, Nowcast.Of(input, 15).Leading[0].Expected);
    }

    [Fact]
    public void An_old_forecast_is_left_out()
    {
        var nowcast = Nowcast.Of(new ClusterCase { Spread = 0.1, MeasuredRatio = 2 }.With(1, 30, 40).Input() with { Now = ClusterCase.Now.AddMinutes(16) }, 15);

        Assert.Equal((false, new NearLoad(140)), (nowcast.IsForecast, nowcast.Leading[0]));
    }

    private static NearLoad Of(ClusterCase cluster) => Nowcast.Of(cluster.With(1, 30, 40).Input(), 15).Leading[0];
}
