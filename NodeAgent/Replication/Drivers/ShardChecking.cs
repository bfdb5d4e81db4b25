using ShardConsole.NodeAgent.Coordination.AntiEntropy;
using ShardConsole.NodeAgent.Coordination.Replicas;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.Store.Failpoints;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Replication.Drivers;

/// <summary>A shard's part in comparisons: its pictures as a replica, and, while this node leads it, the cores that compare. On the raft loop's thread.</summary>
internal sealed class ShardChecking(AntiEntropyDriver driver, ShardReplica replica) : IShardChecking
{
    private readonly AntiEntropyReplicaCore pictures = new(replica.Id);
    private readonly List<ShardProposal> held = [];
    private readonly CheckSuccession succession = new(replica.Id);
    private readonly Dictionary<SegmentId, (TaskCompletionSource<DropOutcome> Outcome, long Deadline)> dropRequests = [];
    private AntiEntropyLeaderCore? core;
    private OrphanCore? orphans;
    private long nextScrubAt;
    private ulong scrubCursor;
    private int scrubSegment;
    private int ended;
    private CheckReport? last;

    /// <inheritdoc/>
    public bool IsHolding => core?.Held is not null;

    /// <inheritdoc/>
    public bool IsBusy => core is not null && (core.Step != CheckStep.Idle || core.NextAtMs == 0);

    /// <inheritdoc/>
    public bool TryHold(ShardProposal proposal, ShardEntryKind kind, SegmentId segment)
    {
        if (core?.Held is not { } waiting || (kind != ShardEntryKind.Flush && segment != waiting) || held.Count >= driver.Options.MaxHeldWrites)
        {
            return false;
        }

        held.Add(proposal);
        return true;
    }

    /// <inheritdoc/>
    public void OnTerm(ulong servingTerm, long now)
    {
        if (core is not null && core.Term == servingTerm)
        {
            return;
        }

        if (core?.OpenFor is { } interrupted)
        {
            succession.OnDeposed(interrupted, now, driver.UnixMs);
        }

        EndDrops(now: long.MaxValue);
        (core, orphans) = (null, null);
        if (servingTerm != 0)
        {
            core = new AntiEntropyLeaderCore(replica.Machine, driver.Self, servingTerm, driver.Options, NextIn(), now, (segment, action) =>
            {
                lock (replica.Gate(segment.Id))
                {
                    action(segment);
                }
            });
            orphans = new OrphanCore(replica.Machine, servingTerm, driver.Options.OrphanMs);
            ended = 0;
            if (succession.OpenFor is { } by)
            {
                core.Begin(by);
            }
        }

        Release(now);
    }

    /// <inheritdoc/>
    public void OnApplied(in Entry entry, in ApplyResult result)
    {
        if (result.Kind == ShardEntryKind.Check)
        {
            Corrupt();
            var (term, number) = ShardEntryCodec.Control(entry.Data.Span);
            var picture = DigestPicture.Of(replica.Machine);
            pictures.OnCheck(picture, ShardEntryCodec.Head(entry.Data.Span).TimeMs);
            core?.OnCheck(term, number, picture, driver.Now);
        }
        else if (result.Kind == ShardEntryKind.Repair && core is not null && RepairEntry.Read(entry.Data) is { } repair)
        {
            core.OnRepair(repair, result.Outcome);
        }
    }

    /// <inheritdoc/>
    public void OnStepped(long now)
    {
        if (core is { Step: not CheckStep.Idle })
        {
            Look(now);
        }
    }

    /// <summary>Time has passed.</summary>
    public void Tick(long now)
    {
        if (core is not null && (core.Step != CheckStep.Idle || now >= core.NextAtMs))
        {
            Look(now);
        }

        if (orphans?.Look(now) is { } question)
        {
            driver.ToMeta(question);
        }

        if (core is null && !replica.Leader.IsNone && succession.OnFollowing(now) is { } reminder)
        {
            _ = driver.Send(replica.Leader, reminder);
        }

        EndDrops(now);
        Scrub(now);
    }

    /// <summary>A message of another node about this shard.</summary>
    public void OnMessage(NodeId from, AntiEntropyMessage message, int bytes, long now)
    {
        switch (message)
        {
            case SuspectCopy:
                core?.Begin($"damage at {from}");
                return;
            case TakeOver:
                Inherit("hand-over", now);
                return;
            case OpenCheck open:
                last = open.Last?.EndedUnixMs > (last?.EndedUnixMs ?? 0) ? open.Last : last;
                Inherit(open.By, now);
                return;
            case OwnersAnswer m when orphans is not null:
                var (drops, alarms) = orphans.OnAnswer(m, driver.UnixMs);
                foreach (var drop in drops)
                {
                    _ = replica.TryProposeControl(drop);
                }

                driver.Alarm(alarms);
                return;
        }

        if (pictures.Answer(message, replica.Applied) is { } answer)
        {
            driver.Send(from, answer);
        }
        else if (core is not null)
        {
            core.Exchanged(bytes);
            core.OnMessage(from, message, now);
            Look(now);
        }
    }

    /// <summary>Begins a comparison. False: this node does not lead the shard.</summary>
    public bool TryBegin(string by, long now)
    {
        core?.Begin(by);
        orphans?.Hurry();
        Tick(now);
        return core is not null;
    }

