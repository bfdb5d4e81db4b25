using System.Buffers;
using ShardConsole.NodeAgent.Redis.Commands.Jobs;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;

namespace ShardConsole.NodeAgent.Redis.Commands.Transactions;

/// <summary>EXEC: commits the commands on keys as one job, then runs the node commands on the connection, and joins the replies.</summary>
internal static class Execution
{
    /// <summary>The reply that says that a watch has failed.</summary>
    public static byte[] Aborted(int protocol) => (protocol == 3 ? "_\r\n"u8 : "*-1\r\n"u8).ToArray();

    public static async Task<byte[]> RunAsync(ClientContext client)
    {
        if (client.Transaction is not { Commands: { } commands } transaction)
        {
            return JobReplies.Error("ERR EXEC without MULTI");
        }

        try
        {
            return transaction.IsAborted
                ? JobReplies.Error("EXECABORT Transaction discarded because of previous errors.")
                : await RunAsync(client, commands, transaction.Watch, transaction.Bytes);
        }
        finally
        {
            transaction.End();
        }
    }

    private static async Task<byte[]> RunAsync(ClientContext client, List<QueuedCommand> commands, Watch? watch, int bytes)
    {
        var protocol = client.Session.Protocol;
        if (watch is { IsBroken: true })
        {
            return Aborted(protocol);
        }

        // A node command that writes, such as FLUSHALL, covers every slot.
        var slots = commands.Select(c => c.Slot).Append(watch?.Slot ?? CommandKeys.NoSlot).Where(s => s != CommandKeys.NoSlot).ToHashSet();
        var needsJob = watch is not null || commands.Exists(c => c.Spec.Node is null);
        if (slots.Count > 1 || (needsJob && commands.Exists(c => c.Spec.Node is not null && c.Spec.Has(CommandFlags.Write))))
        {
            return JobReplies.Error(Replies.CrossSlot);
        }

        // A library may have been replaced since the command was queued.
        if (commands.Exists(c => c.Spec.ReadsLibraries) && await client.Services.Libraries.ConfirmAsync() is { } unconfirmed)
        {
            return Failed(client, watch, unconfirmed);
        }

        if (!needsJob)
        {
            await Task.Yield();
            return await JoinAsync(client, commands, [], new int[commands.Count]);
        }

        var job = new TransactionJob(commands, watch);
        var (reply, error) = await JobRouter.RunAsync(client, job, slots.FirstOrDefault(CommandKeys.NoSlot), "exec", bytes);
        if (error is not null)
        {
            return Failed(client, watch, error);
        }

        return job.Ends is { } ends ? await JoinAsync(client, commands, reply!, ends) : reply!;
    }

    // Client libraries retry after these errors, but without the WATCH. After a failed watch they start over.
    private static byte[] Failed(ClientContext client, Watch? watch, string error) =>
        watch is not null && Replies.IsRetried(error) && client.Services.View.CommandLevel >= WriteBatch.Level
            ? Aborted(client.Session.Protocol)
            : JobReplies.Error(error);

    private static async Task<byte[]> JoinAsync(ClientContext client, List<QueuedCommand> commands, byte[] replies, int[] ends)
    {
        using var all = new ReplyBuffer();
        using var one = new ReplyBuffer(client.Services.Options.HardOutputBytes);
        new RespWriter(all, client.Session.Protocol).Array(commands.Count);
        for (var i = 0; i < commands.Count; i++)
        {
            if (commands[i].Spec.Node is null)
            {
                all.Write(replies.AsSpan((i == 0 ? 0 : ends[i - 1])..ends[i]));
                continue;
            }

            await RunNodeCommandAsync(client, commands[i], one);
            var fits = one.Length <= client.Services.Options.HardOutputBytes - all.Length;
            all.Write(fits ? one.Written : "-ERR the command was executed, but its reply is too large\r\n"u8);
        }

        return all.Written.ToArray();
    }

    private static async Task RunNodeCommandAsync(ClientContext client, QueuedCommand queued, ReplyBuffer reply)
    {
        var hold = new HoldTimer(client.Services);
        client.Begin();
        client.IsOffloaded = true;
        while (true)
        {
            var change = client.Services.View.NextChange;
            var verdict = Call(client, queued, reply);
            if (verdict is NodeVerdict.Replied or NodeVerdict.Close)
            {
                return;
            }

            if (verdict == NodeVerdict.Confirm && await client.TryConfirmAsync())
            {
                continue;
            }

            if (verdict == NodeVerdict.Await || client.HoldEnded)
            {
                var error = verdict == NodeVerdict.Await ? await client.Continuation! : Replies.NoLeader;
                reply.Clear();
                reply.Write(error is null ? "+OK\r\n"u8 : JobReplies.Error(error));
                return;
            }

            client.HoldEnded = !await hold.WaitAsync(change, client.AwaitsOwner);
        }
    }

    private static NodeVerdict Call(ClientContext client, QueuedCommand queued, ReplyBuffer reply)
    {
        reply.Clear();
        try
        {
            return queued.Spec.Node!(client, DecodedCommand.Of(queued.Command), new RespWriter(reply, client.Session.Protocol));
        }
        catch (ReplyTooLargeException e)
        {
            reply.Clear();
            reply.Write(JobReplies.Error(e.Message));
            return NodeVerdict.Replied;
        }
    }
}
