namespace ShardConsole.Bench.RealSize;

/// <summary>Repeats a step on a thread of its own.</summary>
internal sealed class Worker
{
    private readonly Task running;
    private volatile bool isStopping;

    public Worker(double pauseSeconds, Action step) => running = Task.Factory.StartNew(
        () =>
        {
            for (; !isStopping; Native.Poll([], pauseSeconds))
            {
                step();
            }
        },
        CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Throws what a step has thrown.</summary>
    public Task StopAsync()
    {
        isStopping = true;
        return running;
    }
}
