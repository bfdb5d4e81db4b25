using System.Text;
using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Commands.Blocking;

/// <summary>
/// Runs one blocking command: routes it, waits in the segment's <see cref="WaitList"/>, and routes it again when the segment's owner or
/// leader changes. Every reply but the elements and UNKNOWN means that nothing was popped.
/// </summary>
internal sealed class BlockingCall
{
    /// <summary>The most keys that the blocking calls of one node may name together.</summary>
    public const int MaxBlockedKeys = 1 << 18;

    private const string Unblocked = "UNBLOCKED client unblocked via CLIENT UNBLOCK";
    private const string Closing = "TRYAGAIN The connection is closing; the command was not executed";

    // The limit of a timer, 49 days. A longer timeout never fires.
    private const long MaxTimerMs = uint.MaxValue - 1;

    private readonly TaskCompletionSource<byte[]> stop = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ArrivalOrder arrival;
    private readonly (long, long) ticket;
    private readonly ClientServices services;
    private readonly ClientSession session;
    private readonly BlockingRequest request;
    private readonly int slot;
    private (IShardReplica?, ulong Term) confirmed;
    private volatile Waiter? waiter;
    private ITimer? timer;
    private bool hasBlocked;
    private SegmentId? servedBy;
    private long cpuTicks;

    private BlockingCall(ClientContext client, BlockingRequest request, int slot)
    {
        (services, session, arrival, this.request, this.slot) = (client.Services, client.Session, client.Arrival, request, slot);
        ticket = arrival.Begin();
    }

    /// <summary>The body of a <see cref="LateCommand"/>.</summary>
    public static Task<byte[]> RunAsync(ClientContext client, BlockingRequest request, int slot, CancellationToken gone) =>
        new BlockingCall(client, request, slot).RunAsync(gone);

    /// <summary>The result of a <see cref="LateCommand"/> whose arguments are wrong.</summary>
    public static Task<byte[]> Refuse(string error) => Task.FromResult(Error(error));

    private static byte[] Error(string text) => Encoding.Latin1.GetBytes($"-{text}\r\n");

    private async Task<byte[]> RunAsync(CancellationToken gone)
    {
        await using var whenGone = gone.UnsafeRegister(_ => stop.TrySetResult(Error(Closing)), null);
        try
        {
            if (Interlocked.Add(ref services.BlockedKeys, request.Keys.Length) > MaxBlockedKeys)
            {
                return Error($"ERR blocked clients would wait for more than {MaxBlockedKeys} keys on this node; block on fewer keys");
            }

            var reply = await ServeAsync();
            CountLoad(reply);
            return reply;
        }
        finally
        {
            session.Unblock = null;
            timer?.Dispose();
            arrival.End();
            Interlocked.Add(ref services.BlockedKeys, -request.Keys.Length);
        }
    }

    private async Task<byte[]> ServeAsync()
    {
        for (var refusals = 0; refusals <= services.Options.MaxReproposals;)
        {
            var change = services.View.NextChange;
            var route = await RouteAsync();
            if (stop.Task.IsCompleted)
            {
                return await stop.Task;
            }

            if (route.Kind == RouteKind.Answer)
            {
                return Error(route.Error!);
            }

            if (request.Read is not null || Volatile.Read(ref services.LongReads) > 0)
            {
                // The socket thread must neither run a long read nor wait for one.
                await Task.Yield();
            }

            var (outcome, reply) = Enter(route) is { } list ? await WaitAsync(list, waiter!) : new(ProposalOutcome.NotOwned, null);
            if ((reply ?? (Replies.Of(outcome) is { } error ? Error(error) : null)) is { } answer)
            {
                return answer;
            }

            refusals = outcome == ProposalOutcome.Applied ? 0 : refusals + 1;
            if (refusals > 0)
            {
                await new HoldTimer(services).WaitAsync(change);
            }
            else if (waiter!.ProposedAt != 0)
            {
                Block();
            }
        }

        return Error(Replies.TryAgain);
    }

    /// <summary>Returns an answer, or a leader that was confirmed during this call. After a stop, the result means nothing.</summary>
    private async ValueTask<CommandRoute> RouteAsync()
    {
        var hold = new HoldTimer(services);
        for (var holdEnded = false; !stop.Task.IsCompleted;)
        {
            var change = services.View.NextChange;
            var route = services.Router.Resolve(slot, mayBeStale: false, holdEnded);
            var isKnown = request.PopFrom is null || services.View.CommandLevel >= CollectionRows.Level;
            if (route.Kind == RouteKind.Answer || (route.Kind == RouteKind.Serve && isKnown && await ConfirmAsync(route)))
            {
                return route;
            }

            if (holdEnded)
            {
                return CommandRoute.Answer(route.Segment, isKnown ? Replies.NoLeader : Replies.NotKnownToAll(session.LastCommand));
            }

            // A client that has blocked is in no hurry: it sits out an election, and gets MOVED instead of an error.
            holdEnded = !await hold.WaitAsync(Task.WhenAny(change, stop.Task), route.AwaitsOwner || hasBlocked);
        }

        return default;
    }

