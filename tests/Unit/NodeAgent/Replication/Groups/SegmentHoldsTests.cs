using System.Text;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.Platform.Primitives;
using ShardConsole.Unit.NodeAgent.Redis.Routing;
using ShardConsole.Unit.NodeAgent.State.Machines;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

/// <summary>Holds on the leader of two replicas, whose follower acknowledges when the test says so.</summary>
public sealed class SegmentHoldsTests : IDisposable
{
    private readonly List<string> events = [];
    private readonly MemoryBudget memory = new(0, () => 0);
    private readonly RaftLoop loop;
    private readonly RaftCore core;
    private readonly ShardReplica replica;

    public SegmentHoldsTests()
    {
        var options = new RaftLoopOptions { MaxWaitingPerGroup = 4 };
        var log = new GroupLog(new HardState(1, 0, 1), new SnapshotMark(1, 1, ConfigurationState.OfVoters([1, 2])));
        var machine = MachineScript.NewMachine(owned: true);
        machine.RestoreGroup(1, 0);
        core = new RaftCore(new RaftOptions { Id = 1, Random = new Random(1), PreVote = false, RestartGuard = false }, log, 1);
        loop = new RaftLoop(options, null!, null!, TimeProvider.System, _ => { });
        replica = new ShardReplica(machine, core, log, default, loop, new ShardServices(
            options, new ClusterKnowledge(TwoNodes.N1, new Alone()), null!, null!, new FakeLoad(), null!, TimeProvider.System, 0));
        core.Campaign(0);
        Settle();
        Receive(new VoteResponse(2, 1, core.Term, false));
        Acknowledge();
    }

    public void Dispose() => loop.Dispose();

    [Fact]
    public void A_hold_follows_earlier_writes_and_precedes_later_ones_of_its_segment_only()
    {
        Write("k=before");
        var hold = Hold();
        Write("k=after");
        Write("k=elsewhere", MachineScript.Other);
        Acknowledge();
        Commit(hold, "k=job");
        Acknowledge();

        Assert.Equal(["k=before Applied", "k=elsewhere Applied", "granted", "k=job Applied", "k=after Applied"], events);
    }

    [Fact]
    public void Writes_in_flight_for_other_segments_do_not_delay_a_hold()
    {
        Write("k=elsewhere", MachineScript.Other);

        Assert.True(Hold().IsValid);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_entry_that_cannot_wait_invalidates_the_hold(bool isFlush)
    {
        var hold = Hold();
        Write("k=queued");

        replica.TryProposeControl(
            isFlush ? ShardEntryCodec.Flush([MachineScript.Segment]) : ShardEntryCodec.Unfreeze(MachineScript.Segment, 9));
        Commit(hold, "k=job");
        Acknowledge();

        Assert.Equal(["granted", "k=job NotLeader", "k=queued Applied"], events);
    }

    [Fact]
    public void The_end_of_a_migration_does_not_interrupt_a_job()
    {
        var hold = Hold();
        replica.TryProposeControl(ShardEntryCodec.End(MachineScript.Segment, 9));
        Commit(hold, "k=job");
        Acknowledge();

        Assert.Equal(["granted", "k=job Applied"], events);
    }

    [Fact]
    public void A_hold_behind_a_freeze_is_refused()
    {
        replica.TryProposeControl(ShardEntryCodec.Freeze(MachineScript.Segment, 9));
        Hold();
        Acknowledge();

        Assert.Equal(["refused"], events);
    }

    [Fact]
    public void The_queue_has_a_limit_and_nothing_is_proposed_once_leadership_is_lost()
    {
        var hold = Hold();
        for (var i = 0; i < 5; i++)
        {
            Write("k=1");
        }

        Receive(new VoteRequest(2, 1, core.Term + 1, core.LastIndex, core.Term, Forced: true));
        Commit(hold, "k=job");

        Assert.Equal(["granted", "k=1 Busy", .. Enumerable.Repeat("k=1 NotLeader", 4), "k=job NotLeader"], events);
    }

    private SegmentHold Hold()
    {
        var hold = new SegmentHold(MachineScript.Segment, granted => events.Add(granted ? "granted" : "refused"));
        new HoldRequest(replica, hold).Begin(0);
        Settle();
        return hold;
    }

    private void Write(string command, SegmentId? segment = null)
    {
        Proposal(command, segment ?? MachineScript.Segment).Begin(0);
        Settle();
    }

    private void Commit(SegmentHold hold, string command)
    {
        new HoldCommit(replica, hold, Proposal(command, hold.Segment), memory).Begin(0);
        Settle();
    }

    private ShardProposal Proposal(string command, SegmentId segment) =>
        new(replica, ShardEntryKind.Command, segment, Encoding.ASCII.GetBytes(command), new Recorder(events, command));

    private void Acknowledge() => Receive(new AppendResponse(2, 1, core.Term, core.LastIndex, false, 0, 0));

    private void Receive(RaftMessage message)
    {
        replica.Receive(message, 0);
        Settle();
    }

    private void Settle()
    {
        for (replica.AfterStep(0); core.HasReady; replica.AfterStep(0))
        {
            var ready = core.TakeReady();
            replica.Persisted(ready);
            replica.ApplyAll(ready.Committed);
            core.Advance(ready);
        }
    }

    private sealed class Recorder(List<string> events, string command) : IProposalWaiter
    {
        public int Protocol => 2;

        public void Complete(ProposalOutcome outcome, ReadOnlySpan<byte> reply) => events.Add($"{command} {outcome}");
    }
}
