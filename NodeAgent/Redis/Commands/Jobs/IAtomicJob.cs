using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Jobs;

/// <summary>
/// A transaction or a script: commands on one slot that take effect together or not at all. It runs on a worker thread against a
/// <see cref="SegmentDraft"/>, and may run again if that draft is not committed, so it must have no other effect.
/// </summary>
internal interface IAtomicJob
{
    /// <summary>Whether the job is known not to write before it runs. Its load then counts as a read.</summary>
    bool IsReadOnly => false;

    /// <summary>Executes the commands and writes the reply.</summary>
    /// <exception cref="JobFailedException">The job changes nothing.</exception>
    void Run(JobContext context, int protocol, ReplyBuffer reply);

    /// <summary>The job has failed as a whole, possibly after it ran. Returns its error reply.</summary>
    string OnFailed(string error) => error;
}

/// <summary>Makes the job of a call, given as <see cref="CommandEncoder"/> encodes it.</summary>
internal delegate IAtomicJob CreateJob(ClientServices services, byte[] command);

/// <summary>A job exceeded a limit, or was killed, and changes nothing. The message is its error reply.</summary>
internal sealed class JobFailedException(string message) : Exception(message);

/// <summary>The segment's leader, owner or data changed under a job, which must be routed again.</summary>
internal sealed class JobInterruptedException : Exception;

/// <summary>A job that declared no key has accessed one, and must run again on its slot.</summary>
internal sealed class SlotNeededException(int slot) : Exception
{
    public int Slot => slot;
}
