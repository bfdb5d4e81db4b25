namespace ShardConsole.ControlPlane.Platform.Runtime;

/// <summary>
/// Runs one turn at a time for all who ask: whoever asks while one is under way waits for that one. Where it began before something that the caller knows of, or made nothing,
/// one more follows. One that nobody waits for any more is cancelled. Safe for concurrent use.
/// </summary>
/// <param name="version">Changes with what a turn must have seen to be an answer.</param>
internal sealed class SharedTurns(Func<long> version)
{
    private readonly Lock gate = new();
    private Turn? running;
    private long merged;

    /// <summary>Callers that joined a turn under way, or left it at that, so far.</summary>
    public long Merged => Interlocked.Read(ref merged);

    /// <summary>Whether a turn is under way that will do for who need not wait for it.</summary>
    public bool TryLeave()
    {
        var asked = version();
        lock (gate)
        {
            var isUnderWay = running is { Made.IsCompleted: false, Waiting: > 0 } && running.Version == asked;
            merged += isUnderWay ? 1 : 0;
            return isUnderWay;
        }
    }

    /// <summary>Waits for a turn that has seen what there is now; true where it made something.</summary>
    /// <param name="run">One turn; true where it made something. Its token ends when all who waited have given up.</param>
    /// <param name="cancellation">Gives up waiting.</param>
    public async Task<bool> RunAsync(Func<CancellationToken, Task<bool>> run, CancellationToken cancellation)
    {
        var asked = version();
        var (turn, isJoined) = BeginOrJoin(run);
        var isMade = await WaitAsync(turn, cancellation);
        return isJoined && (!isMade || turn.Version != asked) ? await WaitAsync(BeginOrJoin(run).Turn, cancellation) : isMade;
    }

    private (Turn Turn, bool IsJoined) BeginOrJoin(Func<CancellationToken, Task<bool>> run)
    {
        lock (gate)
        {
            if (running is { Made.IsCompleted: false, Waiting: > 0 } under)
            {
                merged++;
                under.Waiting++;
                return (under, true);
            }

            running = new Turn(version());
            running.Made = run(running.Cancel.Token);
            return (running, false);
        }
    }

    private async Task<bool> WaitAsync(Turn turn, CancellationToken cancellation)
    {
        try
        {
            return await turn.Made.WaitAsync(cancellation);
        }
        finally
        {
            bool isLast;
            lock (gate)
            {
                isLast = --turn.Waiting == 0;
            }

            if (isLast)
            {
                await turn.Cancel.CancelAsync();
            }
        }
    }

    private sealed class Turn(long version)
    {
        public long Version { get; } = version;

        public CancellationTokenSource Cancel { get; } = new();

        public Task<bool> Made { get; set; } = Task.FromResult(false);

        public int Waiting { get; set; } = 1;
    }
}
