using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Simulation;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Unit.ControlPlane.Core.Planning;
using ShardConsole.Unit.ControlPlane.Core.Planning.Simulation;

namespace ShardConsole.Unit.ControlPlane.Core.Scoring;

/// <summary>A forecast that errs by much of the load is not decided on.</summary>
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

        Assert.Equal("the forecast is too vague: it knows of no load yet", board.Reactive);
    }
}
