using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Commands.Server.Statistics;
using ShardConsole.NodeAgent.Redis.Commands.Transactions;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Clients;

/// <summary>
/// Executes the commands of one connection as far as that needs no waiting, and says what to wait for where it does. A command that stopped is
/// executed again from its beginning; nothing of it was written then. A command that is not a write waits for the connection's writes before it, so that it sees them.
/// </summary>
internal sealed class ClientExecutor(ClientServices services, ClientSession session, ClientContext client, PendingCommand pending, ReplyOutput output, ReplyRing ring)
{
    /// <summary>What a read may cost on the thread that serves other clients too, as <see cref="ReadContext.WorkLeft"/> counts it: some hundred microseconds.</summary>
    private const int WorkHere = 256 * 1024;

    private readonly ReadContext reads = new(services.Clock);
    private readonly PrepareContext prepares = new(services.Clock, services.Options.Limits.MaxBulkBytes);
    private readonly ReplyBuffer scratch = new();

    /// <summary>Whether writes of this connection may be under way; if not, the output is the connection's.</summary>
    private bool mayBeBusy;
    private bool proposesJobs;

    /// <summary>Where the reply of the command under way begins.</summary>
    private int mark;
    private ServerStats.Batch batch;
    private long lastTicks;
    private long overheadTicks;
    private int batchCommands;

    public CommandTrace Trace { get; } = new(services.Observer, services.Clock, session);

    /// <summary>Keys that the last read met expired.</summary>
    public IReadOnlyList<byte[]> ExpiredKeys => reads.Expired;

    /// <summary>Whether no write is under way: then the output is the connection's.</summary>
    public bool IsIdle
    {
        get
        {
            mayBeBusy = mayBeBusy && !ring.IsIdle;
            return !mayBeBusy;
        }
    }

    /// <summary>Bytes have arrived.</summary>
    public void BeginBatch()
    {
        lastTicks = services.Clock.GetTimestamp();
        session.LastCommandAt = lastTicks;
        Trace.Resume(lastTicks);
        batchCommands = 0;
    }

    /// <summary>The bytes are used up and the replies sent: what that cost is charged to the next batch's commands, each its share.</summary>
    public void EndBatch(long bytes)
    {
        if (batchCommands > 0)
        {
            overheadTicks = ProcessorTime.Of(services.Clock.GetTimestamp() - lastTicks) / batchCommands;
        }

        batch.InputBytes += bytes;
        services.Stats.Add(batch);
        batch = default;
    }

    /// <summary>Gives memory back.</summary>
    public void End()
    {
        scratch.Dispose();
        client.Transaction?.End();
    }

    /// <summary>Executes the pending command, or says what it waits for.</summary>
    /// <param name="args">Its arguments.</param>
    /// <param name="bytesIn">Its length on the wire.</param>
    public ClientStep Execute(CommandArgs args, int bytesIn)
    {
        var spec = pending.Spec;
        if (client.Transaction is { } transaction && client.Late is null && TryQueue(transaction, args))
        {
            return Finish();
        }

        if (pending.Refusal is null && (spec!.Late is null ? spec.Write is not null : spec.Job is not null && pending.FirstKey > 0))
        {
            return spec.Has(CommandFlags.Slow) && !pending.IsOffloaded ? ClientStep.Offload : Write(spec, args, bytesIn);
        }

        if (!IsIdle)
        {
            return ClientStep.WaitIdle;
        }

        if (pending.Refusal is { } refusal)
        {
            return AnswerError(refusal);
        }

        if (spec!.Late is not null)
        {
            return RunLate(spec, args);
        }

        if (spec.Has(CommandFlags.Slow) && !pending.IsOffloaded)
        {
            return ClientStep.Offload;
        }

        return spec.Read is not null ? Read(spec, args, bytesIn) : RunNodeCommand(spec, args);
    }

    /// <summary>Answers the pending command with an error, or with OK.</summary>
    public ClientStep AnswerError(string? error)
    {
        mark = output.Buffer.Length;
        var reply = new RespWriter(output.Buffer, session.Protocol);
        if (error is null)
        {
            reply.Ok();
        }
        else
        {
            reply.Error(error);
            batch.Errors++;
        }

        return Finish();
    }

    /// <summary>Takes back what there is of a reply that went over a limit, and answers the command with the error.</summary>
    public void Refuse(string error)
    {
        output.Buffer.Truncate(mark);
        scratch.Clear();
        new RespWriter(scratch, session.Protocol).Error(error);
        AnswerPrepared();
    }

    /// <summary>MULTI has waited for the writes before it, so the output is the connection's while commands are queued.</summary>
    private bool TryQueue(Transaction transaction, CommandArgs args)
    {
        scratch.Clear();
        if (!transaction.TryQueue(pending.Spec, args, pending.Slot, pending.Refusal, new RespWriter(scratch, session.Protocol)))
        {
            return false;
        }

        mark = output.Buffer.Length;
        output.Buffer.Write(scratch.Written);
        batch.Errors += scratch.Written[0] == '-' ? 1 : 0;
        return true;
    }

