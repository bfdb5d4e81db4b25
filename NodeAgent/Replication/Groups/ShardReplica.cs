using System.Runtime.InteropServices;
using ShardConsole.NodeAgent.Coordination.Clocks;
using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// A shard's replica on this node. Applying runs on the loop's thread, under the locks of the segments that an entry names; what
/// <see cref="IShardReplica"/> offers may be called from any thread.
/// </summary>
internal sealed partial class ShardReplica : GroupReplica, IShardReplica
{
    private readonly RaftLoop loop;
    private readonly ShardServices services;
    private readonly ShardMachine machine;
    private readonly CheckpointRound checkpoints;
    private readonly LogFetcher fetcher;
    private readonly ShardApplier applier;
    private readonly List<ReadOnlyMemory<byte>> batchEntries = [];
    private readonly EntrySlab slab = new();
    private readonly GroupClock clock = new();
    private readonly Lock[] gates;
    private ulong servingTerm;

    // A timestamp, so that a read compares what the clock says and converts nothing.
    private long leaseEnd;
    private long leaseMs;
    private long freshUntil;
    private long heardUntil;
    private long followingSince;
    private (ulong Leader, ulong Term) followed;
    private ulong leader;
    private long lastStampMs;
    private long stampedAt = -1;

    /// <param name="machine">Restored from its checkpoints.</param>
    /// <param name="core">At the applied index of the machine.</param>
    /// <param name="log">The persisted log.</param>
    /// <param name="record">The group record as of the log's snapshot mark.</param>
    /// <param name="loop">The loop that owns this replica.</param>
    /// <param name="services">What all shards of the node share.</param>
    public ShardReplica(ShardMachine machine, RaftCore core, GroupLog log, ReadOnlyMemory<byte> record, RaftLoop loop, ShardServices services)
        : base(GroupId.Of(machine.Shard), core, log, services.Options)
    {
        this.loop = loop;
        this.services = services;
        this.machine = machine;
        this.record = record;
        gates = [.. machine.Segments.Select(_ => new Lock())];
        applier = new ShardApplier(this, services);
        checkpoints = new CheckpointRound(this, loop, services);
        fetcher = new LogFetcher(this, loop, services.Store, services.Options);
        Admission = new WriteAdmission(services.Memory, services.Options.MaxWaitingPerGroup);
        Holds = new SegmentHolds(machine, services.Options.MaxWaitingPerGroup);
    }

    /// <inheritdoc/>
    public ShardId Shard => machine.Shard;

    /// <summary>The replicated state. On the loop's thread; segments under their locks.</summary>
    public ShardMachine Machine => machine;

    /// <inheritdoc/>
    public NodeId Leader => new(Volatile.Read(ref leader));

    /// <inheritdoc/>
    public ulong ServingTerm => Volatile.Read(ref servingTerm);

    /// <inheritdoc/>
    public long GroupTimeMs => clock.At(machine.GroupTimeMs, CeilingMs);

    /// <inheritdoc/>
    public bool FreshFollower => loop.Now < Volatile.Read(ref freshUntil);

    /// <inheritdoc/>
    public TimeSpan? Following => loop.Now is var now && now < Volatile.Read(ref heardUntil) ? TimeSpan.FromMilliseconds(now - Volatile.Read(ref followingSince)) : null;

    public WorkLog Work => services.Load.Work;

    /// <summary>Clients' writes pass through it first.</summary>
    public WriteAdmission Admission { get; }

    /// <summary>The holds of transactions and scripts. On the loop's thread.</summary>
    public SegmentHolds Holds { get; }

    /// <inheritdoc/>
    public bool IsOutOfMemory => services.Memory.Estimate(0, 0) > 0 && services.Memory.IsExceeded;

    /// <summary>Segments that the running checkpoint round has yet to write. From any thread.</summary>
    public int PendingCheckpoints => checkpoints.Pending;

    /// <summary>Does what a leader owes to migrations; null on replicas of a node without them.</summary>
    public IShardLeading? Leading { get; set; }

    /// <summary>Takes part in comparisons of replicas; null until it is attached.</summary>
    public IShardChecking? Checking { get; set; }

    // Until cluster time is known, a wrong system clock could expire keys.
    private bool KnowsTime => services.Clock?.Status != ClockStatus.Unknown;

    private ProposalOutcome? Refusal =>
        ServingTerm == 0 ? ProposalOutcome.NotLeader : services.RefusesWrites ? ProposalOutcome.StorageFailed : null;

    private long CeilingMs => services.Clock?.CeilingMs ?? long.MaxValue;

