using System.Threading.Channels;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Sharding.WhatIf;

/// <summary>
/// Replays the last week with and without plans, in the background, and only when its result is read. Safe for concurrent use.
/// </summary>
internal sealed class WeekSimulator(
    WhatIfRunner runner, IFleet fleet, HistoryStore history, SettingsStore settings, ICapacityQueries capacity, ModelClock clock,
    TimeProvider realTime, ILogger<WeekSimulator> log) : BackgroundService
{
    /// <summary>A replay can take a core for a minute, and another few hours change little in a week.</summary>
    private static readonly TimeSpan ValidFor = TimeSpan.FromHours(6);

    private readonly Channel<bool> wanted = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private volatile Replay? latest;

    /// <summary>Null if ShardConsole moves the cluster's slots.</summary>
    public SimulatedWeek? Read()
    {
        if (fleet.State is not { AdviceOnly: not null } state)
        {
            return null;
        }

        var savings = capacity.Latest?.Savings;
        if (!(clock.GetUtcNow() - history.Oldest >= TimeSpan.FromDays(1)))
        {
            return new SimulatedWeek(SimulationState.TooLittleHistory, 0, null, null, null);
        }

        if (state.LoadEstimated is not null)
        {
            return new SimulatedWeek(SimulationState.NoSlotStatistics, 0, null, null, savings);
        }

        wanted.Writer.TryWrite(true);
        return (latest?.Week ?? new SimulatedWeek(SimulationState.Running, 0, null, null, null)) with { Savings = savings };
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        await foreach (var _ in wanted.Reader.ReadAllAsync(stopping))
        {
            var inputs = (settings.Now, history.ReadSourcesVersion(), fleet.State.Map.Shards.Length);
            if (latest is not { } known || known.Inputs != inputs || realTime.GetElapsedTime(known.At) > ValidFor)
            {
                var (from, to, columns) = await ComputeThreads.RunAsync(
                    () => runner.RunAsync(new WhatIfChange(), static _ => { }, stopping, withReactive: false), stopping);
                var (without, with) = (columns[0].OutsideComfortMinutes, columns[^1].OutsideComfortMinutes);
                var week = new SimulatedWeek(SimulationState.Done, (int)(to - from).TotalHours, without, without - with, null);
                latest = new Replay(inputs, week, realTime.GetTimestamp());
            }
        }
    }

    private sealed record Replay((SettingsSnapshot Settings, long Sources, int Shards) Inputs, SimulatedWeek Week, long At);
}
