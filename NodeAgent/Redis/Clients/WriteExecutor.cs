using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.State.Machines.Shard;

namespace ShardConsole.NodeAgent.Redis.Clients;

/// <summary>Routes, prepares and proposes the writes and scripts of one connection. The <see cref="ReplyRing"/> answers them.</summary>
/// <param name="scratch">Takes a reply that may have to wait for those of earlier writes.</param>
internal sealed class WriteExecutor(
    ClientServices services, ClientSession session, ClientContext client, PendingCommand pending, ReplyOutput output, ReplyRing ring,
    CommandCompletion completion, ReplyBuffer scratch)
{
    private readonly WriteStage stage = new(services, session, ring);
    private readonly PrepareContext prepares = new(services.Clock, services.Options.Limits.MaxBulkBytes);

    /// <summary>False while the ring is known to be idle, which spares its lock.</summary>
    private bool mayBeBusy;
    private bool proposesJobs;

    /// <summary>Whether no write is in flight. Only then may the connection use the output.</summary>
    public bool IsIdle
    {
        get
        {
            mayBeBusy = mayBeBusy && (stage.Count > 0 || !ring.IsIdle);
            return !mayBeBusy;
        }
    }

    /// <summary>Stages the pending write for <see cref="Submit"/>, or says what it waits for.</summary>
    public ClientStep Execute(CommandSpec spec, CommandArgs args, int bytesIn)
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
            // In a new cluster this ends within a moment; in a cluster of mixed versions it lasts.
            route = client.HoldEnded
                ? CommandRoute.Answer(route.Segment, Replies.NotKnownToAll(spec.Name))
                : CommandRoute.Hold(route.Segment);
        }

        if (route.Kind == RouteKind.Hold)
        {
            client.AwaitsOwner = route.AwaitsOwner;
            return ClientStep.Hold;
        }

        if (route.Kind == RouteKind.Answer)
        {
            return IsIdle ? completion.AnswerError(route.Error!) : ClientStep.WaitIdle;
        }

        scratch.Clear();
        if (!prepares.TryPrepare(spec, args, route.Replica!.GroupTimeMs, new RespWriter(scratch, session.Protocol)))
        {
            return IsIdle ? completion.Answer(scratch.Written) : ClientStep.WaitIdle;
        }

        if (stage.TryAdd(route.Replica, prepares.LengthOf(args), prepares.RepliesLarge, out var command) is not { } slot)
        {
            return ClientStep.WaitRoom;
        }

        prepares.Encode(args, command.Span);
        slot.Begin(spec, command, route.Segment, pending.Slot, bytesIn, completion.StartedAt);
        mayBeBusy = true;

        // Read without the segment's lock: the size is only an estimate.
        var copiedBytes = prepares.CopiesCollections ? route.Replica.Segment(route.Segment).Table?.DataBytes ?? 0 : 0;
        slot.ExtraBytes = Math.Max(prepares.ExtraBytes, copiedBytes);
        Sample(spec, args, route);
        completion.Trace.Proposed();
        completion.NoteExecuted();
        return ClientStep.Next;
    }

    /// <summary>Proposes the writes since the last call together. The connection has to call it before it waits for anything.</summary>
    public void Submit()
    {
        if (stage.Count == 0)
        {
            return;
        }

        var now = services.Clock.GetTimestamp();
        completion.Trace.Resume(now);
        stage.Submit(completion.Charge(now, stage.Count));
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

        // No lock is needed: ownership is checked again at apply, and this only spares a proposal that would be refused.
        return route.Replica!.Segment(route.Segment).State == SegmentState.Owned ? route : null;
    }
}
