using System.Text;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Commands.Blocking;

/// <summary>
/// The clients that are blocked on one segment of a leader. After a write to a key, it proposes pops for that key's waiters in order of
/// arrival, as many as there are elements that no pop in flight has claimed. Only the log decides who gets an element: a pop that finds
/// nothing puts its waiter back in its place. The segment's lock guards all of it.
/// </summary>
internal sealed class WaitList : IKeyListener
{
    private readonly Dictionary<(ValueKind, string), KeyQueue> queues = [];
    private readonly Queue<KeyQueue> ready = new();
    private readonly IShardReplica replica;
    private readonly SegmentId segment;
    private readonly SegmentTable table;
    private readonly TimeProvider clock;
    private bool isServing;

    private WaitList(IShardReplica replica, SegmentId segment, SegmentTable table, TimeProvider clock) =>
        (this.replica, this.segment, this.table, this.clock) = (replica, segment, table, clock);

    private bool IsServed =>
        replica.ServingTerm != 0 && replica.Segment(segment) is var held && held.IsServedBy(replica.Shard) && held.Table == table;

    /// <summary>The list of a segment that the replica serves. It listens to the table only while it has waiters.</summary>
    public static WaitList Of_NeedsGate(IShardReplica replica, SegmentId segment, TimeProvider clock)
    {
        var table = replica.Segment(segment).Table!;
        return table.Listener as WaitList ?? new WaitList(replica, segment, table, clock);
    }

    /// <summary>
    /// Proposes the client's own command if one of its keys has an unclaimed element or the wrong type, so that the log decides the
    /// priority of the keys. Returns false otherwise.
    /// </summary>
    public bool TryPopAtOnce_NeedsGate(Waiter waiter)
    {
        var request = waiter.Request;
        foreach (var key in request.Keys)
        {
            if (table.TryGet(key, out var value) && (value.Kind != request.Kind || Unclaimed(QueueOf(request.Kind, key)) > 0))
            {
                Propose(waiter, QueueOf(request.Kind, key), hasBlocked: false);
                return true;
            }
        }

        return false;
    }

    /// <summary>Queues a waiter. A pop is served at once if it can be; a read waits for the next write.</summary>
    public void Add_NeedsGate(Waiter waiter)
    {
        Enqueue(waiter);
        OnApplied();
    }

    /// <summary>
    /// Ends a waiter's stay if it has been stopped or the segment is no longer served here. A pop in flight is never abandoned: the stay
    /// ends with its result. Returns false if the waiter stays.
    /// </summary>
    public bool MaybeDismiss(Waiter waiter)
    {
        lock (replica.Gate(segment))
        {
            if (!waiter.IsLeaving && IsServed)
            {
                // A freeze may have come and gone unseen, with pops held back meanwhile.
                MarkKeys(waiter);
                OnApplied();
                return false;
            }

            waiter.IsLeaving = true;
            if (waiter.IsQueued)
            {
                Dequeue(waiter);
                waiter.Finish();
            }

            return true;
        }
    }

    /// <inheritdoc/>
    public void OnSet(ReadOnlySpan<byte> key, ValueKind kind)
    {
        if (kind is ValueKind.List or ValueKind.SortedSet or ValueKind.Stream && queues.TryGetValue(NameOf(kind, key), out var queue))
        {
            Mark(queue);
        }
    }

    /// <inheritdoc/>
    public void OnApplied()
    {
        // A proposal may complete inside Propose, and lead back here.
        if (isServing)
        {
            return;
        }

        isServing = true;
        while (ready.TryDequeue(out var queue))
        {
            queue.IsReady = false;
            Serve(queue);
        }

        isServing = false;
    }

    private static (ValueKind, string) NameOf(ValueKind kind, ReadOnlySpan<byte> key) => (kind, Encoding.Latin1.GetString(key));

    private void Serve(KeyQueue queue)
    {
        while (queue.Waiters.Min is { } waiter && IsServed)
        {
            if (waiter.Request.PopFrom is null || waiter.IsLeaving)
            {
                Dequeue(waiter);
                waiter.Finish();
            }
            else if (Unclaimed(queue) > 0)
            {
                Propose(waiter, queue, hasBlocked: true);
            }
            else
            {
                return;
            }
        }
    }

