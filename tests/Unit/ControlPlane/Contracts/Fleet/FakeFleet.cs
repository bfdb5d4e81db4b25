using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.Contracts.Fleet;

/// <summary>A fleet whose state the test sets. It has none of the optional interfaces.</summary>
internal sealed class FakeFleet : IFleet
{
    public event Action? Changed;

    public FleetState State { get; private set; } = FleetState.Unknown;

    public FleetCapabilities Capabilities => FleetCapabilities.All;

    public void Set(FleetState state)
    {
        State = state;
        Changed?.Invoke();
    }

    public async Task<IReadOnlyList<FleetAnswer>> StartMovesAsync(IReadOnlyList<StartMigration> moves, CancellationToken cancellation) => await Task.WhenAll(moves.Select(_ => Accepted()));

    public Task<FleetAnswer> ChangeMoveAsync(ulong migration, MoveChange change, string by, string reason, CancellationToken cancellation) => Accepted();

    public Task<FleetAnswer> SetHaltAsync(SetHalt request, CancellationToken cancellation) => Accepted();

    /// <summary>Limits that were asked for, in order.</summary>
    public System.Collections.Concurrent.ConcurrentQueue<MigrationLimits> Limits { get; } = [];

    /// <summary>What the next change of the limits answers; taken by it.</summary>
    public FleetAnswer? NextLimitsAnswer { get; set; }

    public Task<FleetAnswer> SetLimitsAsync(MigrationLimits limits, CancellationToken cancellation)
    {
        Limits.Enqueue(limits);
        var answer = NextLimitsAnswer;
        NextLimitsAnswer = null;
        return answer is null ? Accepted() : Task.FromResult(answer);
    }

    private static Task<FleetAnswer> Accepted() => Task.FromResult(FleetAnswer.Accept(1));
}
