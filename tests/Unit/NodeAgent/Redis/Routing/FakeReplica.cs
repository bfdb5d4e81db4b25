using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.NodeAgent.Redis.Routing;

/// <summary>A replica without a log: it applies a proposal at once, or keeps it until the test decides.</summary>
internal sealed class FakeReplica : IShardReplica
{
    private readonly CommandExecutor executor = new(CommandTable.Default);
    private readonly SegmentReplica[] segments;
    private readonly Lock[] gates;
    private readonly TimeProvider clock;

    public FakeReplica(ShardId shard, int segmentCount, TimeProvider clock)
    {
        Shard = shard;
        this.clock = clock;
        gates = [.. Enumerable.Range(0, segmentCount).Select(_ => new Lock())];
        segments = [.. Enumerable.Range(0, segmentCount).Select(i => new SegmentReplica(new SegmentId((ushort)i)))];
    }

    public sealed record Proposal(SegmentId Segment, byte[] Command, IProposalWaiter Waiter);

    public ShardId Shard { get; }

    public NodeId Leader { get; set; }

    public ulong ServingTerm { get; set; } = 1;

    public long GroupTimeMs { get; set; }

    public bool Lease { get; set; } = true;

    public bool FreshFollower { get; set; }

    public TimeSpan? Following { get; set; }

    /// <summary>Whether a proposal waits for <see cref="Apply"/>.</summary>
    public bool Keeps { get; set; }

    /// <summary>What is answered without applying; null: it is applied where the segment is Owned.</summary>
    public ProposalOutcome? Refuses { get; set; }

    public List<Proposal> Kept { get; } = [];

    public List<int> BatchSizes { get; } = [];

    public int Confirmations { get; private set; }

    public bool ConfirmsWith { get; set; } = true;

    public List<byte[]> ExpireProposals { get; } = [];

    /// <summary>That many deletions of expired keys carry a time at which the key is still alive.</summary>
    public int ExpiresLate { get; set; }

    /// <summary>How long before the clock's time that of an entry is: a leader gives those of one moment the same.</summary>
    public long BehindMs { get; set; }

    /// <summary>Called with the number of kept proposals whenever one is kept.</summary>
    public Action<int>? OnKept { get; set; }

    public bool HoldsLease(ulong term, long timestamp) => Lease && term == ServingTerm;

    public SegmentReplica Segment(SegmentId segment) => segments[segment.Value];

    /// <summary>Makes segments Owned, with a table.</summary>
    public FakeReplica Own(params IEnumerable<int> numbers)
    {
        foreach (var number in numbers)
        {
            segments[number].State = SegmentState.Owned;
            segments[number].Table ??= new SegmentTable();
        }

        return this;
    }

    public Lock Gate(SegmentId segment) => gates[segment.Value];

    public void ConfirmLeadership(ulong term, Action<bool> done)
    {
        Confirmations++;
        done(ConfirmsWith);
    }

    /// <summary>Kept writes end one by one, as after a split; others end together.</summary>
    public void Propose(ClientWrite[] writes, IBatchWaiter waiter)
    {
        BatchSizes.Add(writes.Length);
        if (Keeps)
        {
            Array.ForEach(writes, write => Propose(write.Segment, write.Command, write.MayAddData, write));
            return;
        }

        foreach (var write in writes)
        {
            var reply = new ReplyBuffer();
            write.Record(Execute(new Proposal(write.Segment, write.Command.ToArray(), write), reply), reply.Written);
        }

        waiter.Complete(writes);
    }

    public void Propose(SegmentId segment, ReadOnlyMemory<byte> command, bool mayAddData, IProposalWaiter waiter)
    {
        var proposal = new Proposal(segment, command.ToArray(), waiter);
        if (Keeps)
        {
            lock (Kept)
            {
                Kept.Add(proposal);
                OnKept?.Invoke(Kept.Count);
            }

            return;
        }

        Apply(proposal);
    }

    public void Apply(Proposal proposal)
    {
        var reply = new ReplyBuffer();
        proposal.Waiter.Complete(Execute(proposal, reply), reply.Written);
    }

    /// <summary>Applies all kept proposals before it answers one, so that a write that an answer releases cannot overtake them.</summary>
    public void Release()
    {
        var applied = Kept.ConvertAll(proposal => new ReplyBuffer() is var reply ? (proposal.Waiter, Outcome: Execute(proposal, reply), reply) : default);
        Keeps = false;
        applied.ForEach(write => write.Waiter.Complete(write.Outcome, write.reply.Written));
    }

    private ProposalOutcome Execute(Proposal proposal, ReplyBuffer reply)
    {
        var segment = Segment(proposal.Segment);
        var outcome = Refuses ?? ProposalOutcome.Applied;
        lock (Gate(segment.Id))
        {
            if (outcome == ProposalOutcome.Applied && segment.State != SegmentState.Owned)
            {
                outcome = ProposalOutcome.NotOwned;
            }

            if (outcome == ProposalOutcome.Applied)
            {
                executor.Execute(proposal.Command, segment.Table!, Now(), proposal.Waiter.Protocol, reply);
            }
        }

        return outcome;
    }

    public bool IsOutOfMemory { get; set; }

    /// <summary>Null: a hold is decided at once. Else it is handed over, and the test calls <see cref="Decide"/>.</summary>
    public Action<SegmentHold>? OnHold { get; set; }

    public void Hold(SegmentHold hold) => (OnHold ?? Decide)(hold);

    public void Decide(SegmentHold hold)
    {
        hold.Term = ServingTerm;
        hold.Decided(hold.IsValid = ServingTerm > 0 && Segment(hold.Segment).State == SegmentState.Owned);
    }

    public void Commit(SegmentHold hold, ReadOnlyMemory<byte> command, IProposalWaiter waiter) => Propose(hold.Segment, command, false, waiter);

    public void Release(SegmentHold hold) => hold.IsValid = false;

    public void ProposeFlush(IReadOnlyList<SegmentId> segments, IProposalWaiter waiter)
    {
        foreach (var segment in segments.Select(Segment))
        {
            lock (Gate(segment.Id))
            {
                segment.Table!.Clear();
            }
        }

        waiter.Complete(ProposalOutcome.Applied, default);
    }

    public void ProposeExpire(SegmentId segment, ReadOnlyMemory<byte> key, IProposalWaiter waiter)
    {
        ExpireProposals.Add(key.ToArray());
        if (Refuses is null && ExpiresLate-- <= 0)
        {
            var held = Segment(segment);
            lock (Gate(held.Id))
            {
                if (held.Table!.TryGet(key.Span, out var value) && value.ExpiresAtMs != 0 && value.ExpiresAtMs <= Now())
                {
                    held.Table.Remove(key.Span);
                }
            }
        }

        waiter.Complete(Refuses ?? ProposalOutcome.Applied, "$-1\r\n"u8);
    }

    private long Now() => Math.Max(GroupTimeMs, clock.GetUtcNow().ToUnixTimeMilliseconds() - BehindMs);
}
