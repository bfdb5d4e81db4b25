using ShardConsole.NodeAgent.Replication.Groups;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

/// <summary>What a test does on a loop's own thread.</summary>
internal static class LoopRuns
{
    /// <summary>Ends when the loop has done it; what it throws is thrown here.</summary>
    public static async Task RunAsync(this RaftLoop loop, Action action, CancellationToken guard)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        loop.Post(() =>
        {
            try
            {
                action();
                done.SetResult();
            }
            catch (Exception e)
            {
                done.SetException(e);
            }
        });
        await done.Task.WaitAsync(guard);
    }
}
