using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>An overload is predicted only if it is likely. Otherwise it is a risk.</summary>
public sealed class LikelihoodTests
{
    private static readonly PlanningOptions Options = new();

    [Theory]
    [InlineData(600, 0.05, false, false)]
    [InlineData(650, 0.10, false, true)]
    [InlineData(715, 0.10, false, true)]
    [InlineData(740, 0.10, true, false)]
    [InlineData(712, 0.05, true, false)]
    [InlineData(900, 0.24, false, true)]
    [InlineData(950, 0.24, true, false)]
    public void An_overload_is_predicted_once_it_exceeds_the_limit_by_its_error(double peak, double spread, bool isPredicted, bool isRisk)
    {
        var node = Peaking(peak, spread).Board().Likely().Nodes[0];

        Assert.Equal((isPredicted, isRisk), (node.CrossesAt is not null, node.RiskAt is not null));
        Assert.Equal(peak, node.Peak, 1);
        Assert.Equal(peak * (1 - (1.2816 * spread)), node.Range!.Low, 0.5);
        Assert.Equal(peak * (1 + (1.2816 * spread)), node.Range.High, 0.5);
    }

    [Fact]
    public void A_predicted_overload_states_its_likely_peak_and_its_range()
    {
        var result = Worded.Run(Peaking(900, 0.1).Plan(), Options);

        Assert.StartsWith(
            "n1 is predicted to reach 90 % of its CPU at 03:30 (range 78 % to 102 %, comfort zone 70 %).", Plain(result.Reason));
        Assert.Equal(0.9, result.Nodes[0].Before, 3);
    }

    [Fact]
    public void A_plan_for_a_risk_says_so_and_shows_the_upper_bound()
    {
        var result = Worded.Run(Peaking(800, 0.2).Plan(), Options);

        Assert.Equal(FindingKind.Risk, result.Findings[0].Kind);
        Assert.StartsWith("n1 may reach 101 % of its CPU at 03:30 (likely peak 80 %, comfort zone 70 %).", Plain(result.Reason));
        Assert.Equal(result.Findings[0].Before, result.Nodes[0].Before, 3);
    }

    [Fact]
    public void A_risk_names_no_likely_peak_above_its_bound()
    {
        var risk = Worded.Run(Peaking(800, 0.2).Plan(), Options).Findings[0] with { Likely = 1.2 };

        Assert.EndsWith("at 03:30 (comfort zone 70 %)", Plain(FindingText.Reaches(risk, risk.At.AddHours(-1), ClusterTerms.OwnNodes)));
    }

    [Fact]
    public void An_overload_that_is_measured_is_no_risk()
    {
        var cluster = new ClusterCase { Threshold = 5000, Spread = 0.2, Correlation = 1 }.With(1, 400, 400).With(2, 10);

        Assert.Equal(ClusterCase.Now, cluster.Board().Likely().Nodes[0].CrossesAt);
        Assert.Equal(FindingKind.Overload, Worded.Run(cluster.Plan(), Options).Findings[0].Kind);
    }

    [Fact]
    public void A_peak_that_may_not_come_is_no_part_of_the_likely_load()
    {
        var input = Peaking(300, 0.02).Input();
        float[][] Path(float peak) => [.. Enumerable.Range(0, 288).Select(bucket => (float[])[bucket == 100 ? peak : 150, 150, 10])];
        var cpu = input.Cpu! with { Path = Path(900), MeanPath = Path(150) };

        var node = Scorer.Run(input with { Cpu = cpu }, new ScoringOptions { ThresholdMillicores = 5000 }).Likely().Nodes[0];

        Assert.Equal((null, ClusterCase.Now.AddHours(8)), (node.CrossesAt, node.RiskAt));
        Assert.Equal(300, node.Peak, 1);
        Assert.InRange(node.Range!.High, 1050, 1100);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    [InlineData(6, false)]
    [InlineData(24, true)]
    public void A_peak_that_earlier_forecasts_lacked_is_a_risk_until_it_has_settled(int forecastsSince, bool isPredicted)
    {
        var input = Peaking(300, 0.02).Input();
        ForecastResult Made(int ago, float peak)
        {
            float[][] path = [.. Enumerable.Range(-ago, 288).Select(bucket => (float[])[bucket == 100 ? peak : 150, 150, 10])];
            var frame = input.Cpu!.Frame with { MadeAt = input.Cpu.Frame.MadeAt.AddMinutes(-5 * ago) };
            return input.Cpu with { Frame = frame, Path = path, MeanPath = path };
        }

        var cpu = Made(forecastsSince, forecastsSince == 0 ? 900 : 150);
        for (var ago = forecastsSince - 1; ago >= 0; ago--)
        {
            cpu = ForecastRevisions.After(cpu, Made(ago, 900));
        }

        var node = Scorer.Run(input with { Cpu = cpu }, new ScoringOptions { ThresholdMillicores = 5000 }).Likely().Nodes[0];

        Assert.Equal(1050, node.Peak, 1);
        Assert.Equal((isPredicted, !isPredicted), (node.CrossesAt is not null, node.RiskAt is not null));
    }

    [Theory]
    [InlineData(760, false)]
    [InlineData(1100, true)]
    public void A_segment_is_called_too_hot_only_if_that_is_likely(double peak, bool isSaid)
    {
        var cluster = new ClusterCase { Threshold = 5000, Spread = 0.2, Correlation = 1, Shape = Shape, MeasuredRatio = 0.3 }
            .With(1, peak).With(2, 10);

        var result = Worded.Run(cluster.Plan(), Options);

        Assert.Equal(isSaid, result.Reason.Contains("no move can split it", StringComparison.Ordinal));
        Assert.Equal(isSaid, UnrelievedOverload.Of(result, ClusterTerms.OwnNodes) is not null);
    }

    [Theory]
    [InlineData(780, false)]
    [InlineData(1100, true)]
    public void A_node_is_asked_for_only_if_the_shortage_is_likely(double peak, bool isAsked)
    {
        var cluster = new ClusterCase { Threshold = 5000, Spread = 0.2, Correlation = 1, Shape = Shape, MeasuredRatio = 0.3 }
            .With(1, peak / 2, peak / 2).With(2, peak / 2, peak / 2);

        Assert.Equal(isAsked, Worded.Run(cluster.Plan(), Options).Shortage is not null);
    }

    private static double Shape(int step) => step < 6 ? 0.3 : 1;

    private static string Plain(string text) => text.Replace('\u00A0', ' ');

    private static ClusterCase Peaking(double peak, double spread) =>
        new ClusterCase { Threshold = 5000, Spread = spread, Correlation = 1, Shape = Shape, MeasuredRatio = 0.3 }
            .With(1, peak / 2, peak / 2).With(2, 10);
}
