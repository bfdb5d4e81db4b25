using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>Returns the memory that the tables no longer use to the operating system, within two seconds.</summary>
internal sealed class ArenaTrimmer(TimeProvider time) : BackgroundService
{
    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time);
        await using var stop = stoppingToken.Register(timer.Dispose);
        while (await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            _ = NativeArena.Shared.ReleaseIdle();
        }
    }
}
