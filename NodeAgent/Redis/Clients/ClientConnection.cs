using System.IO.Pipelines;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Resp;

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
    private readonly ReplyOutput output;
    private readonly ReplyRing ring;
    private readonly PushSender pushes;
    private readonly ClientContext client;
    private readonly PendingCommand pending;
    private readonly ClientExecutor executor;
    private readonly CommandCompletion completion;
    private readonly CommandLoop commands;
    private readonly RouteWaits waits;
    private readonly CancellationTokenSource gone = new();
    private Task? parkedFor;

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
        output = new ReplyOutput(services, session, transport, direct);
        ring = new ReplyRing(services, output);
        Func<long>? receivedAt = reader is ClientSockets.SocketReader socket ? socket.RequestTimestamp : null;
        pushes = new PushSender(services, session, transport, output, ring, gone.Token);
        client = new ClientContext(services, session) { Arrival = new(receivedAt), Gone = gone.Token, PubSub = pushes };
        pending = new PendingCommand(services, session);
        completion = new CommandCompletion(services, session, pending, output);
        executor = new ClientExecutor(client, pending, output, ring, completion);
        var hold = new HoldTimer(services);
        commands = new CommandLoop(services, session, client, pending, executor, completion, output, pushes, hold);
        waits = new RouteWaits(client, pending, hold);
        session.OnDisconnected = OnClientLeft;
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

            if (commands.RefusedBytes > 0)
            {
                await RefusedInput.DiscardAsync(reader, commands.RefusedBytes, services.Clock);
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
            commands.Dispose();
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
    private ValueTask<bool> ServeAsync(in ReadResult result) =>
        session.Monitor is { } monitor ? ServeMonitorAsync(monitor, result) : ExecuteAsync(result);

    private async ValueTask<bool> ServeMonitorAsync(MonitorQueue monitor, ReadResult result)
    {
        await ring.WhenIdleAsync();
        monitor.MoveTo(output.Buffer);
        return await ExecuteAsync(result);
    }

    /// <summary>Most batches wait for nothing, and are spared the cost of an async method.</summary>
    private ValueTask<bool> ExecuteAsync(in ReadResult result)
    {
        commands.BeginInput(result.Buffer);
        turnEnd = output.SentBytes + ReplyOutput.TurnBytes;
        var step = commands.Run();
        return step == ClientStep.NeedMore && !pushes.IsUsed ? EndBatchAsync(EndInput(result), goesOn: true) : ResumeAsync(result, step);
    }

    /// <summary>Waits for what a command needs and goes on, until the batch has ended.</summary>
    private async ValueTask<bool> ResumeAsync(ReadResult result, ClientStep step)
    {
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
                completion.Trace.Resume(services.Clock.GetTimestamp());
            }

            step = commands.Run();
        }

        var bytes = EndInput(result);
        if (pushes.IsUsed && step != ClientStep.Close && !await pushes.EndBatchAsync())
        {
            step = ClientStep.Close;
        }

        return await EndBatchAsync(bytes, goesOn: step != ClientStep.Close);
    }

    /// <summary>Gives a read's memory back, and returns its size.</summary>
    private long EndInput(in ReadResult result)
    {
        commands.EndInput();
        var bytes = result.Buffer.Length;
        reader.AdvanceTo(result.Buffer.End);
        return bytes;
    }

    /// <summary>Sends the replies, unless the ring will, and counts the batch.</summary>
    private ValueTask<bool> EndBatchAsync(long bytes, bool goesOn)
    {
        var flush = executor.IsIdle ? output.FlushAsync() : ValueTask.CompletedTask;
        if (!flush.IsCompletedSuccessfully)
        {
            return EndBatchAfterAsync(flush, bytes, goesOn);
        }

        completion.EndBatch(bytes);
        return new ValueTask<bool>(goesOn);
    }

    private async ValueTask<bool> EndBatchAfterAsync(ValueTask flush, long bytes, bool goesOn)
    {
        await flush;
        completion.EndBatch(bytes);
        return goesOn;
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

            if (!gone.IsCancellationRequested && commands.BytesBehind < services.Options.MaxOutstandingBytes)
            {
                if (parkedFor != late)
                {
                    parkedFor = late;
                    _ = late.ContinueWith(_ => reader.CancelPendingRead(), TaskScheduler.Default);
                }

                return true;
            }

            if (!gone.IsCancellationRequested)
            {
                await CloseIfBlockedAsync(late);
            }
        }

        await late;
        return false;
    }

    /// <summary>
    /// With its buffer full, the connection cannot read on, and would miss a disconnect: an element would go to a client that has left.
    /// So a call that has to wait ends the connection, as Redis does at its query buffer limit. One that finds its element goes on.
    /// </summary>
    private async Task CloseIfBlockedAsync(Task late)
    {
        var blocked = session.WhenBlocked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Interlocked.MemoryBarrier();
        if (session.Unblock is null)
        {
            await Task.WhenAny(late, blocked.Task);
        }

        session.WhenBlocked = null;
        if (!late.IsCompleted)
        {
            commands.Stop();
            gone.Cancel();
        }
    }

    /// <summary>Ends a blocking call. As in Redis, the commands behind one that has blocked are not executed.</summary>
    private void OnClientLeft()
    {
        if (session.Unblock is not null)
        {
            commands.Stop();
        }

        gone.Cancel();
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
            case ClientStep.Fetch:
                await pending.Fetching;
                break;
            case ClientStep.Hold:
                await waits.HoldAsync();
                break;
            case ClientStep.Confirm:
                await waits.ConfirmAsync();
                break;
            case ClientStep.Expire:
                await waits.ExpireAsync(executor.ExpiredKeys);
                break;
            case ClientStep.Await:
                commands.Answer(await client.Continuation!);
                break;
        }
    }
}
