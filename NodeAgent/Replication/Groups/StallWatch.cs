namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// Tells the peers that this node is alive while one long command stalls its raft loop, so that its groups keep their leaders. It has its
/// own thread, because pool threads may be waiting for the segment that the command has locked.
/// </summary>
/// <param name="notifyPeers">Makes each peer call <see cref="RaftLoop.ReportStall"/>. Called once a tick during a stall.</param>
internal sealed class StallWatch(RaftLoop loop, int tickMs, Action notifyPeers) : IDisposable
{
    /// <summary>A longer stall counts as a failure. It is the default node timeout of Redis Cluster.</summary>
    public const int MaxStallMs = 15_000;

    private readonly ManualResetEventSlim stopping = new(initialState: false, spinCount: 0);
    private Thread? thread;

    public void Start()
    {
        thread = new Thread(Run) { IsBackground = true, Name = "stall watch" };
        thread.Start();
    }

    /// <summary>Notifies the peers if the loop is stalled now.</summary>
    public void Poll()
    {
        if (!loop.HasEnded && loop.TickDelayMs is var delay && delay > tickMs / 2 && delay <= MaxStallMs)
        {
            notifyPeers();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        stopping.Set();
        thread?.Join();
    }

    private void Run()
    {
        while (!stopping.Wait(tickMs))
        {
            Poll();
        }
    }
}
