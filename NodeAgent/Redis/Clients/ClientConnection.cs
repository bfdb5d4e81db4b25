using System.IO.Pipelines;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.Replication.Groups;

namespace ShardConsole.NodeAgent.Redis.Clients;

/// <summary>
/// One client: reads commands, executes them in order, answers in the same order. It never blocks a thread: what has to wait waits as a continuation.
/// What it costs is bounded: one command's bytes in, the outstanding writes' options, and of replies the soft limit plus one reply, all clients' together by <see cref="ReplyMemory"/>.
/// </summary>
internal sealed class ClientConnection
{
    private readonly ClientServices services;
    private readonly ClientSession session;
    private readonly PipeReader reader;
    private readonly RespParser parser;
    private readonly RespInput input = new();
    private readonly ReplyOutput output;
    private readonly ReplyRing ring;
    private readonly PushSender pushes;
    private readonly ClientContext client;
    private readonly PendingCommand pending;
    private readonly ClientExecutor executor;
    private readonly HoldTimer hold;
    private readonly CancellationTokenSource gone = new();
    private Task? parkedFor;
    private bool hasCommand;
    private bool isBroken;
    private volatile bool hasLeftBlocked;

    /// <summary>Bytes sent by this connection at which it lets others run.</summary>
    private long turnEnd;

    /// <param name="services">What all connections share.</param>
    /// <param name="session">Of this client.</param>
    /// <param name="transport">Its bytes.</param>
    /// <param name="direct">The way of replies past the transport; null: there is none.</param>
    public ClientConnection(ClientServices services, ClientSession session, IDuplexPipe transport, DirectSending? direct = null)
    {
        this.services = services;
        this.session = session;
        session.Authenticated = services.Options.Password.Length == 0;
        reader = transport.Input;
        session.Wake = reader.CancelPendingRead;
        parser = new RespParser(services.Options.Limits) { Authenticated = session.Authenticated };
        output = new ReplyOutput(services, session, transport, direct);
        ring = new ReplyRing(services, output);
        Func<long>? receivedAt = reader is ClientSockets.SocketReader socket ? () => socket.ReceivedAtNs : null;
        pushes = new PushSender(services, session, transport, output, ring, gone.Token);
        client = new ClientContext(services, session) { Arrival = new(receivedAt), Gone = gone.Token, PubSub = pushes };
        pending = new PendingCommand(services, session);
        executor = new ClientExecutor(services, session, client, pending, output, ring);
        hold = new HoldTimer(services);
    }