    private ClientStep Read(CommandSpec spec, CommandArgs args, int bytesIn)
    {
        mark = output.Buffer.Length;
        var verdict = services.Router.TryLocate(pending.Slot, out var route) ? TryRead(route, spec, args) : ReadVerdict.Changed;
        if (verdict == ReadVerdict.Changed)
        {
            pending.Change = services.View.NextChange;
            route = services.Router.Resolve(pending.Slot, session.ReadOnly, client.HoldEnded);
            switch (route.Kind)
            {
                case RouteKind.Answer:
                    return AnswerError(route.Error!);
                case RouteKind.Hold:
                    client.AwaitsOwner = route.AwaitsOwner;
                    return ClientStep.Hold;
                default:
                    verdict = TryRead(route, spec, args);
                    break;
            }
        }

        if (verdict != ReadVerdict.Done)
        {
            return WaitFor(verdict, route);
        }

        if (reads.WorkLeft < 0)
        {
            output.Buffer.Truncate(mark);
            return ClientStep.Offload;
        }

        batch.Hits += reads.Hits;
        batch.Misses += reads.Misses;
        Count(route.Segment, spec, args, bytesIn, output.Buffer.Length - mark);
        return Finish(spec.Finish is null ? reads.CheckedAt : 0);
    }

    private ClientStep WaitFor(ReadVerdict verdict, in CommandRoute route)
    {
        pending.ReadRoute = route;
        switch (verdict)
        {
            case ReadVerdict.Confirm:
                client.ToConfirm = (route.Replica!, route.Term);
                pending.Change = services.View.NextChange;
                return ClientStep.Confirm;
            case ReadVerdict.Expired:
                pending.Change = services.View.NextChange;
                return ClientStep.Expire;
            default:
                client.AwaitsOwner = true;
                return client.HoldEnded ? AnswerError(Replies.TryAgain) : ClientStep.Hold;
        }
    }

    private ReadVerdict TryRead(in CommandRoute route, CommandSpec spec, CommandArgs args)
    {
        services.Load.Expect(route.Segment, latencyTicks: 0);
        if (pending.IsOffloaded)
        {
            return ReadLong(route, spec, args);
        }

        reads.WorkLeft = WorkHere;
        return ReadBesideLong(route, spec, args);
    }

    private ReadVerdict ReadNow(in CommandRoute route, CommandSpec spec, CommandArgs args) =>
        SegmentReader.Read(route, spec, args, reads, output.Buffer, session.Protocol, client.IsConfirmed(route.Replica!, route.Term));

    private ReadVerdict ReadLong(in CommandRoute route, CommandSpec spec, CommandArgs args)
    {
        reads.WorkLeft = long.MaxValue;
        Interlocked.Increment(ref services.LongReads);
        try
        {
            return ReadNow(route, spec, args);
        }
        finally
        {
            Interlocked.Decrement(ref services.LongReads);
        }
    }

    /// <summary>Reads if the segment's lock is free; else leaves no work for here, so that the command waits for the lock on a worker of its own.</summary>
    private ReadVerdict ReadBesideLong(in CommandRoute route, CommandSpec spec, CommandArgs args)
    {
        var gate = route.Replica!.Gate(route.Segment);
        var hasLongReads = Volatile.Read(ref services.LongReads) > 0;
        if (!gate.TryEnter(hasLongReads ? 0 : 2))
        {
            // The raft loop is applying a long command. ReadIndex waits for that without a thread, which gossip would otherwise lack.
            if (!hasLongReads && route.Kind == RouteKind.Serve)
            {
                return ReadVerdict.Confirm;
            }

            reads.WorkLeft = -1;
            return ReadVerdict.Done;
        }

        try
        {
            return ReadNow(route, spec, args);
        }
        finally
        {
            gate.Exit();
        }
    }

    private void Count(SegmentId segment, CommandSpec spec, CommandArgs args, int bytesIn, int bytesOut)
    {
        var load = services.Load;
        var ticks = reads.CheckedAt - lastTicks;
        lastTicks = reads.CheckedAt;
        load.Served(segment, isWrite: false, bytesIn, bytesOut, ProcessorTime.Of(ticks) + overheadTicks, ticks);
        if (load.WantsSample)
        {
            load.Sample(args[0], segment, args[pending.FirstKey], session.Id);
        }
    }

    private ClientStep RunLate(CommandSpec spec, CommandArgs args)
    {
        NoteCommand(spec);
        var late = client.Late ??= spec.Late!(client, args, pending.Slot, client.Gone);
        if (!late.IsCompleted)
        {
            return ClientStep.Await;
        }

        client.Late = null;
        var reply = late.GetAwaiter().GetResult();
        mark = output.Buffer.Length;
        output.Buffer.Write(reply);
        batch.Errors += reply is [(byte)'-', ..] ? 1 : 0;
        return Finish();
    }

