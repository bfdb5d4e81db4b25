using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;

namespace ShardConsole.Unit.Support;

/// <summary>Time that passes as far as somebody waits for it, so that a test needs not guess when a service waits.</summary>
internal sealed class WatchedTime : FakeTimeProvider
{
    /// <summary>A whole hour.</summary>
    public static readonly DateTimeOffset Origin = new(2026, 3, 2, 12, 0, 0, TimeSpan.Zero);

    private readonly Channel<TimeSpan> waits = Channel.CreateUnbounded<TimeSpan>();
    private TimeSpan setBy;

    public WatchedTime()
        : base(Origin)
    {
    }

    /// <summary>How long the next one waits whom this has not told of yet; ends when somebody does.</summary>
    public async Task<TimeSpan> NextWaitAsync() => await waits.Reader.ReadAsync(TestContext.Current.CancellationToken);

    /// <summary>Lets the time of the next wait go by.</summary>
    public async Task PassNextAsync() => Advance(await NextWaitAsync());

    /// <summary>Somebody sets the clock anew. No time passes by that.</summary>
    public void SetClock(TimeSpan by) => setBy += by;

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + setBy;

    // The base takes it from the clock.
    public override long GetTimestamp() => base.GetUtcNow().Ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = base.CreateTimer(callback, state, dueTime, period);
        Assert.True(waits.Writer.TryWrite(dueTime));
        return timer;
    }
}
