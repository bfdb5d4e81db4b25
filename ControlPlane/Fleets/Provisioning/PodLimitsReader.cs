using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Fleets.Provisioning;

/// <summary>Keeps the <see cref="PodLimits"/> current.</summary>
internal sealed partial class PodLimitsReader(IProvisioner provisioner, PodLimits limits, TimeProvider time, ILogger<PodLimitsReader> log)
    : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(30);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, time, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(Period, time);
        string? problem = null;
        do
        {
            try
            {
                (limits.Rules, problem) = (await provisioner.LimitsAsync(stopping), null);
            }
            catch (ProvisionException e) when (e.Message != problem)
            {
                NotRead(log, problem = e.Message);
            }
            catch (ProvisionException)
            {
                // The same problem is in the log already.
            }
        }
        while (await timer.WaitForNextTickAsync(stopping));
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The pods' limits cannot be read, so the last ones apply. {Reason}")]
    private static partial void NotRead(ILogger logger, string reason);
}
