namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>A coarse clock for <see cref="KeyUsage"/>, cheaper than the system's. One thread sets it; any may read it.</summary>
internal sealed class UsageClock
{
    public const int TicksPerSecond = 20;

    private volatile uint ticks;

    /// <summary>Wraps around after six years; only differences mean anything.</summary>
    public uint Ticks => ticks;

    public void Set(long monotonicMs) => ticks = (uint)(monotonicMs / (1000 / TicksPerSecond));
}
