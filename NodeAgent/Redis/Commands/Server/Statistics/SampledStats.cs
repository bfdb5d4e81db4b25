using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.Server.Statistics;

/// <summary>Commands and bytes, as totals or per second.</summary>
internal readonly record struct Traffic(double Commands, double InputBytes, double OutputBytes)
{
    public static Traffic Of(ClientServices node) =>
        new(node.Stats.Commands, node.Stats.InputBytes, node.Stats.OutputBytes + node.Observer.Commands.CountedReplyBytes);
}

/// <summary>The figures of INFO that come from periodic samples. Safe for concurrent use.</summary>
internal sealed class SampledStats(TimeProvider clock)
{
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly Lock gate = new();
    private long sampledAt = clock.GetTimestamp();
    private Traffic totals;
    private Traffic perSecond;
    private long peakBytes;

    /// <summary>The rates between the last two samples.</summary>
    public Traffic PerSecond
    {
        get
        {
            lock (gate)
            {
                return perSecond;
            }
        }
    }

    public void Sample(Traffic now)
    {
        SampleMemory();
        lock (gate)
        {
            var seconds = clock.GetElapsedTime(sampledAt).TotalSeconds;

            // A total falls only when it is reset.
            double Rate(double after, double before) => seconds > 0 ? (after >= before ? after - before : after) / seconds : 0;
            perSecond = new Traffic(
                Rate(now.Commands, totals.Commands), Rate(now.InputBytes, totals.InputBytes), Rate(now.OutputBytes, totals.OutputBytes));
            (totals, sampledAt) = (now, clock.GetTimestamp());
        }
    }

    /// <summary>The memory that maxmemory limits: now, and the most that any sample has seen.</summary>
    public (long Used, long Peak) SampleMemory()
    {
        var used = NativeArena.Shared.BytesInUse;
        lock (gate)
        {
            return (used, peakBytes = Math.Max(peakBytes, used));
        }
    }
}
