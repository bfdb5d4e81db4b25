namespace ShardConsole.NodeAgent.Redis.Commands.Jobs;

/// <summary>The limits of one transaction or script that protect the raft loop and the node's memory.</summary>
internal static class JobLimits
{
    /// <summary>Every replica repeats the writes on its raft loop, where it cannot send or answer heartbeats meanwhile.</summary>
    public static readonly TimeSpan MaxWriteTime = TimeSpan.FromMilliseconds(200);

    private const string Remedy = "; nothing was changed, split it";
    private const long MaxDraftBytes = 256 << 20;

    /// <param name="spent">The processor time of the writes before the last one, which may take as long as outside a job.</param>
    public static void CheckWriteTime(TimeSpan spent)
    {
        if (spent > MaxWriteTime)
        {
            throw new JobFailedException(
                $"ERR The writes of one transaction or script took over {MaxWriteTime.TotalMilliseconds} ms{Remedy}");
        }
    }

    public static void CheckDraft(long bytes) => CheckBytes("changed values", bytes, MaxDraftBytes);

    public static void CheckBytes(string what, long bytes, long maxBytes)
    {
        if (bytes > maxBytes)
        {
            throw new JobFailedException($"ERR The {what} of one transaction or script exceed {maxBytes} bytes{Remedy}");
        }
    }
}
