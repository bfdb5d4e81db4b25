using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

public sealed class ClusterMovesTests
{
    [Fact]
    public void What_is_cancelled_or_rolled_back_will_be_where_it_was()
    {
        var found = ClusterMoves.UnderWay(
            [At(1, MigrationPhase.Shadowing), At(2, MigrationPhase.Aborting), At(3, MigrationPhase.RollingBack), At(4, MigrationPhase.Retaining), At(5, MigrationPhase.Done), At(6, MigrationPhase.Shadowing, "mine")], "mine");

        Assert.Equal(
            [
                new MoveUnderWay(new SegmentId(1), Reports.S1, Reports.S2), new MoveUnderWay(new SegmentId(2), Reports.S2, Reports.S1),
                new MoveUnderWay(new SegmentId(3), Reports.S2, Reports.S1), new MoveUnderWay(new SegmentId(4), Reports.S1, Reports.S2) { HasArrived = true },
            ],
            found);
    }

    [Fact]
    public void Of_a_move_that_is_tried_again_the_last_attempt_counts()
    {
        MigrationStatus[] attempts = [At(1, MigrationPhase.Aborting) with { RetriedBy = 9 }, At(1, MigrationPhase.Preparing) with { Id = 9, Attempt = 2 }];

        Assert.Equal([new MoveUnderWay(new SegmentId(1), Reports.S1, Reports.S2)], ClusterMoves.UnderWay(attempts, null));
        Assert.Equal(9UL, Assert.Single(ClusterMoves.OfPlan(attempts, "p")).Value.Id);
        Assert.Equal(9UL, Assert.Single(ClusterMoves.OfPlan([.. attempts.Reverse()], "p")).Value.Id);
    }

    [Fact]
    public void A_rollback_that_ended_is_a_move_of_its_own()
    {
        var back = At(1, MigrationPhase.Done) with { Base = 7, Log = [new PhaseEntry(MigrationPhase.Done, TestClock.Start.ToUnixTimeMilliseconds(), "ann", 1, "")] };

        Assert.Equal([new PastMove(new SegmentId(1), Reports.S1, Reports.S2, TestClock.Start.AddHours(1))], ClusterMoves.RolledBack([back, At(2, MigrationPhase.Done)], TestClock.Start, at => at.AddHours(1)));
        Assert.Empty(ClusterMoves.RolledBack([back], TestClock.Start.AddHours(2), at => at.AddHours(1)));
    }

    private static MigrationStatus At(int segment, MigrationPhase phase, string plan = "p") =>
        new((ulong)segment, plan, segment, new SegmentId((ushort)segment), Reports.S1, Reports.S2, phase, false, 0, 0, 0, 0, 0, 0, 0, []);
}
