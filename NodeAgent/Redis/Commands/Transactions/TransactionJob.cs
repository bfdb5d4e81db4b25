using System.Buffers;
using ShardConsole.NodeAgent.Redis.Commands.Jobs;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;

namespace ShardConsole.NodeAgent.Redis.Commands.Transactions;

/// <summary>Checks the watch, then runs a transaction's reads, writes and scripts. Its reply is theirs, one after the other.</summary>
internal sealed class TransactionJob(List<QueuedCommand> commands, Watch? watch) : IAtomicJob
{
    /// <summary>Where each command's reply ends in the job's; a node command's is empty. Null if the watch or the job failed.</summary>
    public int[]? Ends { get; private set; }

    /// <inheritdoc/>
    public bool IsReadOnly => commands.TrueForAll(c => c.Spec.Has(CommandFlags.ReadOnly) || c.Spec.Node is not null);

    /// <inheritdoc/>
    public void Run(JobContext context, int protocol, ReplyBuffer reply)
    {
        Ends = null;
        if (watch is not null && !watch.IsIntact(context.Draft!))
        {
            reply.Write(Execution.Aborted(protocol));
            return;
        }

        if (commands.Exists(c => c.Spec.Has(CommandFlags.DenyOom)) && context.IsOutOfMemory)
        {
            throw new JobFailedException(Replies.OutOfMemory);
        }

        var ends = new int[commands.Count];
        for (var i = 0; i < ends.Length; i++)
        {
            var (spec, command, _) = commands[i];
            if (spec.Job is not null)
            {
                spec.Job(context.Services, command).Run(context, protocol, reply);
            }
            else if (spec.Node is null)
            {
                context.Execute(spec, DecodedCommand.Of(command), protocol, reply);
            }

            ends[i] = reply.Length;
        }

        Ends = ends;
    }

    /// <inheritdoc/>
    public string OnFailed(string error)
    {
        Ends = null;
        return Transaction.Discarded + (error.StartsWith("ERR ", StringComparison.Ordinal) ? error["ERR ".Length..] : error);
    }
}
