using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Commands.Jobs;

/// <summary>
/// Times one run of a job. A long one is charged to its segment as it runs, because a report can attribute only the CPU of its own
/// second. Not thread-safe.
/// </summary>
/// <param name="segment">Null if the job has no slot.</param>
internal sealed class JobTimer(ClientServices services, SegmentId? segment)
{
    private static readonly TimeSpan ChargeEvery = TimeSpan.FromMilliseconds(100);

    private long? chargedUntil;
    private long chargedTicks;

    /// <summary>The timestamp at which the run began.</summary>
    public long BeganAt { get; } = services.Clock.GetTimestamp();

    /// <summary>Returns the time since the run began.</summary>
    public TimeSpan Tick()
    {
        var now = services.Clock.GetTimestamp();
        if (segment is not null && services.Clock.GetElapsedTime(chargedUntil ?? BeganAt, now) >= ChargeEvery)
        {
            ChargeSegment(now);
        }

        return services.Clock.GetElapsedTime(BeganAt, now);
    }

    /// <summary>Leaves a short run to its waiter, which counts it with the reply.</summary>
    public void Stop(string command, IProposalWaiter waiter)
    {
        var now = services.Clock.GetTimestamp();
        if (chargedUntil is null)
        {
            waiter.Charge(ProcessorTime.Of(now - BeganAt));
            return;
        }

        ChargeSegment(now);
        services.Load.Work.AddSlow(command, [], chargedTicks);
    }

    private void ChargeSegment(long now)
    {
        var ticks = ProcessorTime.Of(now - (chargedUntil ?? BeganAt));
        services.Load.Worked(segment!.Value, ticks);
        (chargedUntil, chargedTicks) = (now, chargedTicks + ticks);
    }
}