    /// <summary>An expired key counts too: the pop deletes it, by the time of its entry.</summary>
    private long Unclaimed(KeyQueue queue)
    {
        if (!table.TryGet(queue.Key, out var value) || value.Kind != queue.Name.Kind)
        {
            return 0;
        }

        using var collection = Collection.Read(table, value.Kind, value);
        return collection.Count - queue.Claimed;
    }

    private void Propose(Waiter waiter, KeyQueue queue, bool hasBlocked)
    {
        var request = waiter.Request;
        var pop = new Pop(this, waiter, queue, Math.Min(request.Count, int.MaxValue), hasBlocked);
        queue.Claimed += pop.Claim;
        Keep(queue);
        Dequeue(waiter);
        waiter.ProposedAt = clock.GetTimestamp();
        replica.Propose(segment, hasBlocked ? request.PopFrom!(queue.Key) : request.Command, request.MayAddData, pop);
    }

    private void OnPopped(Pop pop, ProposalOutcome outcome, ReadOnlySpan<byte> reply)
    {
        var (waiter, queue) = (pop.Waiter, pop.Queue);
        lock (replica.Gate(segment))
        {
            // A client that has blocked ignores a key of another type, as in Redis. Its target's type is still an error.
            var isEmpty = outcome == ProposalOutcome.Applied && (NilReply.Is(reply) || (pop.HasBlocked && reply[0] == '-'
                && IsServed && table.TryGet(queue.Key, out var value) && value.Kind != queue.Name.Kind));
            if (isEmpty && pop.HasBlocked && !waiter.IsLeaving)
            {
                Enqueue(waiter);
            }
            else
            {
                waiter.Finish(outcome, outcome == ProposalOutcome.Applied && !isEmpty ? reply.ToArray() : null);
            }

            queue.Claimed -= pop.Claim;
            Mark(queue);
            DropIfUnused(queue);
            OnApplied();
        }
    }

    private void Enqueue(Waiter waiter)
    {
        foreach (var key in waiter.Request.Keys)
        {
            var queue = QueueOf(waiter.Request.Kind, key);
            queue.Waiters.Add(waiter);
            Keep(queue);
        }

        waiter.IsQueued = true;
        MarkKeys(waiter);
    }

    private void Dequeue(Waiter waiter)
    {
        foreach (var key in waiter.IsQueued ? waiter.Request.Keys : [])
        {
            if (queues.TryGetValue(NameOf(waiter.Request.Kind, key), out var queue) && queue.Waiters.Remove(waiter))
            {
                DropIfUnused(queue);
            }
        }

        waiter.IsQueued = false;
    }

    private void MarkKeys(Waiter waiter)
    {
        foreach (var key in waiter is { IsQueued: true, Request.PopFrom: not null } ? waiter.Request.Keys : [])
        {
            Mark(QueueOf(waiter.Request.Kind, key));
        }
    }

    private void Mark(KeyQueue queue)
    {
        if (!queue.IsReady)
        {
            queue.IsReady = true;
            ready.Enqueue(queue);
        }
    }

    private KeyQueue QueueOf(ValueKind kind, byte[] key) =>
        NameOf(kind, key) is var name && queues.TryGetValue(name, out var queue) ? queue : new KeyQueue(name, key);

    private void Keep(KeyQueue queue) => (queues[queue.Name], table.Listener) = (queue, this);

    private void DropIfUnused(KeyQueue queue)
    {
        if (queue is { Waiters.Count: 0, Claimed: 0 } && queues.Remove(queue.Name) && queues.Count == 0)
        {
            table.Listener = null;
        }
    }

    private sealed class KeyQueue((ValueKind, string) name, byte[] key)
    {
        public (ValueKind Kind, string Key) Name { get; } = name;

        public byte[] Key { get; } = key;

        public SortedSet<Waiter> Waiters { get; } = new(Waiter.ByArrival);

        /// <summary>The elements that pops in flight may take.</summary>
        public long Claimed { get; set; }

        public bool IsReady { get; set; }
    }

    private sealed record Pop(WaitList List, Waiter Waiter, KeyQueue Queue, long Claim, bool HasBlocked) : IProposalWaiter
    {
        public int Protocol => Waiter.Protocol;

        public void Complete(ProposalOutcome outcome, ReadOnlySpan<byte> reply) => List.OnPopped(this, outcome, reply);
    }
}
