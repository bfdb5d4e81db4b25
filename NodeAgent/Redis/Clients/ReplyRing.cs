using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Clients;

/// <summary>
/// The writes of one connection that are under way, in the order of their commands. The connection appends; the raft loop thread answers, in any order, and does no
/// more than mark the slot; the reply sender drains what stands answered at the head. While the ring is not idle the output is the drain's, and the connection
/// touches it only when <see cref="IsIdle"/> is true.
/// A write that was refused is routed again by the drain, once nothing of this connection is proposed any more, so that writes of one connection to one
/// segment never overtake each other.
/// </summary>
internal sealed class ReplyRing(ClientServices services, ReplyOutput output) : IDrained, IBatchWaiter
{
    private readonly Lock gate = new();
    private readonly int capacity = services.Options.MaxOutstandingWrites;
    private readonly RingSignal signal = new();
    private ReplySlot[] slots = [];
    private int head;
    private int count;
    private int proposed;
    private int refused;
    private long commandBytes;
    private bool holdsLargeReply;
    private bool rerouting;
    private bool draining;

    // While the connection stages writes, none is routed again: a staged one could overtake it.
    private bool isStaging;

    /// <summary>Whether nothing is under way and the output is the connection's. Asked by the connection.</summary>
    public bool IsIdle
    {
        get
        {
            // Only the connection makes the ring busy, so an idle ring stays idle while it looks.
            lock (gate)
            {
                return count == 0 && !draining;
            }
        }
    }

    /// <summary>
    /// Lends the connection the free slots at the tail, at least <paramref name="minSlots"/> if the limits allow, until
    /// <see cref="EndStaging"/>. It fills them without the gate. Null if there is no room.
    /// </summary>
    public RingSpace? TryBeginStaging(int minSlots)
    {
        lock (gate)
        {
            if (!HasRoom_NeedsGate())
            {
                return null;
            }

            if (slots.Length - count < minSlots && slots.Length < capacity)
            {
                Grow_NeedsGate();
            }

            // The same few slots serve a connection that waits for its replies, and stay in the cache.
            head = count == 0 ? 0 : head;
            isStaging = true;
            var free = Math.Max(1, Math.Min(capacity, slots.Length) - count);
            return new RingSpace(slots, (head + count) % slots.Length, free, services.Options.MaxOutstandingBytes - commandBytes, count == 0);
        }
    }

    /// <summary>Appends the staged writes, at least one. They are proposed right after this.</summary>
    public void EndStaging(int writes, long bytes, bool repliesLarge)
    {
        lock (gate)
        {
            isStaging = false;
            holdsLargeReply |= repliesLarge;
            commandBytes += bytes;
            count += writes;
            proposed += writes;
        }
    }

    /// <summary>Completes when the ring is idle.</summary>
    public ValueTask WhenIdleAsync()
    {
        lock (gate)
        {
            return count == 0 && !draining ? ValueTask.CompletedTask : signal.Arm(wantsIdle: true);
        }
    }

    /// <summary>Completes when the ring has room or is idle.</summary>
    public ValueTask WhenRoomAsync()
    {
        lock (gate)
        {
            return HasRoom_NeedsGate() ? ValueTask.CompletedTask : signal.Arm(wantsIdle: false);
        }
    }

    /// <summary>From the raft loop thread: marks, and lets the reply sender do the rest.</summary>
    public void Complete(ReadOnlySpan<ClientWrite> writes)
    {
        bool wake;
        lock (gate)
        {
            foreach (var write in writes)
            {
                var slot = (ReplySlot)write;
                slot.State = slot.Recorded;
                refused += slot.State == SlotState.Refused ? 1 : 0;
            }

            proposed -= writes.Length;
            wake = !draining && HasWork_NeedsGate();
            draining |= wake;
        }

        if (wake)
        {
            services.Sender.Post(this);
        }
    }

    /// <summary>Sends what stands answered at the head, until nothing does. By the reply sender, once per <see cref="ReplySender.Post"/>.</summary>
    public async Task DrainAsync()
    {
        while (true)
        {
            var (answered, mustReroute) = LookAndGather();
            if (answered > 0)
            {
                Remove(answered);
                await output.FlushAsync();
            }
            else if (mustReroute)
            {
                await RerouteAsync();
            }
            else if (TryRest())
            {
                return;
            }
        }
    }

    /// <summary>Copies the replies that stand answered at the head, and says how many; also whether what was refused is to be routed again.</summary>
    private (int Answered, bool MustReroute) LookAndGather()
    {
        ReplySlot[] ring;
        int first, answered, held;
        bool mustReroute;
        lock (gate)
        {
            (ring, first, held, answered) = (slots, head, count, 0);
            while (answered < held && ring[(first + answered) % ring.Length].State == SlotState.Answered)
            {
                answered++;
            }

            mustReroute = MustReroute_NeedsGate();
        }

        // Answered slots are changed by nobody else, so their replies are copied without the gate. A growing ring swaps the array, never the slots.
        var now = answered > 0 ? services.Clock.GetTimestamp() : 0;
        for (var i = 0; i < answered; i++)
        {
            ring[(first + i) % ring.Length].ExpectCount(now);
        }

        for (var i = 0; i < answered; i++)
        {
            var slot = ring[(first + i) % ring.Length];
            slot.Count(now);
            if (!slot.IsSilent)
            {
                slot.GiveReply(output.Buffer);
            }
        }

        return (answered, mustReroute);
    }

