using ShardConsole.NodeAgent.Coordination.Migration;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Replication.Drivers;

/// <summary>A shard's <see cref="ShardLeaderCore"/> while this node leads it.</summary>
internal sealed class ShardLeading(MigrationDriver driver, ShardReplica replica) : IShardLeading
{
    private const int BusyTickMs = 20;

    private readonly ClosedTimes closed = new();
    private ShardLeaderCore? core;
    private long tickedAt;
    private bool wasClosing;

    /// <summary>True while a segment is closed here, or about to be: nothing slow must happen.</summary>
    public bool IsClosingSegment => core is { IsClosing: true };

    /// <summary>True while segments are sent from here to another shard.</summary>
    public bool Streams => core is { Streams: true };

    /// <summary>A message for the shard's leader; ignored where this node does not lead.</summary>
    public void OnMessage(ShardMessage message)
    {
        if (core is not null)
        {
            using var timed = replica.Work.Time(NodeWork.Migrations);
            core.OnMessage(message, driver.NowMicros);
            driver.StepFirst(replica);
        }
    }

    /// <inheritdoc/>
    public void OnTerm(ulong servingTerm, long now)
    {
        core?.Leave();
        core = servingTerm == 0 ? null : new ShardLeaderCore(
            replica.Machine, servingTerm, driver.Options, driver.Budget, driver.NowMicros, (segment, action) =>
            {
                // Before the segment is served here: what has expired for clients of its former owner does not come back.
                replica.RaiseTime(segment.SourceTimeMs);
                lock (replica.Gate(segment.Id))
                {
                    action(segment);
                }
            },
            closed);
    }

    /// <inheritdoc/>
    public void OnApplied(in Entry entry, in ApplyResult result)
    {
        if (result.StateChanged)
        {
            closed.OnApplied(result, replica.Machine, driver.NowMicros);
        }

        core?.OnApplied(result, driver.NowMicros);
        if (result.StateChanged && core is { IsClosing: true })
        {
            driver.StepFirst(replica);
        }
    }

    /// <inheritdoc/>
    public void OnStepped(long now)
    {
        if (core is null)
        {
            return;
        }

        using var timed = core.IsBusy ? replica.Work.Time(NodeWork.Migrations) : default;
        var micros = driver.NowMicros;
        if (core.IsBusy && now - tickedAt >= BusyTickMs)
        {
            tickedAt = now;
            core.Tick(micros);
        }

        if (core.IsClosing != wasClosing)
        {
            wasClosing = core.IsClosing;
            driver.KeepQuiet();
        }

        var work = core.TakeWork(micros);
        foreach (var entry in work.Proposals)
        {
            if (replica.TryProposeControl(entry))
            {
                core.OnTaken(entry);
            }
            else
            {
                core.OnRefused(entry, micros);
            }
        }

        foreach (var message in work.Messages)
        {
            driver.Route(message);
        }

        driver.Flush();

        foreach (var alarm in work.Alarms)
        {
            driver.Alarm(alarm);
        }

        if (work.Decided)
        {
            driver.WakeClients();
        }
    }
}
