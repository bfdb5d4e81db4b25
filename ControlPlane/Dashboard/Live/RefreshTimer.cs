namespace ShardConsole.ControlPlane.Dashboard.Live;

/// <summary>
/// Refreshes a component after changes, with at most one refresh queued or running. Refreshes share the circuit's dispatcher with the
/// user's input, so a slow refresh is followed by a longer pause.
/// </summary>
internal sealed class RefreshTimer : IDisposable
{
    private const int PauseFactor = 4;
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(15);

    private readonly Lock gate = new();
    private readonly TimeProvider time;
    private readonly Func<TimeSpan> interval;
    private readonly Func<Task> refresh;
    private readonly ITimer timer;
    private State state;
    private long startedAt;
    private TimeSpan took;

    /// <param name="interval">The shortest time between two starts. The component's first load counts as a start.</param>
    /// <param name="refresh">Ends when the component has rendered.</param>
    public RefreshTimer(TimeProvider time, Func<TimeSpan> interval, Func<Task> refresh)
    {
        (this.time, this.interval, this.refresh) = (time, interval, refresh);
        startedAt = time.GetTimestamp();
        timer = time.CreateTimer(unused => _ = RunAsync(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    private enum State
    {
        Idle,
        Scheduled,
        Running,
        RunningAndOutdated,
        Disposed,
    }

    /// <summary>Asks for a refresh that starts after this call. Any thread may call it.</summary>
    public void Request()
    {
        TimeSpan delay;
        lock (gate)
        {
            if (state == State.Running)
            {
                state = State.RunningAndOutdated;
            }

            if (state != State.Idle)
            {
                return;
            }

            state = State.Scheduled;
            delay = Delay();
        }

        timer.Change(delay, Timeout.InfiniteTimeSpan);
    }

    public void Dispose()
    {
        lock (gate)
        {
            state = State.Disposed;
        }

        timer.Dispose();
    }

    private TimeSpan Delay()
    {
        var pause = TimeSpan.FromTicks(Math.Min(PauseFactor * took.Ticks, LongestPause.Ticks));
        var period = Math.Max(interval().Ticks, (took + pause).Ticks);
        return TimeSpan.FromTicks(Math.Max(0, period - time.GetElapsedTime(startedAt).Ticks));
    }

    private async Task RunAsync()
    {
        lock (gate)
        {
            if (state != State.Scheduled)
            {
                return;
            }

            (state, startedAt) = (State.Running, time.GetTimestamp());
        }

        try
        {
            await refresh();
        }
        finally
        {
            Finish();
        }
    }

    private void Finish()
    {
        bool isOutdated;
        lock (gate)
        {
            if (state == State.Disposed)
            {
                return;
            }

            isOutdated = state == State.RunningAndOutdated;
            (state, took) = (State.Idle, time.GetElapsedTime(startedAt));
        }

        if (isOutdated)
        {
            Request();
        }
    }
}
