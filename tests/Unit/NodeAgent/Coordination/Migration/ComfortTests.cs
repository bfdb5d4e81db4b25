using ShardConsole.NodeAgent.Coordination.Migration;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.NodeAgent.Coordination.Migration;

/// <summary>A target that a move would bring over its comfort zone refuses it, and a source that is over its own keeps no copy.</summary>
public sealed class ComfortTests
{
    private static readonly MigrationOptions Options = new() { ComfortZone = 0.7, ComfortLooks = 3 };
    private static readonly NodeCapacity Capacity = new(500, 1000, 0, 100);

    private readonly MetaMachine machine = new();
    private readonly MetaLeaderCore leader;
    private readonly List<Member> members;
    private ulong index;

    public ComfortTests()
    {
        members = [.. Enumerable.Range(1, 3).Select(i => new Member(new NodeId((ulong)i), $"n{i}", "", Capacity, new NodeAddresses("127.0.0.1", 1, 2, 3, 4)))];
        Apply(new FoundCluster(1, Founding.Create("c", members, 64, 2, null)));
        leader = new MetaLeaderCore(machine, Options, 0, 1);
    }

    [Fact]
    public void What_a_segment_takes_counts_on_top_of_what_its_target_has_used_in_each_of_the_last_looks()
    {
        var (from, to) = (Led(0), Led(1));
        Look(1, 300, 3);
        Assert.Null(leader.WhyNotTake(from, to, 50));
        Assert.Equal(
            "n2 would use 80 % of its CPU, above its comfort zone of 70 %. Move the segment elsewhere, or offload the node first.",
            leader.WhyNotTake(from, to, 100));

        // One quiet second and it is at ease.
        Look(1, 10, 1);
        Assert.Null(leader.WhyNotTake(from, to, 100));
    }

    [Fact]
    public void What_is_predicted_for_a_target_counts_where_it_is_more_than_what_it_uses()
    {
        var (from, to) = (Led(0), Led(1));
        leader.Comfort.Note(members[1].Id, Capacity, new NodeUse(100, 0, 0, 0), 300);
        Assert.Null(leader.WhyNotTake(from, to, 50));
        Assert.Equal(
            "n2 is predicted to use 80 % of its CPU within the next hour after the move, above its comfort zone of 70 %. Move the segment elsewhere, or offload the node first.",
            leader.WhyNotTake(from, to, 100));
        Assert.False(leader.Comfort.IsOver(members[1].Id));

        Look(1, 310, 3);
        Assert.StartsWith("n2 would use 82 %", leader.WhyNotTake(from, to, 100), StringComparison.Ordinal);
    }

    [Fact]
    public void Memory_counts_too_and_a_move_within_a_node_does_not()
    {
        var (from, to) = (Led(0), Led(1));
        leader.Comfort.Note(members[1].Id, Capacity, new NodeUse(1, 701, 1e9, 0));
        Assert.Null(leader.WhyNotTake(from, to, 0));
        leader.Comfort.Note(members[1].Id, Capacity, new NodeUse(1, 701, 1e9, 0));
        leader.Comfort.Note(members[1].Id, Capacity, new NodeUse(1, 701, 1e9, 0));
        Assert.Contains("memory", leader.WhyNotTake(from, to, 0), StringComparison.Ordinal);
        Assert.Null(leader.WhyNotTake(Led(1), Led(1, 1), 0));

        leader.Comfort.Keep(_ => false);
        Assert.Null(leader.WhyNotTake(from, to, 0));
    }

    [Fact]
    public void The_control_planes_limits_replace_the_default_comfort_zone()
    {
        Look(1, 370, 3);
        Assert.NotNull(leader.WhyNotTake(Led(0), Led(1), 100));
        Assert.True(leader.Comfort.IsOver(members[1].Id));

        Assert.Null(leader.WhyNotTake(Led(0), Led(1), 100, new TargetLimits(0.8, 0.9)));
        Assert.False(leader.Comfort.IsOver(members[1].Id));
    }

