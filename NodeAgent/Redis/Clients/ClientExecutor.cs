using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Commands.Transactions;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Clients;

/// <summary>
/// Hands each command of one connection to the executor of its kind, and says what to wait for if it cannot finish. Such a command has
/// written nothing, and is executed again from its beginning. Any command but a write waits for the connection's earlier writes.
/// </summary>
internal sealed class ClientExecutor
{
    private readonly ClientServices services;
    private readonly ClientSession session;
    private readonly ClientContext client;
    private readonly PendingCommand pending;
    private readonly ReplyOutput output;
    private readonly CommandCompletion completion;
    private readonly ReadExecutor reads;
    private readonly WriteExecutor writes;
    private readonly ReplyBuffer scratch = new();

    public ClientExecutor(ClientContext client, PendingCommand pending, ReplyOutput output, ReplyRing ring, CommandCompletion completion)
    {
        (services, session) = (client.Services, client.Session);
        (this.client, this.pending, this.output, this.completion) = (client, pending, output, completion);
        reads = new ReadExecutor(services, session, client, pending, output, completion);
        writes = new WriteExecutor(services, session, client, pending, output, ring, completion, scratch);
    }

    /// <inheritdoc cref="ReadExecutor.ExpiredKeys"/>
    public IReadOnlyList<byte[]> ExpiredKeys => reads.ExpiredKeys;

    /// <inheritdoc cref="WriteExecutor.IsIdle"/>
    public bool IsIdle => writes.IsIdle;

    /// <inheritdoc cref="WriteExecutor.Submit"/>
    public void SubmitWrites() => writes.Submit();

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
            return completion.Answer(scratch.Written);
        }

        if (pending.Refusal is null && (spec!.Late is null ? spec.Write is not null : spec.Job is not null && pending.FirstKey > 0))
        {
            return spec.Has(CommandFlags.Slow) && !pending.IsOffloaded ? ClientStep.Offload : writes.Execute(spec, args, bytesIn);
        }

        if (!IsIdle)
        {
            return ClientStep.WaitIdle;
        }

        if (pending.Refusal is { } refusal)
        {
            return completion.AnswerError(refusal);
        }

        if (spec!.Late is not null)
        {
            return RunLate(spec, args);
        }

        if (spec.Has(CommandFlags.Slow) && !pending.IsOffloaded)
        {
            return ClientStep.Offload;
        }

        return spec.Read is not null ? reads.Execute(spec, args, bytesIn) : RunNodeCommand(spec, args);
    }

    /// <summary>Takes back what there is of a reply that went over a limit, and answers the command with the error.</summary>
    public void Refuse(string error)
    {
        completion.DiscardReply();
        scratch.Clear();
        new RespWriter(scratch, session.Protocol).Error(error);
        completion.Answer(scratch.Written);
    }

    /// <summary>MULTI has waited for the writes before it, so the output is the connection's while commands are queued.</summary>
    private bool TryQueue(Transaction transaction, CommandArgs args)
    {
        scratch.Clear();
        return transaction.TryQueue(pending.Spec, args, pending.Slot, pending.Refusal, new RespWriter(scratch, session.Protocol));
    }

    private ClientStep RunLate(CommandSpec spec, CommandArgs args)
    {
        completion.NoteCommand(spec);
        var late = client.Late ??= spec.Late!(client, args, pending.Slot, client.Gone);
        if (!late.IsCompleted)
        {
            return ClientStep.Await;
        }

        client.Late = null;
        return completion.Answer(late.GetAwaiter().GetResult());
    }

    private ClientStep RunNodeCommand(CommandSpec spec, CommandArgs args)
    {
        completion.BeginReply();
        pending.Change = services.View.NextChange;
        completion.NoteCommand(spec);
        client.IsOffloaded = pending.IsOffloaded;
        var verdict = spec.Node!(client, args, new RespWriter(output.Buffer, session.Protocol));
        switch (verdict)
        {
            case NodeVerdict.Hold:
                completion.DiscardReply();
                return ClientStep.Hold;
            case NodeVerdict.Offload:
                completion.DiscardReply();
                return ClientStep.Offload;
            case NodeVerdict.Confirm:
                completion.DiscardReply();
                return ClientStep.Confirm;
            case NodeVerdict.Await:
                return ClientStep.Await;
            case NodeVerdict.Close:
                completion.Finish();
                return ClientStep.Close;
            default:
                return completion.Finish();
        }
    }
}
