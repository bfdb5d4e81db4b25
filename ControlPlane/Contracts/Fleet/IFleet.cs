using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>
/// The port to the managed cluster. Code above it knows no protocol and does not ask which kind of cluster it has.
/// A fleet delivers its load to an <see cref="ILoadSink"/>, and may also implement <see cref="IReplicaControl"/>,
/// <see cref="IMemberControl"/> and <see cref="IIntegrity"/>. Safe for concurrent use. A refusal is a value, never an exception.
/// </summary>
internal interface IFleet
{
    /// <summary>Raised after <see cref="State"/> was replaced. Handlers must not block.</summary>
    event Action? Changed;

    /// <summary>The newest snapshot. Read it once per request.</summary>
    FleetState State { get; }

    /// <summary>Constant for the life of the fleet.</summary>
    FleetCapabilities Capabilities { get; }

    /// <summary>
    /// Starts migrations and answers them in order. Idempotent: a known plan hash and move number returns the existing migration.
    /// </summary>
    Task<IReadOnlyList<FleetAnswer>> StartMovesAsync(IReadOnlyList<StartMigration> moves, CancellationToken cancellation);

    /// <summary>Cancels, pauses, resumes or rolls back a migration, or ends its rollback window.</summary>
    Task<FleetAnswer> ChangeMoveAsync(ulong migration, MoveChange change, string by, string reason, CancellationToken cancellation);

    /// <summary>Halts or resumes all migrations. <see cref="State"/> shows an accepted change at once.</summary>
    Task<FleetAnswer> SetHaltAsync(SetHalt request, CancellationToken cancellation);

    /// <summary>Replaces the limits of all migrations. <see cref="State"/> shows an accepted change at once.</summary>
    Task<FleetAnswer> SetLimitsAsync(MigrationLimits limits, CancellationToken cancellation);
}
