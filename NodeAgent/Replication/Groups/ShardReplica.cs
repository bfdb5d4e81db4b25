using System.Buffers;
using ShardConsole.NodeAgent.Coordination.Clocks;
using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.Store;
using ShardConsole.NodeAgent.Store.Failpoints;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// A shard's replica on this node. Applying runs on the loop's thread, under the locks of the segments that an entry names; what
/// <see cref="IShardReplica"/> offers may be called from any thread.
/// </summary>
internal sealed partial class ShardReplica : GroupReplica, IShardReplica
{
    private const int ReplyBytes = 4096;
    private const int MostReplyBytes = 1 << 20;

    private readonly RaftLoop loop;
    private readonly ShardServices services;
    private readonly ShardMachine machine;
    private readonly CheckpointRound checkpoints;
    private readonly LogFetcher fetcher;
    private readonly List<SegmentReplica> locked = [];
    private readonly EntrySlab slab = new();
    private readonly GroupClock clock = new();
    private readonly Lock[] gates;
    private ArrayBufferWriter<byte> reply = new(ReplyBytes);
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
    public void Propose(SegmentId segment, ReadOnlyMemory<byte> command, bool mayAddData, IProposalWaiter waiter, ProposalBatch? batch = null) =>
        Propose(ShardEntryKind.Command, segment, command, mayAddData, waiter, batch);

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
    public void Stamp(Span<byte> entry) => Stamp(entry, services.Time.GetUtcNow().ToUnixTimeMilliseconds());

    /// <summary>Makes the entry of a client's write and proposes it. On the loop's thread, whose time is <paramref name="now"/>: entries of one millisecond share one look at the clock.</summary>
    public bool TryPropose(ShardEntryKind kind, SegmentId segment, ReadOnlySpan<byte> body, ShardProposal proposal, long now)
    {
        var entry = slab.Take(ShardEntryCodec.HeadBytes + body.Length);
        ShardEntryCodec.Write(entry.Span, kind, segment, body);
        Stamp(entry.Span, now == stampedAt ? lastStampMs : services.Time.GetUtcNow().ToUnixTimeMilliseconds());
        stampedAt = now;
        return TryAppend(entry, kind, segment, proposal);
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
    protected override void Expect(ReadOnlySpan<Entry> entries)
    {
        machine.Expect(entries);
        foreach (ref readonly var entry in entries)
        {
            if (entry.Data.Length > ShardEntryCodec.HeadBytes && ShardEntryCodec.Head(entry.Data.Span).Segment.Value is var id
                && id < gates.Length)
            {
                CacheHints.Prefetch(gates[id], lines: 1);
            }
        }
    }

    /// <inheritdoc/>
    protected override void Apply(in Entry entry, IEntryWaiter? waiter)
    {
        locked.Clear();
        machine.SegmentsOf(entry, locked);
        var proposal = waiter as ShardProposal;
        reply.ResetWrittenCount();
        var began = proposal is null ? services.Time.GetTimestamp() : 0;
        var expirations = LazyExpiry.Count;
        var result = ApplyLocked(entry, proposal, 0);
        if (proposal is null && locked.Count == 1 && result.Outcome != ApplyOutcome.Nothing)
        {
            services.Load.Followed(result.Segment, ProcessorTime.Of(services.Time.GetTimestamp() - began));
        }

        proposal?.Applied(result.Outcome == ApplyOutcome.Applied, reply);
        if (reply.Capacity > MostReplyBytes)
        {
            // GETDEL and its like answer whole values: one large one would be held for ever, by each shard.
            reply = new ArrayBufferWriter<byte>(ReplyBytes);
        }

        if (servingTerm != 0)
        {
            services.ExpiredKeys += LazyExpiry.Count - expirations + (result.ExpiredKey ? 1 : 0);
        }

        if (result.StateChanged)
        {
            services.Knowledge.SignalChange();
        }

        if (Failpoint.IsArmed && MigrationPoints.Of(result) is { } point)
        {
            Failpoint.Hit(point);
        }

        Leading?.OnApplied(entry, result);
        Checking?.OnApplied(entry, result);
    }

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

    private void Stamp(Span<byte> entry, long utcMs)
    {
        lastStampMs = clock.Stamp(machine.GroupTimeMs, utcMs, CeilingMs);
        ShardEntryCodec.RaiseTime(entry, lastStampMs);
    }

    private void Propose(
        ShardEntryKind kind, SegmentId segment, ReadOnlyMemory<byte> body, bool mayAddData, IProposalWaiter waiter, ProposalBatch? batch = null)
    {
        if (ServingTerm == 0)
        {
            waiter.Complete(ProposalOutcome.NotLeader, default);
        }
        else if (services.RefusesWrites)
        {
            waiter.Complete(ProposalOutcome.StorageFailed, default);
        }
        else
        {
            var growthBytes = mayAddData ? services.Memory.Estimate(body.Length, waiter.ExtraBytes) : 0;
            var proposal = new ShardProposal(this, kind, segment, body, waiter) { GrowthBytes = growthBytes };
            if (batch is null)
            {
                loop.Propose(proposal);
            }
            else
            {
                batch.Add(loop, proposal);
            }
        }
    }

    private ApplyResult ApplyLocked(in Entry entry, ShardProposal? proposal, int next)
    {
        if (next == locked.Count)
        {
            return machine.Apply(entry, proposal?.Protocol ?? 2, proposal is null ? null : reply);
        }

        lock (Gate(locked[next].Id))
        {
            return ApplyLocked(entry, proposal, next + 1);
        }
    }
}
