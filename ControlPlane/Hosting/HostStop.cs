namespace ShardConsole.ControlPlane.Hosting;

/// <summary>Waits until a host has been told to stop and has done so.</summary>
internal static class HostStop
{
    /// <summary>False where a part of it was still busy when the host's time for stopping was over. It ends with the process then, as in a crash, and is no failure of its own.</summary>
    public static async Task<bool> WaitAsync(IHost host, CancellationToken cancellation)
    {
        try
        {
            await host.WaitForShutdownAsync(cancellation);
            return true;
        }
        catch (Exception e) when (IsLate(e))
        {
            return false;
        }
    }

    // The host gathers what several parts throw.
    private static bool IsLate(Exception exception) =>
        exception is OperationCanceledException || (exception is AggregateException all && all.InnerExceptions.All(IsLate));
}