    [Theory]
    [InlineData(850, 0.9, false)]
    [InlineData(950, 0.9, true)]
    [InlineData(950, null, false)]
    public void A_target_refuses_above_the_control_planes_memory_limit(long bytes, double? limit, bool refuses)
    {
        leader.Comfort.Note(members[1].Id, Capacity, new NodeUse(0, bytes, 0, 0));

        Assert.Equal(refuses, leader.WhyNotTake(Led(0), Led(1), 0, new TargetLimits(0.7, limit)) is not null);
    }

    [Fact]
    public void A_comfort_zone_that_is_set_on_the_node_overrules_the_control_plane()
    {
        var strict = new MetaLeaderCore(machine, new() { ComfortZone = 0.5, ComfortLooks = 1, HasOwnComfortZone = true }, 0, 1);
        strict.Comfort.Note(members[1].Id, Capacity, new NodeUse(300, 0, 0, 0));

        Assert.Contains("comfort zone of 50 %", strict.WhyNotTake(Led(0), Led(1), 0, new TargetLimits(0.9, 0.9)), StringComparison.Ordinal);
    }

    [Fact]
    public void Without_a_comfort_zone_nothing_is_refused_and_nothing_is_cut()
    {
        var free = new ComfortWatch(0, 1);
        free.Note(members[0].Id, Capacity, new NodeUse(9000, 0, 0, 0));
        Assert.False(free.IsOver(members[0].Id));
        Assert.Null(free.WhyNotTake(members[0], 9000));
    }

    [Fact]
    public void Retention_ends_when_the_source_has_been_over_its_comfort_zone_for_a_while_and_says_why()
    {
        var (from, to) = (Led(0), Led(1));
        var segment = Enumerable.Range(0, 64).Select(s => new SegmentId((ushort)s)).First(s => machine.State.Map.OwnerOf(s) == from);
        Apply(new BeginMigration(1, "p", 1, segment, from, to, "me", ""));
        var id = index;
        Apply(new AdmitMigration(2, id));
        Apply(new NoteImporting(3, id));
        Apply(new NoteVerified(4, id));
        Apply(new AllowCutOver(5, id));
        Apply(new CommitMigration(6, id, 17));
        Look(0, 400, 3);
        Assert.Empty(Finished(1_000_000));

        // It serves: now there is a copy to give up, and only now may it be given up.
        Apply(new NoteActivated(7, id));
        var done = Assert.Single(Finished(2_000_000));
        Assert.Equal((id, $"Rollback window ended early: the node of {from} exceeds its comfort zone"), (done.Migration, done.Reason));
        Apply(done);
        Assert.Equal(MigrationPhase.Cleaning, machine.State.Migrations[id].Phase);
    }

    [Fact]
    public void A_source_at_ease_keeps_its_copy_and_so_does_one_whose_target_is_busy()
    {
        var (from, to) = (Led(0), Led(1));
        var segment = Enumerable.Range(0, 64).Select(s => new SegmentId((ushort)s)).First(s => machine.State.Map.OwnerOf(s) == from);
        Apply(new BeginMigration(1, "p", 1, segment, from, to, "me", ""));
        var id = index;
        MetaCommand[] life = [new AdmitMigration(2, id), new NoteImporting(3, id), new NoteVerified(4, id), new AllowCutOver(5, id), new CommitMigration(6, id, 17), new NoteActivated(7, id)];
        foreach (var command in life)
        {
            Apply(command);
        }

        Look(0, 300, 3);
        Look(1, 490, 3);
        Assert.Empty(Finished(1_000_000));
    }

    private ShardId Led(int member, int which = 0) => machine.State.Map.Shards.Where(s => s.PreferredLeader == members[member].Id).Select(s => s.Id).ElementAt(which);

    private void Look(int member, double millicores, int times)
    {
        for (var i = 0; i < times; i++)
        {
            leader.Comfort.Note(members[member].Id, Capacity, new NodeUse(millicores, 0, 0, 0));
        }
    }

    private List<FinishMigration> Finished(long nowMicros)
    {
        leader.Tick(nowMicros, nowMicros / 1000);
        return [.. leader.TakeWork().Proposals.OfType<FinishMigration>()];
    }

    private void Apply(MetaCommand command)
    {
        var result = machine.Apply(new Entry(1, ++index, EntryKind.Normal, command.Encode()));
        leader?.OnApplied(result, 0);
    }
}
