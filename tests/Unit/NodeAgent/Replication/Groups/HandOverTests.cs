using System.Text;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Unit.NodeAgent.Platform.Primitives;
using ShardConsole.Unit.NodeAgent.Redis.Routing;
using ShardConsole.Unit.NodeAgent.State.Machines;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

/// <summary>Clients' writes that come while a shard's leadership is handed over.</summary>
public sealed class HandOverTests : IDisposable
{
    private readonly RaftLoop loop;
    private readonly RaftCore core;
    private readonly ShardReplica replica;

    public HandOverTests()
    {
        var options = new RaftLoopOptions();
        var log = new GroupLog(new HardState(1, 0, 1), new SnapshotMark(1, 1, ConfigurationState.OfVoters([1, 2])));
        core = new RaftCore(new RaftOptions { Id = 1, Random = new Random(1), PreVote = false, RestartGuard = false }, log, 1);
        loop = new RaftLoop(options, null!, null!, TimeProvider.System, _ => { });
        var machine = MachineScript.NewMachine(owned: true);
        machine.RestoreGroup(1, 0);
        replica = new ShardReplica(
            machine, core, log, default, loop,
            new ShardServices(options, new ClusterKnowledge(TwoNodes.N1, new Alone()), null!, null!, new FakeLoad(), null!, TimeProvider.System, long.MaxValue));
        core.Campaign(0);
        Work();
        Step(new VoteResponse(2, 1, core.Term, false), 0);
        Step(new AppendResponse(2, 1, core.Term, core.LastIndex, false, 0, 0), 0);
        Assert.True(replica.IsServing);
    }

    public void Dispose() => loop.Dispose();

    [Fact]
    public void They_are_executed_here_where_the_other_does_not_take_over()
    {
        core.TransferLeadership(2, 0);
        Work();
        var write = Write("k", "1");
        Assert.Null(write.Outcome);

        // What an election timeout without an answer comes to.
        core.TransferLeadership(1, 100);
        Work(100);
        Step(new AppendResponse(2, 1, core.Term, core.LastIndex, false, 0, 0), 100);
        Assert.Equal(ProposalOutcome.Applied, write.Outcome);
        Assert.Equal("1", MachineScript.Look(replica.Machine.Segment(MachineScript.Segment), "k"));
    }

    [Fact]
    public void They_are_routed_again_where_the_other_leads()
    {
        core.TransferLeadership(2, 0);
        Work();
        var write = Write("k", "1");

        Step(new VoteRequest(2, 1, core.Term + 1, core.LastIndex, core.Term, Forced: true), 10);

        Assert.Equal(ProposalOutcome.NotLeader, write.Outcome);
    }

    [Fact]
    public void They_are_routed_again_where_the_replica_goes()
    {
        core.TransferLeadership(2, 0);
        Work();
        var write = Write("k", "1");

        replica.Close();

        Assert.Equal(ProposalOutcome.NotLeader, write.Outcome);
    }

    private Waiter Write(string key, string value)
    {
        var waiter = new Waiter();
        new ShardProposal(replica, ShardEntryKind.Command, MachineScript.Segment, Encoding.UTF8.GetBytes($"{key}={value}"), waiter).Begin(0);
        return waiter;
    }

    private void Step(RaftMessage message, long now)
    {
        replica.Receive(message, now);
        Work(now);
    }

    private void Work(long now = 0)
    {
        do
        {
            while (core.HasReady)
            {
                var ready = core.TakeReady();
                replica.Persisted(ready);
                replica.ApplyAll(ready.Committed);
                core.Advance(ready);
            }

            replica.AfterStep(now);
        }
        while (core.HasReady);
    }

    private sealed class Waiter : IProposalWaiter
    {
        public int Protocol => 2;

        public ProposalOutcome? Outcome { get; private set; }

        public void Complete(ProposalOutcome outcome, ReadOnlySpan<byte> reply) => Outcome = outcome;
    }
}