    /// <inheritdoc/>
    public bool HoldsLease(ulong term, long timestamp) => term != 0 && Volatile.Read(ref servingTerm) == term && timestamp < Volatile.Read(ref leaseEnd);

    /// <inheritdoc/>
    public SegmentReplica Segment(SegmentId segment) => machine.Segment(segment);

    /// <inheritdoc/>
    public Lock Gate(SegmentId segment) => gates[segment.Value];

    /// <inheritdoc/>
    public void ConfirmLeadership(ulong term, Action<bool> done)
    {
        if (loop.HasEnded)
        {
            done(false);
            return;
        }

        loop.Post(() => Confirm(term, loop.Now, ok => done(ok && IsServing && Core.Term == term)));
    }

    /// <inheritdoc/>
    public void Propose(SegmentId segment, ReadOnlyMemory<byte> command, bool mayAddData, IProposalWaiter waiter) =>
        Propose(ShardEntryKind.Command, segment, command, mayAddData, waiter);

    /// <inheritdoc/>
    public void Propose(ClientWrite[] writes, IBatchWaiter waiter)
    {
        var batch = new ProposalBatch(this, services.Memory, writes, waiter);
        if (Refusal is { } outcome)
        {
            batch.Fail(outcome);
        }
        else
        {
            loop.Propose(batch);
        }
    }

    /// <inheritdoc/>
    public void ProposeFlush(IReadOnlyList<SegmentId> segments, IProposalWaiter waiter) => Propose(ShardEntryKind.Flush, default, ShardEntryCodec.Flush(segments).AsMemory(ShardEntryCodec.HeadBytes), false, waiter);

    /// <inheritdoc/>
    public void ProposeExpire(SegmentId segment, ReadOnlyMemory<byte> key, IProposalWaiter waiter) =>
        Propose(ShardEntryKind.Expire, segment, key, false, waiter);

    /// <inheritdoc/>
    public void Hold(SegmentHold hold)
    {
        // A proposal does not wake the loop during a disk write, but a hold need not wait for that.
        loop.Propose(new HoldRequest(this, hold));
        loop.Post(static () => { });
    }

    /// <inheritdoc/>
    public void Commit(SegmentHold hold, ReadOnlyMemory<byte> command, IProposalWaiter waiter)
    {
        if (services.RefusesWrites)
        {
            Release(hold);
            waiter.Complete(ProposalOutcome.StorageFailed, default);
            return;
        }

        var growthBytes = services.Memory.Estimate(command.Length, 0);
        var writes = new ShardProposal(this, ShardEntryKind.Command, hold.Segment, command, waiter) { GrowthBytes = growthBytes };
        loop.Propose(new HoldCommit(this, hold, writes, services.Memory));
    }

    /// <inheritdoc/>
    public void Release(SegmentHold hold) => loop.Post(() => Holds.Release(hold, loop.Now));

    /// <summary>The group's time is at least this from now on. On the loop's thread.</summary>
    public void RaiseTime(long toMs) => clock.Raise(toMs, CeilingMs);

    /// <summary>Gives an entry the shard's time. On the loop's thread.</summary>
    public void Stamp(Span<byte> entry) => ShardEntryCodec.RaiseTime(entry, StampAt(services.Time.GetUtcNow().ToUnixTimeMilliseconds()));

    /// <summary>Makes the entry of a client's write and proposes it. On the loop's thread, whose time is <paramref name="now"/>: entries of one millisecond share one look at the clock.</summary>
    public bool TryPropose(ShardEntryKind kind, SegmentId segment, ReadOnlySpan<byte> body, ShardProposal proposal, long now)
    {
        var entry = slab.Take(ShardEntryCodec.HeadBytes + body.Length);
        ShardEntryCodec.Write(entry.Span, kind, segment, body);
        ShardEntryCodec.RaiseTime(entry.Span, NextStamp(now));
        return TryAppend(entry, kind, segment, proposal);
    }

    /// <summary>Appends all the writes, or none if something may hold one of them back. On the loop's thread.</summary>
    public bool TryPropose(ReadOnlySpan<ClientWrite> writes, ProposalBatch batch, long now)
    {
        if (!IsServing || !Holds.IsEmpty || Checking is { IsHolding: true } || IsHandingOver)
        {
            return false;
        }

        var (timeMs, index) = (NextStamp(now), Core.LastIndex);
        foreach (var write in writes)
        {
            var entry = slab.Take(ShardEntryCodec.HeadBytes + write.Command.Length);
            ShardEntryCodec.Write(entry.Span, ShardEntryKind.Command, write.Segment, write.Command.Span);
            ShardEntryCodec.RaiseTime(entry.Span, timeMs);
            batchEntries.Add(entry);
        }

        var isProposed = TryPropose(CollectionsMarshal.AsSpan(batchEntries), batch);
        batchEntries.Clear();
        foreach (var write in isProposed ? writes : [])
        {
            Holds.OnProposed(ShardEntryKind.Command, write.Segment, ++index);
        }

        return isProposed;
    }

