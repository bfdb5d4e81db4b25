using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

public sealed class MinimumBenefitTests
{
    [Theory]
    [InlineData(false, 61, 60)]
    [InlineData(false, 5, 3)]
    [InlineData(true, 130, 60)]
    [InlineData(true, 1e6, 47.3)]
    [InlineData(true, 1e6, 200)]
    public void An_unforeseen_overload_gets_a_plan_at_any_minimum(bool hasForecast, double minimum, double assumedMinutes)
    {
        var cluster = new ClusterCase { HasForecast = hasForecast, MeasuredRatio = 4 }.With(1, 100, 100).With(2, 10);
        var scoring = new ScoringOptions { ThresholdMillicores = 500, ReactiveHorizonMinutes = assumedMinutes };
        var (input, options) = (cluster.Plan() with { Scores = cluster.Board(scoring) }, new PlanningOptions { MinGainMinutes = minimum });

        var result = Planner.Run(input, options);

        Assert.Single(result.Plan!.Moves);
        Assert.True(StandingPlan.Stays(result.Plan, input, result, options));
    }

    [Theory]
    [InlineData(120, true)]
    [InlineData(121, false)]
    public void An_overload_whose_end_is_forecast_has_to_reach_the_minimum(double minimum, bool isPlanned)
    {
        var input = new ClusterCase { Shape = step => step <= 12 ? 1 : 0.5 }.With(1, 70, 70).With(2, 10).Plan();

        Assert.Equal(isPlanned, Planner.Run(input, new PlanningOptions { MinGainMinutes = minimum }).Plan is not null);
    }
}
