using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;

namespace ShardConsole.ControlPlane.Sharding.Queries;

/// <summary>Runs the fleet's diagnosis. Callers share one run, because any viewer can request it and it contacts every node.</summary>
internal sealed class Doctor(IFleet fleet, TimeProvider realTime) : IDoctor
{
    private static readonly TimeSpan CachedFor = TimeSpan.FromSeconds(2);

    private readonly Lock gate = new();
    private Task<DoctorReport>? run;
    private DateTimeOffset checkedAt;

    /// <inheritdoc/>
    public async Task<DoctorReport?> CheckAsync(CancellationToken cancellation) =>
        fleet is IDiagnosis diagnosis ? await SharedRun(diagnosis).WaitAsync(cancellation) : null;

    private Task<DoctorReport> SharedRun(IDiagnosis diagnosis)
    {
        lock (gate)
        {
            if (run is null || (run.IsCompleted && !IsFresh(run)))
            {
                // No caller's token: one that leaves must not cancel the run for the others.
                run = Task.Run(async () =>
                {
                    var nodes = await diagnosis.DiagnoseAsync(CancellationToken.None);
                    checkedAt = realTime.GetUtcNow();
                    return new DoctorReport(checkedAt, nodes);
                });
            }

            return run;
        }
    }

    private bool IsFresh(Task ended) => ended.IsCompletedSuccessfully && realTime.GetUtcNow() - checkedAt < CachedFor;
}
