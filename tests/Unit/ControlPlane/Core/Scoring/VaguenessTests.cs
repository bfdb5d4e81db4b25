using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Simulation;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Unit.ControlPlane.Core.Planning;
using ShardConsole.Unit.ControlPlane.Core.Planning.Simulation;

namespace ShardConsole.Unit.ControlPlane.Core.Scoring;

/// <summary>A forecast that errs by much of the load first widens the margin, then is not planned on.</summary>
public sealed class VaguenessTests
{
    [Fact]
    public void With_a_vague_forecast_the_same_is_done_as_without_one()
    {
        var loads = PaperCase.Of(240, m => [m < 60 ? 300f : 500f, 300f, 100f]);
        PaperForecast? Vague(PaperMoment moment)
        {
            var certain = Foresight.Of(loads, moment.Now);
            return certain with { Cpu = certain.Cpu with { Risk = new ForecastRisk([.. certain.Cpu.Frame.Mean.Select(c => Array.ConvertAll(c, v => v / 2))], []) } };
        }

        var scoring = new ScoringOptions { ThresholdMillicores = 1e6, MostVague = 0.2 };
        var ahead = PaperCase.Run(PaperCase.Cluster(2, [1, 1, 2]), loads, new PlannedPolicy(scoring, new PlanningOptions(), 300, Vague));
        var reactive = PaperCase.Run(PaperCase.Cluster(2, [1, 1, 2]), loads, PlannedPolicy.Reactive(scoring, new PlanningOptions()));

        Assert.NotEmpty(reactive.Moves);
        Assert.Equal(reactive.Moves, ahead.Moves);
    }

    [Fact]
    public void A_forecast_of_no_load_at_all_is_called_so()
    {
        var input = new ClusterCase().With(1, 10, 20).With(2, 5).Input();
        float[][] Columns(float value) => [.. input.Cpu!.Frame.Mean.Select(c => Array.ConvertAll(c, _ => value))];
        var idle = input with { Cpu = input.Cpu! with { Frame = input.Cpu!.Frame with { Mean = Columns(0) }, Risk = new ForecastRisk(Columns(3), []) } };

        var board = Scorer.Run(idle, new ScoringOptions { ThresholdMillicores = 100, MostVague = 0.2 });

        Assert.Equal("the forecast is too uncertain: it predicts no load yet", board.Reactive);
    }

    [Theory]
    [InlineData(0.2, 0.25, 1)]
    [InlineData(0.36, 0.25, 1.2)]
    [InlineData(0.49, 0.25, 1.4)]
    [InlineData(0.144, 0.1, 1.2)]
    [InlineData(0.9, 0, 1)]
    public void Above_the_limit_a_predicted_rise_gets_a_wider_margin(double error, double limit, double factor)
    {
        var rising = new ClusterCase { Spread = error, Shape = step => step < 20 ? 1 : 2 };

        var board = rising.Loaded(50, 20).Board(new ScoringOptions { MostVague = limit });

        Assert.Null(board.Reactive);
        Assert.Equal(100 + (factor * LoadSum.Quantile90 * error * 100), board.Shards[0].Peak, 1e-3);
    }

    [Theory]
    [InlineData(0.55, 2, "55 % of a node's load (limit 50 %)")]
    [InlineData(0.29, 1.2, "29 % of a node's load (limit 25 %)")]
    [InlineData(0.29, 1, "29 % of a node's load (limit 25 %)")]
    public void Above_twice_the_limit_or_without_a_clear_rise_measured_load_is_used(double error, double rise, string figures)
    {
        var board = new ClusterCase { Spread = error, Shape = step => step < 20 ? 1 : rise }.Loaded(50, 20).Board();

        Assert.Equal($"the forecast is too uncertain: its one-hour error is {figures}", board.Reactive);
        Assert.Equal(50, board.Shards[0].Peak, 1e-3);
    }

    [Fact]
    public void A_forecast_with_the_error_of_a_real_log_is_planned_on_ahead_of_the_overload()
    {
        var rising = new ClusterCase { Spread = 0.36, Correlation = 1, Shape = step => step < ForecastSteps.Fine ? 1 : 2.5 };

        var result = Planner.Run(rising.With(1, 20, 20).With(2, 2).Plan(), new PlanningOptions());

        Assert.Equal(Planner.Predictive, result.Plan!.Kind);
        Assert.Single(result.Plan.Moves);
        Assert.Equal(ClusterCase.Now.AddHours(1), result.Figures.CrossesAt);
        Assert.EndsWith("The forecast is uncertain (error 36 %), so the safety margin is 20 % wider.", result.Reason, StringComparison.Ordinal);
    }
}
