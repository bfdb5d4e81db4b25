using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Commands.Server.Statistics;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Redis.Clients;

/// <summary>
/// Completes the commands of one connection: writes short replies, applies CLIENT REPLY, and counts commands and their time. The
/// commands of one socket read form a batch, which reaches the node's counters at once.
/// </summary>
internal sealed class CommandCompletion(ClientServices services, ClientSession session, PendingCommand pending, ReplyOutput output)
{
    /// <summary>Where the reply of the current command begins.</summary>
    private int mark;
    private ServerStats.Batch batch;
    private long overheadTicks;
    private int batchCommands;

    public CommandTrace Trace { get; } = new(services.Observer, services.Clock, session);

    /// <summary>The timestamp from which the current command's time is charged.</summary>
    public long StartedAt { get; private set; }

    /// <summary>The size of the current command's reply so far.</summary>
    public int ReplyBytes => output.Buffer.Length - mark;

    /// <summary>Bytes have arrived.</summary>
    public void BeginBatch()
    {
        StartedAt = services.Clock.GetTimestamp();
        session.LastCommandAt = StartedAt;
        Trace.Resume(StartedAt);
        batchCommands = 0;
    }

    /// <summary>The bytes are used up and the replies sent. The next batch's commands share the cost of that.</summary>
    public void EndBatch(long bytes)
    {
        if (batchCommands > 0)
        {
            overheadTicks = ProcessorTime.Of(services.Clock.GetTimestamp() - StartedAt) / batchCommands;
        }

        batch.InputBytes += bytes;
        services.Stats.Add(batch);
        batch = default;
    }

    /// <summary>Returns the last commands' processor time up to a timestamp, from which the next command is charged.</summary>
    public long Charge(long endedAt, int commands = 1)
    {
        var ticks = endedAt - StartedAt;
        StartedAt = endedAt;
        return ProcessorTime.Of(ticks) + (commands * overheadTicks);
    }

    public void CountLookups(int hits, int misses)
    {
        batch.Hits += hits;
        batch.Misses += misses;
    }

    /// <summary>What is written to the output from now on is the current command's reply.</summary>
    public void BeginReply() => mark = output.Buffer.Length;

    /// <summary>Discards what was written since <see cref="BeginReply"/>.</summary>
    public void DiscardReply() => output.Buffer.Truncate(mark);

    /// <summary>Completes the command with an encoded reply.</summary>
    public ClientStep Answer(ReadOnlySpan<byte> reply)
    {
        BeginReply();
        output.Buffer.Write(reply);
        batch.Errors += reply is [(byte)'-', ..] ? 1 : 0;
        return Finish();
    }

    /// <summary>Completes the command with an error, or with OK.</summary>
    public ClientStep AnswerError(string? error)
    {
        BeginReply();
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

    /// <summary>Completes the command whose reply is in the output.</summary>
    /// <param name="endedAt">A timestamp from the command's end, or 0 if there is none.</param>
    public ClientStep Finish(long endedAt = 0)
    {
        // A read has its timestamp, and is charged to its segment.
        if (endedAt == 0 && KeylessName(output.Buffer.Peek(mark)) is { } name)
        {
            endedAt = services.Clock.GetTimestamp();
            services.Load.Work.Add(name, Charge(endedAt), 1);
        }

        Trace.Replied(pending.Spec, pending.Refusal is not null, output.Buffer.Peek(mark), endedAt);
        if (session.Replies is ReplyMode.Off or ReplyMode.Skipping)
        {
            DiscardReply();
        }

        batch.OutputBytes += ReplyBytes;
        NoteExecuted();
        return ClientStep.Next;
    }

    /// <summary>Counts the command. A proposed write ends with this, since its reply comes later.</summary>
    public void NoteExecuted()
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

    /// <summary>Records the command for CLIENT LIST.</summary>
    public void NoteCommand(CommandSpec spec)
    {
        if (!ReferenceEquals(session.LastCommand, spec.Name))
        {
            session.LastCommand = spec.Name;
        }
    }

    // Null for what is charged to a segment.
    private string? KeylessName(ReadOnlySpan<byte> reply)
    {
        if (pending.Spec is not { } spec || pending.Refusal is not null)
        {
            return NodeWork.Rejected;
        }

        if (reply.StartsWith("-MOVED "u8))
        {
            return NodeWork.Redirects;
        }

        return spec.IsKeyless ? spec.Name : null;
    }
}
