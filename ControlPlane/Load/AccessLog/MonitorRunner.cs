using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;

namespace ShardConsole.ControlPlane.Load.AccessLog;

/// <summary>Validates, audits and runs MONITOR windows.</summary>
internal sealed class MonitorRunner(IFleet fleet, AuditTrail audit) : IMonitorRunner
{
    /// <inheritdoc/>
    public IReadOnlyList<MonitorCost> Estimate(MonitorLimits limits) => fleet is IRequestMonitor monitor ? monitor.Estimate(limits) : [];

    /// <inheritdoc/>
    public async Task<(Outcome Outcome, IReadOnlyList<MonitorResult> Results)> RunAsync(
        MonitorLimits limits, string by, string reason, CancellationToken cancellation)
    {
        if (limits.Problem() is { } problem)
        {
            return (new Outcome("invalid", problem), []);
        }

        if (fleet is not IRequestMonitor monitor)
        {
            return (new Outcome(Unsupported.Code, Unsupported.Monitor), []);
        }

        // Audited first: the window slows the servers even if this process stops before it ends.
        var bounds = $"at most {limits.Seconds} s and {limits.MaxBytes} bytes per primary";
        await audit.AddAsync(by, "monitor-requested", "all primaries", $"{bounds}: {reason}", cancellation);
        var results = await monitor.CaptureAsync(limits, cancellation);
        var outcome = OutcomeOf(results);
        var detail = outcome.Done ? outcome.Detail : $"refused ({outcome.Code}): {outcome.Detail}";
        await audit.AddAsync(by, "monitor-ended", "all primaries", detail, CancellationToken.None);
        return (outcome, outcome.Done ? results! : []);
    }

    private static Outcome OutcomeOf(IReadOnlyList<MonitorResult>? results)
    {
        if (results is null)
        {
            return new Outcome("conflict", "Another MONITOR window is running. Try again when it has ended.");
        }

        var failed = results.Where(r => r.Error is not null).ToList();
        var errors = failed.Count == 0 ? "" : $" Failed on {failed.Count} of {results.Count}; {failed[0].Node}: {failed[0].Error}";
        var captured = $"Captured {Show.Of(results.Sum(r => (long)r.Requests), "request")}";
        return results.Count == 0 ? new Outcome("unavailable", "No primary is reachable.")
            : failed.Count == results.Count ? new Outcome("monitor-failed", $"MONITOR ran on no primary.{errors}")
            : new Outcome(null, $"{captured} on {Show.Of(results.Count - failed.Count, "primary", "primaries")}.{errors}");
    }
}
