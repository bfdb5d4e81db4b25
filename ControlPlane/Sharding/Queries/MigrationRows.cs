using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Queries;

/// <summary>Migrations as the console shows them.</summary>
internal static class MigrationRows
{
    /// <summary>The row of a migration. Its times are model time.</summary>
    public static MigrationRow Of(MigrationStatus status, FleetState state, ModelClock clock, bool retainsCopies = true)
    {
        var gossiped = state.MigrationGossip?.Update(status);
        status = gossiped ?? status;
        var eta = status.EtaSeconds ?? double.NaN;
        var started = status.Log.Length > 0 ? At(status.Log[0]) : clock.GetUtcNow();
        return new MigrationRow(
            status, status.PlanHash, state.LeaderOf(status.From), state.LeaderOf(status.To), eta, eta * (status.EtaError ?? double.NaN), retainsCopies ? WhatIsNext(status) : AtomicNext(status), started,
            status.Phase.IsEnded() && status.Log.Length > 0 ? At(status.Log[^1]) : null)
        {
            GossipAgeSeconds = gossiped is null ? null : state.MigrationGossip!.AgeSeconds(clock),
        };

        DateTimeOffset At(PhaseEntry entry) => clock.ToModel(DateTimeOffset.FromUnixTimeMilliseconds(entry.UnixMs));
    }

    private static string AtomicNext(MigrationStatus status) => status.Paused ? "It stays queued until it is resumed" : status.Phase switch
    {
        MigrationPhase.Preparing => "The copy begins when the checks of source, target and replicas pass",
        MigrationPhase.Shadowing => "The servers hand the slots over when the copy is complete",
        MigrationPhase.CuttingOver => "The target serves the slots, or they stay with the source",
        MigrationPhase.Cleaning => "It is done when all primaries name the target and its replicas have caught up",
        MigrationPhase.Aborting or MigrationPhase.Aborted when status.RetriedBy != 0 => $"Migration {status.RetriedBy} tries it again",
        MigrationPhase.Aborting => "The slots stay with the source, unless the servers have already handed them over",
        _ => "",
    };

    private static string WhatIsNext(MigrationStatus status) => status.Paused ? "Goes on when it is resumed" : status.Phase switch
    {
        MigrationPhase.Preparing when status.NotBeforeUnixMs > 0 => "It is tried again after a while; a cut-over took too long",
        MigrationPhase.Preparing => "The target makes room for the segment",
        MigrationPhase.Shadowing => "Both sides are compared when the copy is complete",
        MigrationPhase.Verifying => "The segment is closed for some milliseconds and changes its owner",
        MigrationPhase.CuttingOver => "The new owner serves, or the move is taken back",
        MigrationPhase.Retaining => "The old copy is dropped when its time is over",
        MigrationPhase.Cleaning => "The old copy is dropped",
        MigrationPhase.Aborting or MigrationPhase.Aborted when status.RetriedBy != 0 => $"Migration {status.RetriedBy} tries it again",
        MigrationPhase.Aborting => "The incoming copy is dropped",
        MigrationPhase.RollingBack => "The former owner serves again when it has caught up",
        _ => "",
    };
}
