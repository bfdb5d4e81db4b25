namespace ShardConsole.ControlPlane.Platform.Runtime;

/// <summary>
/// Model time: runs <see cref="Factor"/> times as fast as real time, from an anchor that is kept. Forecast steps, job intervals, windows,
/// retention and the calendar are model time. Safe for concurrent use.
/// </summary>
internal sealed class ModelClock(TimeProvider realTime, ModelClockAnchor anchor) : TimeProvider
{
    private const int MaxAnchors = 64;

    private readonly Lock gate = new();

    // Oldest first. Earlier speeds are kept so that past moments map as they did.
    private ModelClockAnchor[] anchors = [anchor];

    /// <summary>Model seconds per real second, as configured.</summary>
    public double Factor { get; } = anchor.Factor;

    /// <summary>Model seconds per real second at this moment. The demo slows the clock while its first plan waits.</summary>
    public double CurrentFactor => Volatile.Read(ref anchors)[^1].Factor;

    /// <summary>The model moment from which this clock was last set going.</summary>
    public DateTimeOffset Start { get; } = anchor.Model;

    /// <inheritdoc/>
    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>Changes the speed without a jump, and returns the anchor to store. Running timers keep their speed.</summary>
    public ModelClockAnchor SetFactor(double factor)
    {
        lock (gate)
        {
            var next = anchors[^1].At(realTime.GetUtcNow(), factor);
            Volatile.Write(ref anchors, [.. anchors.TakeLast(MaxAnchors - 1), next]);
            return next;
        }
    }

    /// <summary>The model moment of a real one. Before the anchor it runs on backwards at the same pace.</summary>
    public DateTimeOffset ToModel(DateTimeOffset real)
    {
        var known = Volatile.Read(ref anchors);
        var last = known.Length - 1;
        while (last > 0 && known[last].Real > real)
        {
            last--;
        }

        return known[last].ToModel(real);
    }

    /// <summary>The model time that it was a real while ago.</summary>
    public DateTimeOffset Ago(TimeSpan real) => ToModel(realTime.GetUtcNow() - real);

    /// <summary>The model length of a real one.</summary>
    public TimeSpan ToModel(TimeSpan real) => real * CurrentFactor;

    /// <summary>The real length of a model one.</summary>
    public TimeSpan ToReal(TimeSpan model) => model / CurrentFactor;

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow()
    {
        // Under the lock, so that no reader applies the old speed to a moment after the change.
        lock (gate)
        {
            return ToModel(realTime.GetUtcNow());
        }
    }

    /// <inheritdoc/>
    public override long GetTimestamp() => GetUtcNow().UtcTicks;

    /// <summary>A timer whose times are model times.</summary>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        realTime.CreateTimer(callback, state, Scaled(dueTime), Scaled(period));

    private TimeSpan Scaled(TimeSpan model) => model == Timeout.InfiniteTimeSpan ? model : ToReal(model);
}