    /// <summary>A deposed leader must not take its own copy's empty key for the truth.</summary>
    private async ValueTask<bool> ConfirmAsync(CommandRoute route)
    {
        if (confirmed != (route.Replica, route.Term) && !route.Replica!.HoldsLease(route.Term, services.Clock.GetTimestamp()))
        {
            var round = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            route.Replica.ConfirmLeadership(route.Term, isLeader => round.TrySetResult(isLeader));
            if (!await round.Task)
            {
                return false;
            }
        }

        confirmed = (route.Replica, route.Term);
        return true;
    }

    /// <summary>Starts a new <see cref="waiter"/>. Null if the segment is no longer served by that replica.</summary>
    private WaitList? Enter(in CommandRoute route)
    {
        var replica = route.Replica!;
        lock (replica.Gate(route.Segment))
        {
            var segment = replica.Segment(route.Segment);
            if (!segment.IsServedBy(replica.Shard) || replica.ServingTerm != route.Term)
            {
                return null;
            }

            var began = services.Clock.GetTimestamp();
            var list = WaitList.Of_NeedsGate(replica, route.Segment, services.Clock);
            var entering = waiter = new Waiter(request, session.Protocol, ticket, stop.Task);
            if (request.Read is not null && Read(segment.Table, replica.GroupTimeMs) is { } reply)
            {
                entering.Finish(reply: reply);
            }
            else if (request.Read is not null || hasBlocked || !list.TryPopAtOnce_NeedsGate(entering))
            {
                list.Add_NeedsGate(entering);
                Block();
            }

            (servedBy, cpuTicks) = (route.Segment, cpuTicks + ProcessorTime.Of(services.Clock.GetTimestamp() - began));
            return list;
        }
    }

    private async Task<WaitResult> WaitAsync(WaitList list, Waiter waiting)
    {
        while (!waiting.Done.IsCompleted)
        {
            var change = services.View.NextChange;
            if (list.MaybeDismiss(waiting))
            {
                break;
            }

            await Task.WhenAny(waiting.Done, stop.Task, change);
        }

        return await waiting.Done;
    }

    /// <summary>The keys were found empty: from now on the call can time out and be unblocked.</summary>
    private void Block()
    {
        if (hasBlocked)
        {
            return;
        }

        hasBlocked = true;
        var nil = NilReply.Array(session.Protocol).ToArray();
        if (request.TimeoutMs is > 0 and <= MaxTimerMs)
        {
            var due = TimeSpan.FromMilliseconds(request.TimeoutMs);
            timer = services.Clock.CreateTimer(_ => stop.TrySetResult(nil), null, due, Timeout.InfiniteTimeSpan);
        }

        session.Unblock = asError => !IsBeingServed() && stop.TrySetResult(asError ? Error(Unblocked) : nil);

        // The connection sets WhenBlocked and then reads Unblock, so one of the two sides sees the other.
        Interlocked.MemoryBarrier();
        session.WhenBlocked?.TrySetResult();
    }

    private bool IsBeingServed() =>
        waiter is { IsQueued: false, Done: var done } && (!done.IsCompleted || done.GetAwaiter().GetResult().Reply is not null);

    /// <summary>Null if the read found nothing.</summary>
    private byte[]? Read(SegmentTable? table, long groupTimeMs)
    {
        using var buffer = new ReplyBuffer(services.Options.HardOutputBytes);
        var context = new ReadContext(services.Clock) { WorkLeft = long.MaxValue };
        context.Begin(table, groupTimeMs);
        Interlocked.Increment(ref services.LongReads);
        try
        {
            var args = CommandEncoder.Decode(request.Command, new ArgSlice[CommandEncoder.CountOf(request.Command)]);
            request.Read!(context, args, new RespWriter(buffer, session.Protocol));
            return NilReply.Is(buffer.Written) ? null : buffer.Written.ToArray();
        }
        catch (ReplyTooLargeException e)
        {
            return Error(e.Message);
        }
        finally
        {
            Interlocked.Decrement(ref services.LongReads);
        }
    }

    /// <summary>The time spent blocked is no latency: migrations slow down when latency rises.</summary>
    private void CountLoad(byte[] reply)
    {
        if (servedBy is not { } segment || reply[0] == '-')
        {
            return;
        }

        var hasPopped = request.PopFrom is not null && !NilReply.Is(reply);
        var latency = hasPopped ? services.Clock.GetTimestamp() - waiter!.ProposedAt : 0;
        services.Load.Served(segment, hasPopped, request.Command.Length, reply.Length, cpuTicks, latency);
        if (services.Load.WantsSample)
        {
            services.Load.Sample(Encoding.ASCII.GetBytes(session.LastCommand), segment, request.Keys[0], session.Id);
        }
    }
}
