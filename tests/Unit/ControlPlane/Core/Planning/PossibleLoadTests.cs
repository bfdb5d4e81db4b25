using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>Load that is only possible is copied for where no leader transfer could answer it.</summary>
public sealed class PossibleLoadTests
{
    [Theory]
    [InlineData(90, 1, false, true)]
    [InlineData(90, 2, true, true)]
    [InlineData(90, 2, false, false)]
    [InlineData(110, 2, false, true)]
    public void A_copy_has_to_pay_at_the_mean_where_leadership_can_move(double mean, int replicas, bool leadersStay, bool copies)
    {
        // The score is 1.32 times the mean, so the shard is hot at its threshold of 100 in every case.
        var cluster = new ClusterCase { Replication = replicas, Spread = 0.25, Correlation = 1, Bytes = [4L << 30, 4L << 30, 4L << 30] };
        var input = cluster.With(1, mean / 2, mean / 2).With(2, 1).Plan() with { LeadersStay = leadersStay };

        var result = Worded.Run(input, new PlanningOptions());

        Assert.Equal(copies, result.Plan is { Moves.IsEmpty: false });
        Assert.Equal(!copies, result.Refusals.Any(refusal => refusal.Reason.Contains("to justify copying", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(3, 2)]
    [InlineData(9, 1)]
    public void A_source_that_copies_leave_just_over_its_limit_is_brought_under_it(double light, int moves)
    {
        // Without its first segment the shard scores 102 or 110. Its mean is then too low to pay for another copy.
        var cluster = new ClusterCase { Shards = 3, Replication = 2, Spread = 0.25, Correlation = 1 };
        var input = cluster.With(1, 50, 74, light).With(2, 1).With(3, 1).Plan() with { Pinned = new HashSet<SegmentId> { new(1) } };

        var result = Planner.Run(input, new PlanningOptions());

        Assert.Equal(moves, result.Plan!.Moves.Length);
    }
}
