using ShardConsole.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>Among the moves that help now one is taken that need not be followed by another later in the day.</summary>
public sealed class LaterLoadsTests
{
    // Step 18 begins seven hours ahead, long after the hours that are planned for first.
    private const int Noon = 18;

    [Fact]
    public void A_target_that_is_full_at_noon_is_left_for_one_that_is_fuller_now()
    {
        // Segment 3 has 10 mcore now and 90 at noon.
        var input = new ClusterCase { Nodes = 3, Shards = 3, Course = (s, k) => s == 3 && k >= Noon ? 9 : 1 }.With(1, 40, 40, 40).With(2, 10).With(3, 30).Plan();

        var move = Assert.Single(Worded.Run(input, new PlanningOptions()).Plan!.Moves);

        Assert.Equal(ClusterCase.Shard(3), move.To);
    }

    [Fact]
    public void The_segment_leaves_that_would_fill_its_shard_again_at_noon()
    {
        // Each of the segments would do now; at noon the last one has 54 mcore more.
        var input = new ClusterCase { Nodes = 3, Shards = 3, Course = (s, k) => s == 3 && k >= Noon ? 3 : 1 }.With(1, 27, 27, 27, 27).With(2, 10).With(3, 10).Plan();

        var move = Assert.Single(Worded.Run(input, new PlanningOptions()).Plan!.Moves);

        Assert.Equal(3, move.Segment.Value);
    }

    [Fact]
    public void A_target_that_would_just_fit_at_noon_is_left_for_one_with_room_to_spare()
    {
        // Segment 3 has 10 mcore now and 58 at noon: with 40 more its shard would have 98 of 100.
        var input = new ClusterCase { Nodes = 3, Shards = 3, Course = (s, k) => s == 3 && k >= Noon ? 5.8 : 1 }.With(1, 40, 40, 40).With(2, 10).With(3, 30).Plan();

        var move = Assert.Single(Worded.Run(input, new PlanningOptions()).Plan!.Moves);

        Assert.Equal(ClusterCase.Shard(3), move.To);
    }

    [Fact]
    public void A_much_larger_segment_is_not_copied_for_that()
    {
        var input = new ClusterCase { Nodes = 3, Shards = 3, Course = (s, k) => s == 3 && k >= Noon ? 3 : 1, Bytes = [1_000_000, 1_000_000, 1_000_000, 1_000_000_000, 1_000_000, 1_000_000] }
            .With(1, 27, 27, 27, 27).With(2, 10).With(3, 10).Plan();

        Assert.NotEqual(3, Assert.Single(Worded.Run(input, new PlanningOptions()).Plan!.Moves).Segment.Value);
    }
}
