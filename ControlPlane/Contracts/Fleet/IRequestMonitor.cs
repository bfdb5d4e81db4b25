namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>
/// Optional for an <see cref="IFleet"/>: samples requests on demand. It slows the servers, so only an operator starts it.
/// </summary>
internal interface IRequestMonitor
{
    /// <summary>The expected cost per primary. Sends nothing to the cluster.</summary>
    IReadOnlyList<MonitorCost> Estimate(MonitorLimits limits);

    /// <summary>
    /// Runs one window on all primaries. Keys, never values, go to the <see cref="ILoadSink"/> as samples with the next reports.
    /// Null if another window is running.
    /// </summary>
    Task<IReadOnlyList<MonitorResult>?> CaptureAsync(MonitorLimits limits, CancellationToken cancellation);
}
