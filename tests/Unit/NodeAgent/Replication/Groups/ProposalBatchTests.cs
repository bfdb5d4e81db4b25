using System.Text;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.Platform.Primitives;
using ShardConsole.Unit.NodeAgent.Redis.Routing;
using ShardConsole.Unit.NodeAgent.State.Machines;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

/// <summary>A leader of three replicas. Each line of <see cref="ends"/> lists writes that ended together.</summary>
public sealed class ProposalBatchTests : IDisposable, IBatchWaiter
{
    private static readonly SegmentId A = MachineScript.Segment;
    private static readonly SegmentId B = MachineScript.Other;
    private static readonly SegmentId Absent = new(7);

    private readonly RaftLoopOptions options = new() { MaxWaitingPerGroup = 50 };
    private readonly GroupLog log = new(new HardState(1, 0, 1), new SnapshotMark(1, 1, ConfigurationState.OfVoters([1, 2, 3])));
    private readonly List<string> ends = [];
    private readonly MemoryBudget memory;
    private readonly RaftLoop loop;
    private readonly RaftCore core;
    private readonly ShardReplica replica;
    private long usedBytes;

    public ProposalBatchTests()
    {
        memory = new MemoryBudget(0, () => usedBytes);
        core = new RaftCore(new RaftOptions { Id = 1, Random = new Random(1), PreVote = false, RestartGuard = false }, log, 1);
        loop = new RaftLoop(options, null!, null!, TimeProvider.System, _ => { });
        var machine = MachineScript.NewMachine(owned: true);
        machine.RestoreGroup(1, 0);
        var knowledge = new ClusterKnowledge(TwoNodes.N1, new Alone());
        var services = new ShardServices(options, knowledge, null!, null!, new FakeLoad(), null!, TimeProvider.System, 0)
        {
            Memory = memory,
        };
        replica = new ShardReplica(machine, core, log, default, loop, services);
        core.Campaign(0);
        replica.RunUntilIdle();
        Step(new VoteResponse(2, 1, core.Term, false));
        Commit();
    }

    public void Dispose() => loop.Dispose();

    [Fact]
    public void Writes_end_together_and_each_is_checked_for_ownership()
    {
        Propose(Set(A, "a=1"), Set(Absent, "x=1"), Set(B, "b=1"), Set(A, "a=2"));
        Assert.Empty(ends);

        Commit();

        Assert.Equal(["a=1 Applied, x=1 NotOwned, b=1 Applied, a=2 Applied"], ends);
        Assert.Equal("2", MachineScript.Look(replica.Segment(A), "a"));
        Assert.Equal(0, replica.WaitingCount);
    }

    [Fact]
    public void A_committed_part_is_answered_without_waiting_for_the_rest()
    {
        Propose(Set(A, "a=1"), Set(A, "a=2"), Set(A, "a=3"));

        Commit(behind: 1);
        Assert.Equal(["a=1 Applied, a=2 Applied"], ends);

        Commit();
        Assert.Equal("a=3 Applied", ends[1]);
    }

    [Fact]
    public void A_new_leader_that_keeps_only_the_start_leaves_the_rest_not_executed()
    {
        var (term, first) = (core.Term, core.LastIndex + 1);
        Propose(Set(A, "a=1"), Set(A, "a=2"), Set(A, "a=3"));

        Step(new AppendRequest(2, 1, term + 1, first, term, [new Entry(term + 1, first + 1, EntryKind.Normal, default)], first + 1));

        Assert.Equal(["a=1 Applied", "a=2 NotLeader, a=3 NotLeader"], ends);
        Assert.Equal("1", MachineScript.Look(replica.Segment(A), "a"));
    }

    [Fact]
    public void The_uncommitted_rest_is_unknown_if_no_leader_decides_it()
    {
        Propose(Set(A, "a=1"), Set(A, "a=2"), Set(A, "a=3"));
        Commit(behind: 2);

        Step(new VoteRequest(2, 1, core.Term + 1, core.LastIndex, core.Term, Forced: true));
        replica.AfterStep(options.LostWaitMs);

        Assert.Equal(["a=1 Applied", "a=2 Unknown, a=3 Unknown"], ends);
    }

    [Fact]
    public void A_hold_keeps_back_only_the_writes_of_its_segment()
    {
        var hold = new SegmentHold(A, _ => { });
        replica.Holds.Request(hold);
        replica.RunUntilIdle();

        Propose(Set(A, "a=1"), Set(B, "b=1"));
        Commit();
        Assert.Equal(["b=1 Applied"], ends);
        Assert.True(hold.IsValid);

        replica.Holds.Release(hold, 0);
        replica.RunUntilIdle();
        Commit();
        Assert.Equal("a=1 Applied", ends[1]);
    }