    /// <summary>Proposes an entry of a migration; nobody waits, its application is seen by <see cref="Leading"/>. On the loop's thread.</summary>
    public bool TryProposeControl(byte[] entry)
    {
        Stamp(entry);
        var head = ShardEntryCodec.Head(entry);
        return TryAppend(entry, head.Kind, head.Segment, null);
    }

    /// <inheritdoc/>
    public override void OnTick(long now)
    {
        clock.Tick(machine.GroupTimeMs, services.Time.GetUtcNow().ToUnixTimeMilliseconds(), CeilingMs, now);
        ExpireActively();
        MaybeReturnLeadership(now);
        checkpoints.Tick();
    }

    /// <inheritdoc/>
    protected override void Expect(ReadOnlySpan<Entry> entries) => applier.Expect(entries);

    /// <inheritdoc/>
    protected override void Apply(ReadOnlySpan<Entry> entries, IEntryWaiter? waiter) => applier.Apply(entries, waiter);

    /// <inheritdoc/>
    protected override void OnStepped(long now)
    {
        var serving = IsServing && KnowsTime ? Core.Term : 0;
        var known = KnownLeader;
        var changed = serving != servingTerm || known != leader;
        if (serving == 0)
        {
            Volatile.Write(ref servingTerm, 0);
        }

        if (serving == 0)
        {
            Volatile.Write(ref leaseEnd, long.MinValue);
        }
        else if (leaseEnd == long.MinValue || leaseMs != Core.LeaseUntil)
        {
            leaseMs = Core.LeaseUntil;
            Volatile.Write(ref leaseEnd, loop.TimestampAt(leaseMs));
        }

        Volatile.Write(ref servingTerm, serving);
        Volatile.Write(ref leader, known);
        Volatile.Write(ref freshUntil, KnowsTime && Core.HeardAt is { } heard && Applied >= Core.HeardCommit ? heard + services.Options.FollowerStalenessMs : 0);
        NoteFollowing(now);
        if (changed)
        {
            Leading?.OnTerm(serving, now);
            Checking?.OnTerm(serving, now);
            services.Knowledge.SignalChange();
        }

        fetcher.Look();
        Leading?.OnStepped(now);
        Checking?.OnStepped(now);
        BeginHeldBack(now);

        // Near the memory limit, jobs wait here for the writes in flight, as plain writes do in their admission.
        var mayBegin = Core.TransferTarget == 0 && Checking is not { IsHolding: true } && !services.Memory.IsUndecided;
        Holds.Advance(serving, Core.LastIndex, mayBegin, now);
        if (serving == 0)
        {
            Admission.RefuseAll();
        }

        Admission.Resume(now);
    }

    private bool TryAppend(ReadOnlyMemory<byte> entry, ShardEntryKind kind, SegmentId segment, ShardProposal? proposal)
    {
        if (!TryPropose(entry, proposal))
        {
            return false;
        }

        Holds.OnProposed(kind, segment, Core.LastIndex);
        return true;
    }

    private void NoteFollowing(long now)
    {
        var heard = Core.HeardAt;
        var follows = heard is null ? default : (Core.Leader, Core.Term);

        // After a break too it begins anew: what a process that was paused reads first are old messages, of a leader that may be none any more.
        if (follows != followed || now >= heardUntil)
        {
            followed = follows;
            Volatile.Write(ref followingSince, now);
        }

        Volatile.Write(ref heardUntil, heard is { } at ? at + services.Options.FollowerStalenessMs : 0);
    }

    private long StampAt(long utcMs) => lastStampMs = clock.Stamp(machine.GroupTimeMs, utcMs, CeilingMs);

    private long NextStamp(long now)
    {
        var utcMs = now == stampedAt ? lastStampMs : services.Time.GetUtcNow().ToUnixTimeMilliseconds();
        stampedAt = now;
        return StampAt(utcMs);
    }

    private void Propose(ShardEntryKind kind, SegmentId segment, ReadOnlyMemory<byte> body, bool mayAddData, IProposalWaiter waiter)
    {
        if (Refusal is { } outcome)
        {
            waiter.Complete(outcome, default);
            return;
        }

        var growthBytes = mayAddData ? services.Memory.Estimate(body.Length, waiter.ExtraBytes) : 0;
        loop.Propose(new ShardProposal(this, kind, segment, body, waiter) { GrowthBytes = growthBytes });
    }
}