    /// <summary>
    /// Serves the client until it leaves, breaks the protocol, <paramref name="closed"/>, or a little after <paramref name="asked"/> to end; what is under way then is
    /// still answered.
    /// </summary>
    public async Task RunAsync(CancellationToken closed, CancellationToken asked)
    {
        // Registered once: a token given to each read would cost each read a registration.
        await using var whenClosed = closed.UnsafeRegister(static reader => ((PipeReader)reader!).CancelPendingRead(), reader);
        await using var whenAsked = asked.UnsafeRegister(static reader => ((PipeReader)reader!).CancelPendingRead(), reader);
        await using var whenKilled = closed.UnsafeRegister(static self => ((ClientConnection)self!).OnClientLeft(), this);
        await using var whenStopping = asked.UnsafeRegister(static gone => ((CancellationTokenSource)gone!).Cancel(), gone);
        try
        {
            var goesOn = true;
            while (goesOn && !output.IsClosed)
            {
                var result = await reader.ReadAsync(CancellationToken.None);
                goesOn = await ServeAsync(result) && !result.IsCompleted && !closed.IsCancellationRequested;
                if (goesOn && asked.IsCancellationRequested)
                {
                    await ServeLateAsync();
                    goesOn = false;
                }
            }

            if (parser.Refused > 0)
            {
                await RefusedInput.DiscardAsync(reader, parser.Refused, services.Clock);
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The client is gone: nobody is left to tell.
        }
        finally
        {
            gone.Cancel();
            await pushes.EndAsync();

            // A running EXEC still needs the watch, which is disposed below.
            await (client.Late ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            // The raft loop still answers what is under way, into this connection's memory.
            await ring.WhenIdleAsync();
            await output.FlushAsync();
            output.Dispose();
            input.Dispose();
            executor.End();
        }
    }

    /// <summary>
    /// A command that was on its way when the node was asked to stop would leave its client in doubt. So the connection ends when none came for a while; a client
    /// that goes on asking a node that leads nothing any more is left at the limit. The quiet time is made of several looks: a process that stood still for as long
    /// has seen nothing of what arrived meanwhile.
    /// </summary>
    private async Task ServeLateAsync()
    {
        var options = services.Options;
        var (clock, began) = (services.Clock, services.Clock.GetTimestamp());
        var (heard, empty) = (began, 0);
        await using var quiet = clock.CreateTimer(static reader => ((PipeReader)reader!).CancelPendingRead(), reader, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        var goesOn = true;
        while (goesOn && !output.IsClosed && clock.GetElapsedTime(began).TotalMilliseconds < options.LateMaxMs)
        {
            quiet.Change(options.LateLookTime, Timeout.InfiniteTimeSpan);
            var result = await reader.ReadAsync(CancellationToken.None);
            (heard, empty) = result.Buffer.IsEmpty ? (heard, empty + 1) : (clock.GetTimestamp(), 0);

            // A read can be cancelled late: by the wish to stop itself, or by a timer that ran out while a command was served.
            var isQuiet = result.IsCanceled && empty >= ClientProtocolOptions.LateLooks && clock.GetElapsedTime(heard).TotalMilliseconds >= options.LateQuietMs;
            goesOn = await ServeAsync(result) && !result.IsCompleted && !isQuiet;
        }
    }

    /// <summary>Executes what has arrived. False: the connection ends.</summary>
    private async ValueTask<bool> ServeAsync(ReadResult result)
    {
        if (session.Monitor is { } monitor)
        {
            await ring.WhenIdleAsync();
            monitor.MoveTo(output.Buffer);
        }

        input.Attach(result.Buffer, parser.Needed);
        hold.Renew();
        executor.BeginBatch();
        turnEnd = output.SentBytes + ReplyOutput.TurnBytes;
        var step = ExecuteOrRefuse();
        while (step is not (ClientStep.NeedMore or ClientStep.Close) && !output.IsClosed)
        {
            if (step == ClientStep.Offload)
            {
                // Not in WaitAsync: its task can complete before it is awaited, and this loop would then stay on the socket thread.
                pending.IsOffloaded = true;
                await Task.Yield();
            }
            else if (step == ClientStep.Await && client.Late is { } late)
            {
                if (await ParkAsync(late, result.IsCompleted))
                {
                    break;
                }
            }
            else
            {
                await WaitAsync(step);
            }

            if (step != ClientStep.Await)
            {
                executor.Trace.Resume(services.Clock.GetTimestamp());
            }

            step = ExecuteOrRefuse();
        }

        input.Detach();
        var bytes = result.Buffer.Length;
        reader.AdvanceTo(result.Buffer.End);
        session.InputBytes = input.KeptLength;
        if (pushes.IsUsed && step != ClientStep.Close && !await pushes.EndBatchAsync())
        {
            step = ClientStep.Close;
        }

        if (executor.IsIdle)
        {
            await output.FlushAsync();
        }

        executor.EndBatch(bytes);
        return step != ClientStep.Close;
    }

    /// <summary>
    /// Waits for a late reply, or returns true: the connection then reads on, since only a read notices a disconnect. It buffers what
    /// arrives, up to a limit, and the reply wakes it.
    /// </summary>
    private async ValueTask<bool> ParkAsync(Task late, bool hasInputEnded)
    {
        if (pending.Spec!.Has(CommandFlags.Blocking))
        {
            await output.FlushAsync();
            if (hasInputEnded || output.IsClosed)
            {
                OnClientLeft();
            }

            if (!gone.IsCancellationRequested && input.Pending.Length - parser.Consumed < services.Options.MaxOutstandingBytes)
            {
                if (parkedFor != late)
                {
                    parkedFor = late;
                    _ = late.ContinueWith(_ => reader.CancelPendingRead(), TaskScheduler.Default);
                }

                return true;
            }
        }

        await late;
        return false;
    }

    /// <summary>Ends a blocking call. As in Redis, the commands behind one that has blocked are not executed.</summary>
    private void OnClientLeft()
    {
        if (session.Unblock is not null)
        {
            hasLeftBlocked = true;
        }

        gone.Cancel();
    }

    private ClientStep ExecuteOrRefuse()
    {
        try
        {
            return Execute();
        }
        catch (ReplyTooLargeException e)
        {
            executor.Refuse(e.Message);
            EndCommand();
            return ClientStep.Next;
        }
    }

    private ClientStep Execute()
    {
        while (true)
        {
            if (!hasCommand)
            {
                if (hasLeftBlocked)
                {
                    return ClientStep.Close;
                }

                if (output.Buffer.Length >= services.Options.SoftOutputBytes && executor.IsIdle)
                {
                    return ClientStep.Flush;
                }

                if (pushes.IsUsed && pushes.ClaimTurn())
                {
                    return ClientStep.Push;
                }

                var parsed = Parse();
                if (parsed != ClientStep.Next)
                {
                    return parsed;
                }
            }

            var step = executor.Execute(parser.Args(input.Pending), parser.Consumed);
            if (step != ClientStep.Next)
            {
                return step;
            }

            EndCommand();
        }
    }

    private ClientStep Parse()
    {
        while (!isBroken)
        {
            var data = input.Pending;
            if (data.IsEmpty)
            {
                return ClientStep.NeedMore;
            }

            switch (parser.Parse(data))
            {
                case ParseStatus.NeedMore:
                    return ClientStep.NeedMore;
                case ParseStatus.Nothing:
                    input.Consume(parser.Consumed);
                    break;
                case ParseStatus.Command:
                    BeginCommand(parser.Args(data));
                    return ClientStep.Next;
                default:
                    isBroken = true;
                    break;
            }
        }

        // Replies keep their order: the error comes after those of the commands before it.
        if (!executor.IsIdle)
        {
            return ClientStep.WaitIdle;
        }

        new RespWriter(output.Buffer, session.Protocol).Error("ERR " + parser.Error);
        return ClientStep.Close;
    }

    private void BeginCommand(CommandArgs args)
    {
        hasCommand = true;
        hold.Reset();
        client.Begin();
        if (session.Replies == ReplyMode.SkipNext)
        {
            session.Replies = ReplyMode.Skipping;
        }

        pending.Begin(args);
    }

    private void EndCommand()
    {
        if (executor.Trace.WantsArguments)
        {
            executor.Trace.Describe(pending.Spec, parser.Args(input.Pending));
        }

        hasCommand = false;
        input.Consume(parser.Consumed);
        parser.Authenticated = session.Authenticated;
    }

    private async ValueTask WaitAsync(ClientStep step)
    {
        switch (step)
        {
            case ClientStep.Flush:
                await output.FlushAsync();
                if (output.SentBytes >= turnEnd)
                {
                    // A client that takes its replies as fast as they are made would keep the thread from the others.
                    turnEnd = output.SentBytes + ReplyOutput.TurnBytes;
                    await Task.Yield();
                }

                break;
            case ClientStep.Push:
                await pushes.RunTurnAsync();
                break;
            case ClientStep.WaitIdle:
                await ring.WhenIdleAsync();
                break;
            case ClientStep.WaitRoom:
                await ring.WhenRoomAsync();
                break;
            case ClientStep.Hold:
                client.HoldEnded = !await hold.WaitAsync(pending.Change, client.AwaitsOwner);
                client.AwaitsOwner = false;
                break;
            case ClientStep.Confirm:
                await ConfirmAsync();
                break;
            case ClientStep.Expire:
                await ExpireAsync();
                break;
            case ClientStep.Await:
                executor.AnswerError(await client.Continuation!);
                EndCommand();
                break;
        }
    }

    private async Task ConfirmAsync()
    {
        if (await client.TryConfirmAsync())
        {
            return;
        }

        if (client.HoldEnded)
        {
            pending.Refusal = Replies.NoLeader;
        }
        else
        {
            client.HoldEnded = !await hold.WaitAsync(pending.Change);
        }
    }

    /// <summary>
    /// Proposes the deletion of the expired keys that the read met; when that is committed, the read is done again. It answers nil only for what is gone then: an entry may carry a
    /// time a little before the one by which the read judged, and delete nothing, and a leader whose clock is behind would find the key alive.
    /// </summary>
    private async Task ExpireAsync()
    {
        var (segment, replica) = (pending.ReadRoute.Segment, pending.ReadRoute.Replica!);
        foreach (var keys in executor.ExpiredKeys.Distinct(ByteStringComparer.Instance).Chunk(services.Options.ExpireBatch))
        {
            var waiters = keys.Select(key =>
            {
                var waiter = new OutcomeWaiter();
                replica.ProposeExpire(segment, key, waiter);
                return waiter.Outcome;
            }).ToArray();
            foreach (var outcome in await Task.WhenAll(waiters))
            {
                if (outcome == ProposalOutcome.Applied)
                {
                    continue;
                }

                await RetryExpireAsync(outcome);
                return;
            }
        }
    }

    /// <summary>The deletion does no harm if it is done twice, so also where its fate is unknown the read is just routed again.</summary>
    private async Task RetryExpireAsync(ProposalOutcome outcome)
    {
        if (outcome != ProposalOutcome.Unknown && Replies.Of(outcome) is { } error)
        {
            pending.Refusal = error;
        }
        else if (client.HoldEnded)
        {
            pending.Refusal = Replies.TryAgain;
        }
        else
        {
            client.HoldEnded = !await hold.WaitAsync(pending.Change, awaitsOwner: outcome == ProposalOutcome.NotOwned);
        }
    }
}