    [Fact]
    public void A_hold_waits_for_the_last_write_of_its_segment_in_a_batch()
    {
        Propose(Set(B, "b=1"), Set(A, "a=1"), Set(B, "b=2"));
        var hold = new SegmentHold(A, _ => { });
        replica.Holds.Request(hold);

        Commit(behind: 2);
        Assert.False(hold.WasGranted);

        Commit(behind: 1);
        Assert.True(hold.WasGranted);
    }

    [Fact]
    public void A_batch_does_not_overtake_writes_that_waited_for_a_failed_leader_transfer()
    {
        core.TransferLeadership(3, 0);
        Propose(Set(A, "a=1"), Set(A, "a=2"));
        while (core.TransferTarget != 0)
        {
            core.Tick(0);
        }

        Propose(Set(A, "a=3"));
        Commit();

        Assert.Equal(["a=1 Applied", "a=2 Applied", "a=3 Applied"], ends);
    }

    [Fact]
    public void Near_the_memory_limit_each_write_is_decided_alone()
    {
        memory.MaxBytes = 50;
        Propose(Set(A, "a=1"), Set(A, "a=2"));
        usedBytes = 51;

        Commit();

        Assert.Equal(["a=1 Applied", "a=2 OutOfMemory"], ends);
    }

    [Fact]
    public void A_batch_reserves_its_memory_until_it_ends()
    {
        memory.MaxBytes = 200;
        Propose(Set(A, "a=1"), Set(A, "a=2"));
        Assert.False(memory.HasRoomFor(100));

        Commit();

        Assert.Single(ends);
        Assert.True(memory.HasRoomFor(200));
    }

    [Fact]
    public void The_limit_on_waiting_proposals_counts_writes()
    {
        Propose([.. Enumerable.Range(0, 49).Select(_ => Set(A, "a=1"))]);

        Propose(Set(A, "a=2"), Set(A, "a=3"));

        Assert.Equal(["a=3 Busy"], ends);
        Commit();
        Assert.Equal("2", MachineScript.Look(replica.Segment(A), "a"));
    }

    [Fact]
    public void A_malformed_write_leaves_no_client_waiting()
    {
        Propose(Set(A, "a=1"), Set(A, "no equals sign"), Set(B, "b=1"));

        Assert.ThrowsAny<ArgumentException>(() => Commit());

        Assert.Equal(["a=1 Applied, no equals sign Unknown, b=1 Unknown"], ends);
        Assert.False(replica.Gate(A).IsHeldByCurrentThread);
    }

    [Fact]
    public void A_leader_keeps_in_memory_only_the_entries_that_a_replica_lacks()
    {
        Propose(Set(A, "a=1"), Set(A, "a=2"), Set(A, "a=3"));
        Commit();
        Assert.Equal(log.FirstIndex, log.FirstInMemory);

        Step(new AppendResponse(3, 1, core.Term, core.LastIndex - 1, false, 0, 0));

        Assert.Equal(core.LastIndex, log.FirstInMemory);
    }

    void IBatchWaiter.Complete(ReadOnlySpan<ClientWrite> writes) => ends.Add(string.Join(", ", writes.ToArray().AsEnumerable()));

    private Write Set(SegmentId segment, string command) => new(this, segment, command);

    private void Propose(params ClientWrite[] writes)
    {
        new ProposalBatch(replica, memory, writes, this).Begin(0);
        replica.RunUntilIdle();
    }

    private void Commit(ulong behind = 0) => Step(new AppendResponse(2, 1, core.Term, core.LastIndex - behind, false, 0, 0));

    private void Step(RaftMessage message)
    {
        replica.Receive(message, 0);
        replica.RunUntilIdle();
    }

    private sealed class Write : ClientWrite
    {
        private readonly IBatchWaiter waiter;
        private ProposalOutcome? result;

        public Write(IBatchWaiter waiter, SegmentId segment, string command) =>
            (this.waiter, Segment, Command, MayAddData, IsQuick) = (waiter, segment, Encoding.ASCII.GetBytes(command), true, true);

        public override void Charge(long cpuTicks) => throw new NotSupportedException();

        public override void Complete(ProposalOutcome outcome, ReadOnlySpan<byte> reply)
        {
            Record(outcome, reply);
            waiter.Complete([this]);
        }

        public override void Record(ProposalOutcome outcome, ReadOnlySpan<byte> reply)
        {
            Assert.Null(result);
            result = outcome;
        }

        public override string ToString() => $"{Encoding.ASCII.GetString(Command.Span)} {result}";
    }
}
