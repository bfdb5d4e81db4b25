using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Clients;

/// <summary>Routes and executes the reads of one connection. A read that would take long is sent to the thread pool.</summary>
internal sealed class ReadExecutor(
    ClientServices services, ClientSession session, ClientContext client, PendingCommand pending, ReplyOutput output,
    CommandCompletion completion)
{
    /// <summary>The most <see cref="ReadContext.WorkLeft"/> of a read on a socket thread: a few hundred microseconds.</summary>
    private const int WorkHere = 256 * 1024;

    private readonly ReadContext reads = new(services.Clock);

    /// <summary>Keys that the last read met expired.</summary>
    public IReadOnlyList<byte[]> ExpiredKeys => reads.Expired;

    /// <summary>Executes the pending read, or says what it waits for. The connection must have no write in flight.</summary>
    public ClientStep Execute(CommandSpec spec, CommandArgs args, int bytesIn)
    {
        completion.BeginReply();
        var verdict = services.Router.TryLocate(pending.Slot, out var route) ? TryRead(route, spec, args) : ReadVerdict.Changed;
        if (verdict == ReadVerdict.Changed)
        {
            pending.Change = services.View.NextChange;
            route = services.Router.Resolve(pending.Slot, session.ReadOnly, client.HoldEnded);
            switch (route.Kind)
            {
                case RouteKind.Answer:
                    return completion.AnswerError(route.Error!);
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
            completion.DiscardReply();
            return ClientStep.Offload;
        }

        completion.CountLookups(reads.Hits, reads.Misses);
        Count(route.Segment, spec, args, bytesIn, completion.ReplyBytes);
        return completion.Finish(spec.Finish is null ? reads.CheckedAt : 0);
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
                return client.HoldEnded ? completion.AnswerError(Replies.TryAgain) : ClientStep.Hold;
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

    /// <summary>Reads if the segment's lock is free. Otherwise it uses up the work limit, so that the read waits off this thread.</summary>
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
        var ticks = reads.CheckedAt - completion.StartedAt;
        var cpuTicks = completion.Charge(reads.CheckedAt);
        load.Served(segment, isWrite: false, bytesIn, bytesOut, cpuTicks, ticks);
        if (cpuTicks >= WorkLog.SlowTicks)
        {
            load.Work.AddSlow(spec.Name, args[pending.FirstKey], cpuTicks);
        }

        if (load.WantsSample)
        {
            load.Sample(args[0], segment, args[pending.FirstKey], session.Id);
        }
    }
}
