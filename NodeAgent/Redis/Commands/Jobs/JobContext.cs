using System.Buffers;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;

namespace ShardConsole.NodeAgent.Redis.Commands.Jobs;

/// <summary>One run of a job: executes its commands on the draft, within its limits.</summary>
/// <param name="draft">Null if the job has no slot.</param>
internal sealed class JobContext(JobWorker worker, SegmentDraft? draft, int slot)
{
    private readonly long earlierWriteTicks = draft?.WriteTicks ?? 0;
    private long deferredBytes;

    public JobWorker Worker => worker;

    public ClientServices Services => worker.Services;

    public SegmentDraft? Draft => draft;

    public int Slot => slot;

    public JobTimer Timer { get; } = new(worker.Services, draft?.SegmentId);

    /// <summary>Whether the node's memory limit is exceeded.</summary>
    public bool IsOutOfMemory => Services.View.Replicas is [{ IsOutOfMemory: true }, ..];

    /// <summary>Whether the job has executed a write command.</summary>
    public bool HasWritten { get; private set; }

    /// <summary>Node commands that run once the job has committed, encoded.</summary>
    public List<byte[]> Deferred { get; } = [];

    /// <summary>Executes a read or a write whose keys are in the job's slot.</summary>
    public void Execute(CommandSpec spec, CommandArgs args, int protocol, IBufferWriter<byte> reply)
    {
        if (spec.Write is null)
        {
            foreach (var key in draft!.Read(spec, args, new RespWriter(reply, protocol)))
            {
                CheckWriteTime();
                draft.Delete(key);
            }
        }
        else if (spec.Level > Services.View.CommandLevel)
        {
            throw new JobFailedException(Replies.NotKnownToAll(spec.Name));
        }
        else
        {
            CheckWriteTime();
            draft!.Write(spec, args, protocol, reply);
            HasWritten = true;
        }

        JobLimits.CheckDraft(draft.Bytes);
        JobLimits.CheckBytes("writes", draft.Writes.Bytes, Services.Options.Limits.MaxCommandBytes);
    }

    /// <summary>Runs a node command after the commit.</summary>
    public void Defer(CommandArgs args)
    {
        Deferred.Add(CommandEncoder.Encode(args));
        deferredBytes += Deferred[^1].Length;
        JobLimits.CheckBytes("messages", deferredBytes, Services.Options.Limits.MaxCommandBytes);
    }

    private void CheckWriteTime() => JobLimits.CheckWriteTime(Services.Clock.GetElapsedTime(earlierWriteTicks, draft!.WriteTicks));
}
