using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Core.Scoring;

public sealed class DiskOutlookTests
{
    [Theory]
    [InlineData(4000, 100, 0, 0)]
    [InlineData(4000, 0, 100, 4000)]
    [InlineData(4000, 75, 25, 1000)]
    [InlineData(106_400, 100, 1, 100_000)]
    [InlineData(4000, float.NaN, float.NaN, 4000)]
    public void Read_requests_do_not_count_as_written(float received, float reads, float writes, float written) =>
        Assert.Equal(written, MeasuredBytes.WrittenOf(received, reads, writes));

    [Fact]
    public void The_node_that_writes_is_predicted_as_measured_whatever_readers_and_small_writers_use()
    {
        var input = new ClusterCase { Nodes = 4, Shards = 4 }.With(1, 10).With(2, 10).With(3, 10).With(4, 10).Input();
        double[] used = [800, 0, 100, 100];
        var members = input.Members.Select((m, i) => m with
        {
            Member = m.Member with { Capacity = new NodeCapacity(1000, 0, 1000, 0) },
            Use = new NodeUse(10, 0, used[i], 0),
        });
        var bytes = new MeasuredBytes([400, 5000, 1, 1], new float[4], new float[4], []) { Written = [400, 0, 1, 1] };

        var board = Scorer.Run(input with { Members = [.. members], Bytes = bytes }, new ScoringOptions());

        Assert.Equal([0.8, 0, 0, 0], board.Resources.Select(course => Math.Round(course.PerStep[0], 2)));
    }
}
