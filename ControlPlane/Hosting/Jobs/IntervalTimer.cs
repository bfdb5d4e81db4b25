namespace ShardConsole.ControlPlane.Hosting.Jobs;

/// <summary>
/// Ticks whenever a clock reaches a whole multiple of an interval, so a restart keeps the rhythm and delays do not add up. Cron cannot
/// express this for an interval such as 45 minutes, or for model time.
/// </summary>
/// <param name="now">Reads the clock.</param>
/// <param name="speed">Seconds of that clock per real second.</param>
internal sealed class IntervalTimer(TimeSpan interval, Func<DateTimeOffset> now, double speed, TimeProvider realTime)
{
    /// <summary>The clock is read again after this long, in case it was set or the machine was suspended.</summary>
    private const double MaxWaitMs = 60_000;

    /// <summary>Waits for the first multiple after the present. Never returns early; multiples that were missed count as one.</summary>
    public async Task WaitAsync(CancellationToken cancellation)
    {
        var at = now();
        for (var due = Next(at); at < due; at = now())
        {
            due = Next(at);
            var waitMs = Math.Min(MaxWaitMs, Math.Ceiling((due - at).TotalMilliseconds / speed));
            await Task.Delay(TimeSpan.FromMilliseconds(waitMs), realTime, cancellation);
        }
    }

    private DateTimeOffset Next(DateTimeOffset at) => at.AddTicks(interval.Ticks - (at.UtcTicks % interval.Ticks));
}