    private void Remove(int answered)
    {
        var wake = false;
        lock (gate)
        {
            for (var i = 0; i < answered; i++)
            {
                var slot = slots[head];
                commandBytes -= slot.Command.Length;
                slot.Release();
                head = (head + 1) % slots.Length;
                count--;
            }

            holdsLargeReply &= count > 0;
            wake = HasRoom_NeedsGate() && signal.TryDisarm(isIdle: false);
        }

        if (wake)
        {
            // On a worker of its own: this one goes on to send what it has gathered.
            ThreadPool.UnsafeQueueUserWorkItem(signal, preferLocal: true);
        }
    }

    private bool TryRest()
    {
        bool wake;
        lock (gate)
        {
            if (HasWork_NeedsGate())
            {
                return false;
            }

            draining = false;
            wake = (count == 0 && signal.TryDisarm(isIdle: true)) || (HasRoom_NeedsGate() && signal.TryDisarm(isIdle: false));
        }

        if (wake && services.Sender.HasThread)
        {
            signal.Fire();
        }
        else if (wake)
        {
            // The raft loop sends the replies, and runs no client's commands.
            ThreadPool.UnsafeQueueUserWorkItem(signal, preferLocal: false);
        }

        return true;
    }

    /// <summary>Routes what was refused again, in order, one after the other. Nothing is proposed at this moment, and the connection appends nothing.</summary>
    private async Task RerouteAsync()
    {
        var hold = new HoldTimer(services);
        foreach (var (slot, wasOvertaken) in TakeRefused())
        {
            hold.Reset();

            // A later write of this connection to this segment was executed: executing this one now would turn their order round.
            var error = wasOvertaken || slot.Proposals > services.Options.MaxReproposals ? Replies.TryAgain : await ProposeAgainAsync(slot, hold);
            if (error is null)
            {
                continue;
            }

            slot.KeepError(error);
            lock (gate)
            {
                refused--;
                slot.State = SlotState.Answered;
            }
        }

        lock (gate)
        {
            rerouting = false;
        }
    }

    private List<(ReplySlot Slot, bool WasOvertaken)> TakeRefused()
    {
        var taken = new List<(ReplySlot, bool)>();
        lock (gate)
        {
            rerouting = true;
            var applied = new HashSet<SegmentId>();
            for (var i = count - 1; i >= 0; i--)
            {
                var slot = slots[(head + i) % slots.Length];
                if (slot.State == SlotState.Refused)
                {
                    taken.Add((slot, applied.Contains(slot.Segment)));
                }
                else if (slot.WasApplied)
                {
                    applied.Add(slot.Segment);
                }
            }
        }

        taken.Reverse();
        return taken;
    }

    /// <summary>Null when it is proposed again; else the error that answers it.</summary>
    private async Task<string?> ProposeAgainAsync(ReplySlot slot, HoldTimer hold)
    {
        var holdEnded = false;
        while (true)
        {
            var change = services.View.NextChange;
            var route = services.Router.Resolve(slot.HashSlot, mayBeStale: false, holdEnded);
            switch (route.Kind)
            {
                case RouteKind.Serve:
                    lock (gate)
                    {
                        refused--;
                        proposed++;
                        slot.State = SlotState.Proposed;
                        slot.Proposals++;
                    }

                    slot.Propose(route.Replica!);
                    return null;
                case RouteKind.Hold:
                    holdEnded = !await hold.WaitAsync(change, route.AwaitsOwner);
                    break;
                default:
                    return route.Error ?? Replies.TryAgain;
            }
        }
    }

    private bool MustReroute_NeedsGate() => proposed == 0 && refused > 0 && !isStaging;

    private bool HasWork_NeedsGate() => count > 0 && (slots[head].State == SlotState.Answered || MustReroute_NeedsGate());

    private bool HasRoom_NeedsGate() =>
        count == 0 || (count < capacity && commandBytes < services.Options.MaxOutstandingBytes && refused == 0 && !rerouting && !holdsLargeReply);

    private void Grow_NeedsGate()
    {
        var larger = new ReplySlot[Math.Max(4, slots.Length * 2)];
        for (var i = 0; i < count; i++)
        {
            larger[i] = slots[(head + i) % slots.Length];
        }

        slots = larger;
        head = 0;
    }
}

/// <summary>The free part of a ring.</summary>
/// <param name="Slots">The ring's array; a free element is null until its first use.</param>
/// <param name="First">The index of the first free slot. The others follow, wrapping around.</param>
/// <param name="Bytes">A write may be staged while those before it have fewer command bytes.</param>
/// <param name="IsEmpty">Whether no earlier write is in flight.</param>
internal readonly record struct RingSpace(ReplySlot[] Slots, int First, int Count, long Bytes, bool IsEmpty);
