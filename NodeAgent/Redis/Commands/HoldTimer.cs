namespace ShardConsole.NodeAgent.Redis.Commands;

/// <summary>
/// Limits how long one command is held while a segment has no owner that may answer. Begins with the first wait. Where a command has waited for all of the time, those that came
/// together with it have waited as long, and are not held again: a pipeline of a thousand commands for a shard that is down would be answered after minutes.
/// </summary>
internal sealed class HoldTimer(ClientServices services)
{
    private long startedAt;
    private bool isSpent;

    /// <summary>The next of the commands that came together begins.</summary>
    public void Reset() => startedAt = 0;

    /// <summary>Other commands have come.</summary>
    public void Renew() => (startedAt, isSpent) = (0, false);

    /// <summary>Waits for the change. False: the time is over.</summary>
    public async ValueTask<bool> WaitAsync(Task change)
    {
        startedAt = startedAt == 0 ? services.Clock.GetTimestamp() : startedAt;
        var left = services.Options.HoldTime - services.Clock.GetElapsedTime(startedAt);
        if (isSpent || left <= TimeSpan.Zero)
        {
            isSpent = true;
            return false;
        }

        try
        {
            await change.WaitAsync(left, services.Clock);
        }
        catch (TimeoutException)
        {
            isSpent = true;
            return false;
        }

        return true;
    }
}
