using ShardConsole.NodeAgent.Platform.Probes;

namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>A coarse clock for <see cref="KeyUsage"/>, cheaper than the system's. One thread sets it; any may read it.</summary>
internal sealed class UsageClock
{
    public const int TicksPerSecond = 20;

    // A soak starts the clock so many ticks before it wraps.
    private readonly uint firstTurn = Probe.Attached is null ? 0 : (uint)Probe.Threshold(int.MaxValue, least: 100);

    private volatile uint ticks;

    /// <summary>Wraps around after six years; only differences mean anything.</summary>
    public uint Ticks => ticks;

    public void Set(long monotonicMs)
    {
        var now = (uint)(monotonicMs / (1000 / TicksPerSecond)) - firstTurn;
        Probe.HitIf(now < ticks, RarePath.UsageClockWrapped);
        ticks = now;
    }
}
