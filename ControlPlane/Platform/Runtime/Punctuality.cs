namespace ShardConsole.ControlPlane.Platform.Runtime;

/// <summary>
/// Notices when this process is short of CPU or was paused, from the delay of its own timer. Every server then seems slow or silent.
/// Safe for concurrent use.
/// </summary>
internal sealed class Punctuality : IDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    /// <summary>The process is late while its timer has lost this much, in delays of <see cref="Noticed"/> or more.</summary>
    private static readonly TimeSpan Lost = TimeSpan.FromSeconds(1), Noticed = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(10), Reported = TimeSpan.FromMinutes(1);

    private readonly Lock gate = new();
    private readonly Queue<(long At, TimeSpan Delay)> delays = [];
    private readonly TimeProvider time;
    private readonly ITimer timer;
    private long tickedAt;
    private TimeSpan running;
    private long? excusedAt;

    public Punctuality(TimeProvider time)
    {
        (this.time, tickedAt) = (time, time.GetTimestamp());
        timer = time.CreateTimer(_ => Tick(), null, Period, Period);
    }

    public bool IsLate => Tick() >= Lost;

    /// <summary>The time since the start, without this process's own delays.</summary>
    public TimeSpan Running
    {
        get
        {
            lock (gate)
            {
                Tick();
                return running;
            }
        }
    }

    /// <summary>Within the last minute, a silence was put down to this process.</summary>
    public bool HasExcused
    {
        get
        {
            lock (gate)
            {
                return excusedAt is { } at && time.GetElapsedTime(at) < Reported;
            }
        }
    }

    /// <summary>Whether a silence of the servers may be this process's own fault.</summary>
    public bool Excuses()
    {
        var isLate = IsLate;
        lock (gate)
        {
            excusedAt = isLate ? time.GetTimestamp() : excusedAt;
            return isLate;
        }
    }

    public void Dispose() => timer.Dispose();

    // A caller can run before the overdue timer does, so each one ticks too.
    private TimeSpan Tick()
    {
        lock (gate)
        {
            var now = time.GetTimestamp();
            if (time.GetElapsedTime(tickedAt, now) - Period is var delay && delay >= Noticed)
            {
                delays.Enqueue((now, delay));
            }

            while (delays.TryPeek(out var oldest) && time.GetElapsedTime(oldest.At, now) > Window)
            {
                delays.Dequeue();
            }

            running += delay >= Noticed ? Period : Period + delay;
            tickedAt = now;
            return TimeSpan.FromTicks(delays.Sum(known => known.Delay.Ticks));
        }
    }
}
