using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>Logs, at the start, each window and event whose time zone this host lacks.</summary>
internal sealed partial class TimeZoneCheck(SettingsStore settings, IEventDesk events, ModelClock clock, ILogger<TimeZoneCheck> log)
    : IHostedService
{
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (var window in settings.Now.Values.Windows.Where(window => window.Enabled))
        {
            if (TimeZones.Missing(window.TimeZone) is { } cause)
            {
                var effect = window.Kind == WindowKind.Freeze ? "blocks all plans" : "stays closed and blocks scheduled plans";
                LogMissing(log, "Window", window.Name, effect, cause);
            }
        }

        foreach (var entry in await events.ListAsync(clock.GetUtcNow(), cancellationToken))
        {
            if (entry.Problem is { } cause)
            {
                LogMissing(log, "Event", entry.Name, "is left out of the forecast", cause);
            }
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    [LoggerMessage(Level = LogLevel.Error, Message = "{Kind} \"{Name}\" {Effect}: {Cause}")]
    private static partial void LogMissing(ILogger logger, string kind, string name, string effect, string cause);
}
