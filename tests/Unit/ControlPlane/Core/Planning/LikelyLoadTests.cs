using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Value;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

public sealed class LikelyLoadTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_nodes_segments_sum_to_its_likely_load(int seed)
    {
        var random = new Random(seed);
        var cluster = new ClusterCase { Threshold = 840, Spread = 0.3 * random.NextDouble(), Correlation = random.NextDouble() };
        foreach (var segment in Enumerable.Range(0, 12))
        {
            cluster.With(1 + (segment % 2), 200 * random.NextDouble());
        }

        var placement = Evaluation.Of(cluster.Plan());
        var likely = LikelyLoad.Of(placement, resource: 0);

        Assert.All(placement.Model.Resources.Select(node => node[0]), cpu => Assert.Equal(
            placement.Likely(cpu, 5), placement.CarriedBy(cpu).Sum(held => likely.Means(LoadRole.Lead, held.Segment)[5]), 0.01));
    }

    [Theory]
    [InlineData(0.1)]
    [InlineData(0.3)]
    public void Shifting_an_uncertain_tenant_to_an_equally_busy_node_saves_nothing(double spread)
    {
        var light = Enumerable.Repeat(1.0, 20).ToArray();
        var input = new ClusterCase { Threshold = 5000, Spread = spread, Course = (segment, step) => segment == 0 && step >= 6 ? 10 : 1 }
            .With(1, [120, .. light]).With(2, light).Plan();

        var shifted = Valuation.Of(Evaluation.Of(input), new PlanningOptions()).With([Change.Move(0, 0, 1)]);

        Assert.InRange(shifted.Value, double.MinValue, 0);
    }
}
