using System.Buffers;
using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.Store.Failpoints;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>Applies a shard's committed entries under their segments' locks, and reports the results. On the raft loop's thread.</summary>
internal sealed class ShardApplier(ShardReplica replica, ShardServices services)
{
    private const int ReplyBytes = 4096;
    private const int MaxKeptReplyBytes = 1 << 20;

    private readonly ShardMachine machine = replica.Machine;
    private readonly List<SegmentReplica> locked = [];
    private ArrayBufferWriter<byte> reply = new(ReplyBytes);

    // When the previous entry ended, if a follower has just applied it; else 0. That saves one of two clock readings.
    private long followedAt;

    /// <summary>Prefetches for entries that are applied next, without a pause.</summary>
    public void Expect(ReadOnlySpan<Entry> entries)
    {
        followedAt = 0;
        machine.Expect(entries);
        var segmentCount = machine.Segments.Count;
        foreach (ref readonly var entry in entries)
        {
            if (entry.Data.Length > ShardEntryCodec.HeadBytes && ShardEntryCodec.Head(entry.Data.Span).Segment is var segment
                && segment.Value < segmentCount)
            {
                CacheHints.Prefetch(replica.Gate(segment), lines: 1);
            }
        }
    }

    /// <summary>Applies one entry, or several of a <see cref="ProposalBatch"/>.</summary>
    public void Apply(ReadOnlySpan<Entry> entries, IEntryWaiter? waiter)
    {
        var expired = -LazyExpiry.Count;
        if (waiter is ProposalBatch batch)
        {
            followedAt = 0;
            batch.Apply(entries, reply);
        }
        else if (Apply(entries[0], waiter as ShardProposal).ExpiredKey)
        {
            expired++;
        }

        if (replica.ServingTerm != 0)
        {
            services.ExpiredKeys += expired + LazyExpiry.Count;
        }

        if (reply.Capacity > MaxKeptReplyBytes)
        {
            // GETDEL and similar commands return whole values, and each shard would keep its largest.
            reply = new ArrayBufferWriter<byte>(ReplyBytes);
        }
    }

    private ApplyResult Apply(in Entry entry, ShardProposal? proposal)
    {
        locked.Clear();
        machine.SegmentsOf(entry, locked);
        reply.ResetWrittenCount();
        var began = proposal is null && followedAt == 0 ? services.Time.GetTimestamp() : followedAt;
        var result = ApplyLocked(entry, proposal, 0);
        followedAt = 0;
        if (proposal is null && locked.Count == 1 && result.Outcome != ApplyOutcome.Nothing)
        {
            var ended = services.Time.GetTimestamp();
            Charge(result, ProcessorTime.Of(ended - began));
            followedAt = result.Kind == ShardEntryKind.Command ? ended : 0;
        }

        proposal?.Applied(result.Outcome == ApplyOutcome.Applied, reply);
        if (result.Kind != ShardEntryKind.Command)
        {
            Announce(entry, result);
        }

        return result;
    }

    private void Charge(in ApplyResult result, long ticks)
    {
        if (result.Kind is ShardEntryKind.Command or ShardEntryKind.Flush or ShardEntryKind.Repair)
        {
            services.Load.Followed(result.Segment, ticks);
            return;
        }

        services.Load.Work.Add(result.Kind == ShardEntryKind.Expire ? NodeWork.Expiry : NodeWork.Migrations, ticks, 1);
    }

    /// <summary>Commands need none of this: they change no ownership, and migrations take their effects from the table.</summary>
    private void Announce(in Entry entry, in ApplyResult result)
    {
        if (result.StateChanged)
        {
            services.Knowledge.SignalChange();
        }

        if (Failpoint.IsArmed && MigrationPoints.Of(result) is { } point)
        {
            Failpoint.Hit(point);
        }

        replica.Leading?.OnApplied(entry, result);
        replica.Checking?.OnApplied(entry, result);
    }

    private ApplyResult ApplyLocked(in Entry entry, ShardProposal? proposal, int next)
    {
        if (next == locked.Count)
        {
            var result = machine.Apply(entry, proposal?.Protocol ?? 2, proposal is null ? null : reply);
            if (result is { Kind: ShardEntryKind.Retained, StateChanged: true })
            {
                // Under the segment's lock, so that FLUSHALL never sees the new state without it.
                machine.Segment(result.Segment).LeftAt = services.Time.GetTimestamp();
            }

            return result;
        }

        lock (replica.Gate(locked[next].Id))
        {
            return ApplyLocked(entry, proposal, next + 1);
        }
    }
}
