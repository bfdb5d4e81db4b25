using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Unit.NodeAgent.Platform.Primitives;
using ShardConsole.Unit.NodeAgent.Redis.Routing;
using ShardConsole.Unit.NodeAgent.State.Machines;
using ShardConsole.Unit.Support;
using static ShardConsole.NodeAgent.Replication.Groups.ProposalOutcome;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

/// <summary>A leader of two replicas with a memory limit of 100 bytes.</summary>
public sealed class WriteAdmissionTests : IDisposable
{
    private readonly List<ProposalOutcome> outcomes = [];
    private readonly RaftLoop loop;
    private readonly RaftCore core;
    private readonly ShardReplica replica;
    private long usedBytes;

    public WriteAdmissionTests()
    {
        var options = new RaftLoopOptions { MaxWaitingPerGroup = 4 };
        var log = new GroupLog(new HardState(1, 0, 1), new SnapshotMark(1, 1, ConfigurationState.OfVoters([1, 2])));
        core = new RaftCore(new RaftOptions { Id = 1, Random = new Random(1), PreVote = false, RestartGuard = false }, log, 1);
        loop = new RaftLoop(options, null!, null!, TimeProvider.System, _ => { });
        var machine = MachineScript.NewMachine(owned: true);
        machine.RestoreGroup(1, 0);
        var knowledge = new ClusterKnowledge(TwoNodes.N1, new Alone());
        var services = new ShardServices(options, knowledge, null!, null!, new FakeLoad(), null!, TimeProvider.System, 100)
        {
            Memory = new MemoryBudget(100, () => usedBytes),
        };
        replica = new ShardReplica(machine, core, log, default, loop, services);
        core.Campaign(0);
        replica.RunUntilIdle();
        Step(new VoteResponse(2, 1, core.Term, false));
        Commit();
    }

    public void Dispose() => loop.Dispose();

    [Fact]
    public void A_burst_stops_with_the_write_that_exceeds_the_limit_and_later_deletes_keep_their_place()
    {
        Write(reserves: 60, takes: 60, times: 4);
        Write(reserves: 0, takes: -60);

        Commit();
        Commit();

        Assert.Equal([Applied, Applied, OutOfMemory, OutOfMemory, Applied], outcomes);
    }

    [Fact]
    public void Writes_that_take_less_than_their_estimate_wait_and_all_succeed()
    {
        Write(reserves: 1000, takes: 1, times: 3);

        Commit();
        Commit();
        Commit();

        Assert.Equal([Applied, Applied, Applied], outcomes);
    }

    [Fact]
    public void The_queue_has_a_limit_and_is_routed_again_when_leadership_is_lost()
    {
        Write(reserves: 1000, takes: 1, times: 6);

        Step(new VoteRequest(2, 1, core.Term + 1, core.LastIndex, core.Term, Forced: true));

        Assert.Equal([Busy, NotLeader, NotLeader, NotLeader, NotLeader], outcomes);
    }

    private void Write(long reserves, long takes, int times = 1)
    {
        var waiter = new Waiter(outcome =>
        {
            outcomes.Add(outcome);
            usedBytes += outcome == Applied ? takes : 0;
        });
        for (var i = 0; i < times; i++)
        {
            new ShardProposal(replica, ShardEntryKind.Command, MachineScript.Segment, "k=v"u8.ToArray(), waiter) { GrowthBytes = reserves }
                .Begin(0);
        }

        replica.RunUntilIdle();
    }

    private void Commit() => Step(new AppendResponse(2, 1, core.Term, core.LastIndex, false, 0, 0));

    private void Step(RaftMessage message)
    {
        replica.Receive(message, 0);
        replica.RunUntilIdle();
    }

    private sealed class Waiter(Action<ProposalOutcome> done) : IProposalWaiter
    {
        public int Protocol => 2;

        public void Complete(ProposalOutcome outcome, ReadOnlySpan<byte> reply) => done(outcome);
    }
}
