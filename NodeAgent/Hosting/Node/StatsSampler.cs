using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Commands.Server.Statistics;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>Takes the samples behind INFO's instantaneous rates and its memory peak.</summary>
internal sealed class StatsSampler(ClientServices clients) : BackgroundService
{
    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(SampledStats.Period, clients.Clock);
        await using var stop = stoppingToken.Register(timer.Dispose);
        while (await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            clients.Observer.Samples.Sample(Traffic.Of(clients));
        }
    }
}
