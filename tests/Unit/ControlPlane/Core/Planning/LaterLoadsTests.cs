using ShardConsole.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>Among the moves that help now one is taken that need not be followed by another later in the day.</summary>
public sealed class LaterLoadsTests
{
    // Step 18 begins seven hours ahead, long after the hours that are planned for first.
    private const int Noon = 18;

    // The exhaustive search of small clusters, and the one that large clusters are left with.
    public static TheoryData<int> Searches => [new PlanningOptions().ExactAssignments, 0];

    [Theory]
    [MemberData(nameof(Searches))]
    public void A_target_that_is_full_at_noon_is_left_for_one_that_is_fuller_now(int exactAssignments)
    {
        // Segment 3 has 10 mcore now and 90 at noon.
        var input = new ClusterCase { Nodes = 3, Shards = 3, Course = (s, k) => s == 3 && k >= Noon ? 9 : 1 }.With(1, 40, 40, 40).With(2, 10).With(3, 30).Plan();

        var move = Assert.Single(Planner.Run(input, new PlanningOptions { ExactAssignments = exactAssignments }).Plan!.Moves);

        Assert.Equal(ClusterCase.Shard(3), move.To);
    }

    [Theory]
    [MemberData(nameof(Searches))]
    public void The_segment_leaves_that_would_fill_its_shard_again_at_noon(int exactAssignments)
    {
        // Each of the segments would do now; at noon the last one has 60 mcore more.
        var input = new ClusterCase { Nodes = 3, Shards = 3, Course = (s, k) => s == 3 && k >= Noon ? 3 : 1 }.With(1, 30, 30, 30, 30).With(2, 10).With(3, 10).Plan();

        var move = Assert.Single(Planner.Run(input, new PlanningOptions { ExactAssignments = exactAssignments }).Plan!.Moves);

        Assert.Equal(3, move.Segment.Value);
    }

    [Theory]
    [MemberData(nameof(Searches))]
    public void A_target_that_would_just_fit_at_noon_is_left_for_one_with_room_to_spare(int exactAssignments)
    {
        // Segment 3 has 10 mcore now and 58 at noon: with 40 more its shard would have 98 of 100.
        var input = new ClusterCase { Nodes = 3, Shards = 3, Course = (s, k) => s == 3 && k >= Noon ? 5.8 : 1 }.With(1, 40, 40, 40).With(2, 10).With(3, 30).Plan();

        var move = Assert.Single(Planner.Run(input, new PlanningOptions { ExactAssignments = exactAssignments }).Plan!.Moves);

        Assert.Equal(ClusterCase.Shard(3), move.To);
    }

    [Fact]
    public void A_much_larger_segment_is_not_copied_for_that()
    {
        var input = new ClusterCase { Nodes = 3, Shards = 3, Course = (s, k) => s == 3 && k >= Noon ? 3 : 1, Bytes = [1_000_000, 1_000_000, 1_000_000, 1_000_000_000, 1_000_000, 1_000_000] }
            .With(1, 30, 30, 30, 30).With(2, 10).With(3, 10).Plan();

        Assert.NotEqual(3, Assert.Single(Planner.Run(input, new PlanningOptions()).Plan!.Moves).Segment.Value);
    }
}
