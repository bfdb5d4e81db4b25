using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>A fleet with the capabilities of a Valkey or Redis Cluster, for tests of REST and pages.</summary>
internal sealed class FakeServers : IFleet, IDiagnosis, IRequestMonitor
{
    public const string Fix = "valkey-cli -h ::1 -p 7001 CONFIG SET cluster-slot-stats-enabled yes";

    public event Action? Changed
    {
        add { }
        remove { }
    }

    public FleetState State { get; set; } = FleetState.Unknown;

    public FleetCapabilities Capabilities { get; } =
        new(ServesClients: true, SamplesRequests: false) { CountsCommands = false, RetainsCopies = false, HasPrimaries = true };

    public int Diagnoses { get; private set; }

    public IReadOnlyList<Finding> ReplicaFindings { get; set; } = [];

    public List<MonitorLimits> Windows { get; } = [];

    public IReadOnlyList<MonitorResult>? Captured { get; set; } = [new("[::1]:7001", 1200, 90_000, null)];

    public ClusterSummary Shape(ClusterSummary summary) => summary with
    {
        Capabilities = Capabilities,
        Controls = new(ChangesReplicas: false, DrainsNodes: true, ChecksIntegrity: false, Diagnoses: true, MonitorsRequests: true),
        MetaLeader = "",
        AdviceOnly = State.AdviceOnly,
        LoadEstimated = State.LoadEstimated,
        Alerts = State.Alerts,
        HotKeysUnknown = State.HotKeys is null ? Unsupported.HotKeys : null,
    };

    public Task<IReadOnlyList<NodeDiagnosis>> DiagnoseAsync(CancellationToken cancellation)
    {
        Diagnoses++;
        return Task.FromResult<IReadOnlyList<NodeDiagnosis>>(
        [
            new("[::1]:7000", "replica", "Valkey 9.1.0", ReplicaFindings),
            new("[::1]:7001", "primary", "Valkey 9.1.0", [new(FindingLevel.Watching, "Slot statistics are <b>off</b>.", Fix)]),
        ]);
    }

    public IReadOnlyList<MonitorCost> Estimate(MonitorLimits limits) => [new("[::1]:7001", 9000, 0.4, 0.52, 1.6, limits.Seconds)];

    public Task<IReadOnlyList<MonitorResult>?> CaptureAsync(MonitorLimits limits, CancellationToken cancellation)
    {
        Windows.Add(limits);
        return Task.FromResult(Captured);
    }

    public Task<IReadOnlyList<FleetAnswer>> StartMovesAsync(IReadOnlyList<StartMigration> moves, CancellationToken cancellation) =>
        throw new NotSupportedException();

    public Task<FleetAnswer> ChangeMoveAsync(
        ulong migration, MoveChange change, string by, string reason, CancellationToken cancellation) => throw new NotSupportedException();

    public Task<FleetAnswer> SetHaltAsync(SetHalt request, CancellationToken cancellation) => throw new NotSupportedException();

    public Task<FleetAnswer> SetLimitsAsync(MigrationLimits limits, CancellationToken cancellation) => throw new NotSupportedException();
}
