using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using static ShardConsole.Unit.ControlPlane.Core.Planning.ClusterCase;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>One segment leaves n1 for n3, and n2 is the other candidate.</summary>
public sealed class TargetChoiceTests
{
    [Theory]
    [InlineData(10, 900, false, true)]
    [InlineData(30, 900, false, false)]
    [InlineData(10, 390, false, false)]
    [InlineData(10, 900, true, false)]
    public void Distance_is_named_only_if_it_is_real_and_chose_the_target(double rivalLoad, int rivalMicros, bool isOneHost, bool isNamed)
    {
        var cluster = Cluster(rivalLoad);
        cluster.IsOneHost = isOneHost;
        var input = cluster.Plan() with
        {
            RoundTripMicros = new Dictionary<(NodeId, NodeId), int> { [(Node(1), Node(2))] = rivalMicros, [(Node(1), Node(3))] = 200 },
        };

        Assert.Equal(isNamed ? new TargetChoice.Distance("n2", (200, 900)) : null, ChoiceOf(input));
    }

    [Theory]
    [InlineData(5, 55, 0, true)]
    [InlineData(5, 65, 0, true)]
    [InlineData(5, 1, 90, true)]
    [InlineData(30, 65, 0, false)]
    [InlineData(30, 1, 90, false)]
    public void Disk_IO_is_named_only_if_the_rival_has_more_CPU_left(double rivalLoad, float predicted, double measured, bool isNamed)
    {
        var input = Cluster(rivalLoad).Input();
        input = input with
        {
            Members =
            [
                .. input.Members.Select(m => m with
                {
                    Member = m.Member with { Capacity = new NodeCapacity(1000, 0, 100, 0) },
                    Use = new(0, 0, m.Member.Id == Node(2) ? measured : 0, 0),
                }),
            ],
            Bytes = new MeasuredBytes([10, 10, predicted, 1], new float[4], new float[4], []),
            Prices = new ResourcePrices(1, 0, 1, 1),
        };

        var choice = ChoiceOf(new PlanningInput(Now, Scorer.Run(input, new ScoringOptions { ThresholdMillicores = 100 }), [1, 1, 1, 1]));

        Assert.Equal(isNamed ? new TargetChoice.DiskIo("n2") : null, choice);
    }

    private static ClusterCase Cluster(double rivalLoad) =>
        new ClusterCase { Nodes = 3, Shards = 3 }.With(1, 60, 60).With(2, rivalLoad).With(3, 10);

    private static TargetChoice? ChoiceOf(PlanningInput input)
    {
        var result = Worded.Run(input, new PlanningOptions());
        Assert.Equal(Shard(3), Assert.Single(result.Plan!.Moves).To);
        Assert.Equal(result.Causes[0].Choice is not null, result.Plan.Moves[0].Reason.Contains("Chosen over n2", StringComparison.Ordinal));
        return result.Causes[0].Choice;
    }
}
