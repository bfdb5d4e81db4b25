using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Core.Scoring;

/// <summary>What a plan would change is told by the load that is shown without it.</summary>
public sealed class UnderAnotherMapTests
{
    private static readonly ClusterCase Case = new ClusterCase { Spread = 0.1, Correlation = 0 }.With(1, 30, 20).With(2, 10);

    // Shard 1 has left its forecast's interval and follows what is measured.
    private static readonly ScoreInput Input = Case.Input() with { Measured = new MeasuredLoad([60, 40, 10], []) };

    private static readonly ScoringOptions Options = new();

    [Fact]
    public void The_same_map_gives_the_same_scores_also_where_a_shard_follows_what_is_measured()
    {
        var board = Scorer.Run(Input, Options);
        Assert.NotEmpty(board.Outlook.Raised);

        var again = Scorer.Under(board, Input, Options);

        Assert.Equal(board.Nodes.SelectMany(n => n.PerStep), again.Nodes.SelectMany(n => n.PerStep));
        Assert.Equal(board.Shards.Select(s => s.Peak), again.Shards.Select(s => s.Peak));
    }

    [Fact]
    public void A_segment_takes_its_load_along()
    {
        var board = Scorer.Run(Input, Options);
        var after = Scorer.Under(board, Input with { Map = Case.Map().Apply(new SegmentMoved(new SegmentId(0), ClusterCase.Shard(2), "test")) }, Options);

        Assert.InRange(board.Shards[0].PerStep[0] - after.Shards[0].PerStep[0], 55, 75);
        Assert.InRange(after.Shards[1].PerStep[0] - board.Shards[1].PerStep[0], 55, 75);
    }
}
