using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>Runs short MONITOR windows, if the setting monitorEveryMinutes allows them.</summary>
internal sealed partial class MonitorSchedule(
    RedisFleet fleet, Func<SettingsValues> settings, TimeProvider time, ILogger<MonitorSchedule> log)
    : BackgroundService
{
    /// <summary>About 10,000 small requests per primary.</summary>
    private static readonly MonitorLimits Short = new(2, 1 << 20);

    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(2);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, time, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(Tick, time);
        for (long? last = null; await timer.WaitForNextTickAsync(stopping);)
        {
            if (settings().MonitorEveryMinutes is > 0 and var minutes
                && (last is not { } at || time.GetElapsedTime(at).TotalMinutes >= minutes)
                && await fleet.CaptureAsync(Short, stopping) is [_, ..] results)
            {
                last = time.GetTimestamp();
                foreach (var failed in results.Where(result => result.Error is not null).Take(1))
                {
                    Failed(log, failed.Node, failed.Error!);
                }
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The scheduled MONITOR window failed on {Server}: {Reason}")]
    private static partial void Failed(ILogger logger, string server, string reason);
}
