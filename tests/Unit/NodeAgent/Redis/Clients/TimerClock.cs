using Microsoft.Extensions.Time.Testing;

namespace ShardConsole.Unit.NodeAgent.Redis.Clients;

/// <summary>A clock that tells when somebody has begun to wait: only then does advancing it end that wait.</summary>
internal sealed class TimerClock(DateTimeOffset start) : FakeTimeProvider(start)
{
    public Action? OnTimer { get; set; }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = base.CreateTimer(callback, state, dueTime, period);
        OnTimer?.Invoke();
        return timer;
    }
}