    private ClientStep RunNodeCommand(CommandSpec spec, CommandArgs args)
    {
        mark = output.Buffer.Length;
        pending.Change = services.View.NextChange;
        NoteCommand(spec);
        client.IsOffloaded = pending.IsOffloaded;
        var verdict = spec.Node!(client, args, new RespWriter(output.Buffer, session.Protocol));
        switch (verdict)
        {
            case NodeVerdict.Hold:
                output.Buffer.Truncate(mark);
                return ClientStep.Hold;
            case NodeVerdict.Offload:
                output.Buffer.Truncate(mark);
                return ClientStep.Offload;
            case NodeVerdict.Confirm:
                output.Buffer.Truncate(mark);
                return ClientStep.Confirm;
            case NodeVerdict.Await:
                return ClientStep.Await;
            case NodeVerdict.Close:
                Finish();
                return ClientStep.Close;
            default:
                return Finish();
        }
    }

    private ClientStep Write(CommandSpec spec, CommandArgs args, int bytesIn)
    {
        // Replies that are ready go out first: what comes behind them waits for a commit.
        if (output.Buffer.Length > 0 && IsIdle)
        {
            return ClientStep.Flush;
        }

        // Jobs and plain writes reach the log by different queues, and must not overtake each other.
        if (proposesJobs != (spec.Job is not null) && !IsIdle)
        {
            return ClientStep.WaitIdle;
        }

        proposesJobs = spec.Job is not null;
        pending.Change = services.View.NextChange;
        var route = LocateOwned() ?? services.Router.Resolve(pending.Slot, mayBeStale: false, client.HoldEnded);
        if (route.Kind == RouteKind.Serve && spec.Level > 1 && spec.Level > services.View.CommandLevel)
        {
            // Behind the founding of a cluster this is over in a moment; among nodes of several versions it lasts.
            route = client.HoldEnded ? CommandRoute.Answer(route.Segment, Replies.NotKnownToAll(spec.Name)) : CommandRoute.Hold(route.Segment);
        }

        if (route.Kind == RouteKind.Hold)
        {
            client.AwaitsOwner = route.AwaitsOwner;
            return ClientStep.Hold;
        }

        if (route.Kind == RouteKind.Answer)
        {
            return IsIdle ? AnswerError(route.Error!) : ClientStep.WaitIdle;
        }

        scratch.Clear();
        var command = prepares.Prepare(spec, args, route.Replica!.GroupTimeMs, new RespWriter(scratch, session.Protocol));
        if (command is null)
        {
            return IsIdle ? AnswerPrepared() : ClientStep.WaitIdle;
        }

        var startedAt = lastTicks;
        var slot = ring.TryAppend(spec, command, prepares.RepliesLarge, route.Segment, pending.Slot, session, bytesIn, startedAt);
        if (slot is null)
        {
            return ClientStep.WaitRoom;
        }

        mayBeBusy = true;

        // Read without the segment's lock: the size is only an estimate.
        var copiedBytes = prepares.CopiesCollections ? route.Replica.Segment(route.Segment).Table?.DataBytes ?? 0 : 0;
        slot.ExtraBytes = Math.Max(prepares.ExtraBytes, copiedBytes);
        Sample(spec, args, route);
        lastTicks = services.Clock.GetTimestamp();
        slot.CpuTicks = ProcessorTime.Of(lastTicks - startedAt) + overheadTicks;
        Trace.Proposed(lastTicks);
        slot.Propose(route.Replica);
        NoteExecuted();
        return ClientStep.Next;
    }

    private void Sample(CommandSpec spec, CommandArgs args, in CommandRoute route)
    {
        if (services.Load.WantsSample)
        {
            services.Load.Sample(args[0], route.Segment, args[pending.FirstKey], session.Id);
        }
    }

    private CommandRoute? LocateOwned()
    {
        if (!services.Router.TryLocate(pending.Slot, out var route))
        {
            return null;
        }

        // Without its lock: the entry is gated again when it is applied, this only spares a proposal that would be refused.
        return route.Replica!.Segment(route.Segment).State == SegmentState.Owned ? route : null;
    }

    private ClientStep AnswerPrepared()
    {
        mark = output.Buffer.Length;
        output.Buffer.Write(scratch.Written);
        batch.Errors++;
        return Finish();
    }

    private ClientStep Finish(long endedAt = 0)
    {
        Trace.Replied(pending.Spec, pending.Refusal is not null, output.Buffer.Peek(mark), endedAt);
        if (session.Replies is ReplyMode.Off or ReplyMode.Skipping)
        {
            output.Buffer.Truncate(mark);
        }

        batch.OutputBytes += output.Buffer.Length - mark;
        NoteExecuted();
        return ClientStep.Next;
    }

    private void NoteExecuted()
    {
        if (session.Replies == ReplyMode.Skipping)
        {
            session.Replies = ReplyMode.On;
        }

        if (pending.Spec is { } spec)
        {
            NoteCommand(spec);
        }

        batch.Commands++;
        batchCommands++;
    }

    private void NoteCommand(CommandSpec spec)
    {
        if (!ReferenceEquals(session.LastCommand, spec.Name))
        {
            session.LastCommand = spec.Name;
        }
    }
}
