using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Simulation;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Unit.ControlPlane.Core.Planning.Simulation;

namespace ShardConsole.Unit.ControlPlane.Sharding.WhatIf;

/// <summary>Steering beside the planner, minute by minute: three nodes with room for 700 mcore, each of which holds all of six shards.</summary>
public sealed class SteeringOnPaperTests
{
    private static readonly ScoringOptions Scoring = new() { ThresholdMillicores = 1e6 };
    private static readonly PaperCluster Cluster = PaperCase.Cluster(3, [1, 2, 3, 4, 5, 6], replication: 3);

    [Fact]
    public void Load_that_leaves_its_forecast_is_answered_sooner_than_by_plans_alone()
    {
        var foreseen = PaperCase.Constant(120, 300, 100, 100, 200, 100, 100);
        var came = PaperCase.Of(120, m => [300 + Math.Clamp(30 * (m - 30), 0, 300), 100, 100, 200, 100, 100]);

        var alone = Run(came, foreseen, spread: 0.01f, steers: false).OverloadNodeMinutes;

        Assert.InRange(Run(came, foreseen, spread: 0.01f, steers: true).OverloadNodeMinutes, 0, alone - 1);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2, Traits = ["Tier", "Slow"])]
    [InlineData(3, Traits = ["Tier", "Slow"])]
    public void In_a_day_of_stationary_noise_just_below_the_limits_leadership_comes_to_rest(int seed)
    {
        var random = new Random(seed);
        float[] levels = [420, 300, 250, 330, 210, 330];
        var noisy = PaperCase.Of(1440, _ => Array.ConvertAll(levels, l => l * (0.95f + (0.1f * random.NextSingle()))));

        var result = Run(noisy, PaperCase.Constant(3000, levels), spread: 0.03f, steers: true);

        Assert.InRange(result.Transfers, 1, 6);
        Assert.Empty(result.Moves);
    }

    private static PaperResult Run(PaperLoads came, PaperLoads foreseen, float spread, bool steers)
    {
        PaperForecast? Forecast(PaperMoment moment)
        {
            var exact = Foresight.Of(foreseen, moment.Now);
            return exact with { Cpu = exact.Cpu with { Risk = new ForecastRisk([.. exact.Cpu.Frame.Mean.Select(c => Array.ConvertAll(c, v => spread * v))], []) } };
        }

        return PaperCase.Run(Cluster, came, new ControlReplay(Scoring, new PlanningOptions(), 300, Forecast) { Steers = steers });
    }
}
