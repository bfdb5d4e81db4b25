namespace ShardConsole.NodeAgent.Redis.Commands;

/// <summary>
/// Limits how long one command is held while no replica may serve it, counted from its first wait. Once a command has used up a limit,
/// the rest of its pipeline is not held for that limit again: a thousand commands for a shard that is down would take minutes.
/// </summary>
internal sealed class HoldTimer(ClientServices services)
{
    /// <summary>
    /// Added to the cut-over limit, for the abort to be committed and reach the source even if the meta group must first elect a leader.
    /// With the default limit, the sum stays below the five seconds after which many clients time out.
    /// </summary>
    public const int AbortMs = 3000;

    private long startedAt;
    private TimeSpan spent;

    /// <summary>The next command of the pipeline begins.</summary>
    public void Reset() => startedAt = 0;

    /// <summary>New commands have arrived.</summary>
    public void Renew() => (startedAt, spent) = (0, TimeSpan.Zero);

    /// <summary>Returns true when the command should be routed again, and false when its time is up.</summary>
    /// <param name="change">Completes when routing may have changed.</param>
    /// <param name="awaitsOwner">A cut-over or a new leader on this node is about to decide. Many clients do not retry TRYAGAIN.</param>
    public async ValueTask<bool> WaitAsync(Task change, bool awaitsOwner = false)
    {
        var hold = services.Options.HoldTime;
        var limit = awaitsOwner && hold > TimeSpan.Zero
            ? TimeSpan.FromMilliseconds(Math.Max(services.Options.HoldMs, (long)services.View.CutOverLimitMs + AbortMs))
            : hold;
        startedAt = startedAt == 0 ? services.Clock.GetTimestamp() : startedAt;
        var left = limit - services.Clock.GetElapsedTime(startedAt);
        if (limit > spent && left > TimeSpan.Zero)
        {
            // A long hold routes again after each HoldMs, since gossip changes redirects without a signal.
            var wait = change.WaitAsync(left < hold ? left : hold, services.Clock);
            await wait.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (wait.IsCompletedSuccessfully || left > hold)
            {
                return true;
            }
        }

        spent = limit > spent ? limit : spent;
        return false;
    }
}
