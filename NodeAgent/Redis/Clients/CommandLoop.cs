using System.Buffers;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Clients;

/// <summary>Parses and executes one connection's input, command by command, until the input is used up or a command has to wait.</summary>
internal sealed class CommandLoop(
    ClientServices services, ClientSession session, ClientContext client, PendingCommand pending, ClientExecutor executor,
    CommandCompletion completion, ReplyOutput output, PushSender pushes, HoldTimer hold) : IDisposable
{
    private readonly RespParser parser = new(services.Options.Limits) { Authenticated = session.Authenticated };
    private readonly RespInput input = new();
    private ReadPrefetcher? prefetcher;

    // The commands ahead whose keys have been prefetched.
    private int prefetched;
    private bool hasCommand;
    private bool isBroken;
    private volatile bool isStopped;

    /// <inheritdoc cref="RespParser.Refused"/>
    public long RefusedBytes => parser.Refused;

    /// <summary>The input that waits behind the current command.</summary>
    public int BytesBehind => input.Pending.Length - parser.Consumed;

    /// <summary>Borrows the bytes of a socket read until <see cref="EndInput"/>.</summary>
    public void BeginInput(ReadOnlySequence<byte> bytes)
    {
        input.Attach(bytes, parser.Needed);
        hold.Renew();
        completion.BeginBatch();
    }

    /// <summary>Copies the bytes that have not been executed.</summary>
    public void EndInput()
    {
        input.Detach();
        session.InputBytes = input.KeptLength;
    }

    /// <summary>No command after the current one is executed. From any thread.</summary>
    public void Stop() => isStopped = true;

    /// <summary>Executes commands, and returns why it stopped. The next call goes on at the same command.</summary>
    public ClientStep Run()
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
        finally
        {
            executor.SubmitWrites();
        }
    }

    /// <summary>Ends the current command with an error, or with OK if that is null.</summary>
    public void Answer(string? error)
    {
        completion.AnswerError(error);
        EndCommand();
    }

    /// <inheritdoc/>
    public void Dispose() => input.Dispose();

    private ClientStep Execute()
    {
        while (true)
        {
            if (!hasCommand)
            {
                if (isStopped)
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
                    return BeginCommand(parser.Args(data));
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

    private ClientStep BeginCommand(CommandArgs args)
    {
        hasCommand = true;
        hold.Reset();
        client.Begin();
        if (session.Replies == ReplyMode.SkipNext)
        {
            session.Replies = ReplyMode.Skipping;
        }

        var step = pending.Begin(args);
        if (prefetched > 0)
        {
            prefetched--;
        }
        else if (BytesBehind > 0 && pending is { Refusal: null, Spec.Read: not null })
        {
            prefetched = (prefetcher ??= new ReadPrefetcher(services)).Prefetch(input.Pending) - 1;
        }

        return step;
    }

    private void EndCommand()
    {
        if (completion.Trace.WantsArguments)
        {
            completion.Trace.Describe(pending.Spec, parser.Args(input.Pending));
        }

        hasCommand = false;
        input.Consume(parser.Consumed);
        parser.Authenticated = session.Authenticated;
    }
}
