using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Fleets.Provisioning;

/// <summary>
/// Gives a StatefulSet of our nodes its size. A manifest that leaves "replicas" to ShardConsole gets one pod from Kubernetes, and one
/// node cannot form a quorum.
/// </summary>
internal sealed partial class NodeSetStarter(IFleet fleet, ScalingOptions options, TimeProvider time, ILogger<NodeSetStarter> log)
    : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, time, stoppingToken);

    private async Task WorkAsync(CancellationToken stoppingToken)
    {
        using var set = new StatefulSetProvisioner(options);
        using var timer = new PeriodicTimer(Period, time);
        for (var reported = ""; await timer.WaitForNextTickAsync(stoppingToken);)
        {
            try
            {
                if (fleet.State.Nodes is var members && members.Count(node => node.IsServing) <= 1
                    && await set.PrepareAsync(stoppingToken) is "1")
                {
                    var size = Math.Max(options.MinPrimaries, members.Count);
                    await set.StartAsync(new ServerRequest("", size - 1, [], Ticket: "1"), stoppingToken);
                    Started(log, options.StatefulSet, size);
                }
            }
            catch (ProvisionException e) when (e.Message != reported)
            {
                reported = e.Message;
                Failed(log, reported);
            }
            catch (ProvisionException)
            {
                // The log has this problem already.
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "StatefulSet {Name} had one pod, and was scaled to {Size}")]
    private static partial void Started(ILogger logger, string name, int size);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Cannot check the size of the nodes' StatefulSet. {Reason}")]
    private static partial void Failed(ILogger logger, string reason);
}