    /// <summary>Drops an orphan once the meta group confirms it. Returns null if it is no orphan, or not led here.</summary>
    public Task<DropOutcome>? TryDrop(SegmentId segment, long now)
    {
        if (dropRequests.TryGetValue(segment, out var running))
        {
            return running.Outcome.Task;
        }

        if (orphans?.TryDrop(segment) != true)
        {
            return null;
        }

        var outcome = new TaskCompletionSource<DropOutcome>(TaskCreationOptions.RunContinuationsAsynchronously);
        dropRequests[segment] = (outcome, now + driver.Options.DropMs);
        Tick(now);
        return outcome.Task;
    }

    /// <summary>What is known here; null where this node does not lead and knows no result.</summary>
    public ShardIntegrity? Status(long now) => core is not null
        ? new ShardIntegrity(
            replica.Shard, true, core.Step == CheckStep.Idle ? "" : core.Step.ToString(),
            core.NextAtMs == long.MaxValue ? 0 : driver.UnixMs + Math.Max(0, core.NextAtMs - now), last, orphans?.Orphans ?? [])
        : (succession.Interrupted ?? last) is { } report ? new ShardIntegrity(replica.Shard, false, "", 0, report, []) : null;

    /// <summary>Takes over another leader's check. Its message can arrive before or after this node's election.</summary>
    private void Inherit(string? by, long now)
    {
        if (core is null)
        {
            succession.OnAnnounced(by, now);
        }
        else if (by is not null && core.OpenFor is null)
        {
            core.Begin(by);
        }
    }

    private void Announce(OpenCheck announcement)
    {
        foreach (var member in GroupPicture.Of(replica.Core).Configuration.Members().Where(member => member != driver.Self.Value))
        {
            _ = driver.Send(new NodeId(member), announcement);
        }
    }

    private void EndDrops(long now)
    {
        foreach (var (segment, request) in dropRequests)
        {
            if (orphans!.TryEndDrop(segment, givesUp: now >= request.Deadline) is { } outcome)
            {
                dropRequests.Remove(segment);
                request.Outcome.SetResult(outcome);
            }
        }
    }

    private void Look(long now)
    {
        var work = core!.Look(GroupPicture.Of(replica.Core), now, driver.UnixMs);

        // Before the other messages, so that the end of this check does not cancel the TakeOver that follows it.
        if (succession.OnLeading(core.OpenFor) is { } announcement)
        {
            Announce(announcement with { Last = core.Last });
        }

        foreach (var (to, message) in work.Messages)
        {
            core.Exchanged(driver.Send(to, message));
        }

        foreach (var entry in work.Proposals)
        {
            // What is not taken is missed by its time limit, and tried again.
            _ = replica.TryProposeControl(entry);
        }

        if (!work.HandOver.IsNone)
        {
            replica.Core.TransferLeadership(work.HandOver.Value, now);
        }

        driver.Alarm(work.Alarms);
        if (core.Ended != ended)
        {
            ended = core.Ended;
            last = core.Last!;
            driver.OnEnded(replica.Shard, last);
        }

        if (core.Held is null)
        {
            Release(now);
        }
    }

    private void Release(long now)
    {
        if (held.Count == 0)
        {
            return;
        }

        var waiting = held.ToArray();
        held.Clear();
        foreach (var proposal in waiting)
        {
            proposal.Propose(now);
        }
    }

    /// <summary>Time until the first comparison of a new leader: what is left since the last, as far as that is known here, else a share of the period that the shard's number says.</summary>
    private long NextIn()
    {
        var period = driver.Options.PeriodMs;
        var since = driver.UnixMs - pictures.LastCheckUnixMs;
        return period <= 0 ? -1
            : pictures.LastCheckUnixMs > 0 && since >= 0 ? Math.Max(0, period - since)
            : (long)(period * (replica.Shard.Value * 0.6180339887498949 % 1));
    }

    /// <summary>Reads on where it stands: one pass over all keys a period, a little per tick.</summary>
    private void Scrub(long now)
    {
        if (driver.Options.PeriodMs <= 0 || (scrubSegment == 0 && scrubCursor == 0 && now < nextScrubAt))
        {
            return;
        }

        if (scrubSegment == 0 && scrubCursor == 0)
        {
            nextScrubAt = now + driver.Options.PeriodMs;
        }

        for (var left = driver.Options.ScrubBytesPerTick; left > 0;)
        {
            var segment = replica.Machine.Segments[scrubSegment];
            var differed = false;
            lock (replica.Gate(segment.Id))
            {
                var bytes = 0L;
                scrubCursor = segment.Table?.Scrub(scrubCursor, out bytes, out differed) ?? 0;
                left -= bytes;
            }

            if (differed)
            {
                driver.Alarm([$"Memory corruption detected in segment {segment.Id} of {replica.Shard} on this node. A consistency check will repair the copy."]);
                driver.Send(core is null ? replica.Leader : driver.Self, new SuspectCopy(replica.Id));
            }

            if (scrubCursor == 0)
            {
                scrubSegment = (scrubSegment + 1) % replica.Machine.Segments.Count;
                if (scrubSegment == 0)
                {
                    return;
                }
            }
        }
    }

    /// <summary>A test lets one replica's table be another: at a check, in the first segment that holds a key.</summary>
    private void Corrupt()
    {
        if (!Failpoint.IsArmed || replica.Machine.Segments.FirstOrDefault(s => s is { State: SegmentState.Owned, Table.Count: > 0 }) is not { } segment
            || Failpoint.Ask("table.corrupt") is null)
        {
            return;
        }

        lock (replica.Gate(segment.Id))
        {
            byte[]? key = null;
            segment.Table!.Scan(0, 1, (ReadOnlySpan<byte> first, in StoredValue _) =>
            {
                key = first.ToArray();
                return false;
            });
            segment.Table.Set(key, ValueKind.String, "corrupted by a failpoint"u8, 0);
        }
    }
}
