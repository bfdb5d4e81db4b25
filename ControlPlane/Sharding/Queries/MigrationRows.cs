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

    private static string AtomicNext(MigrationStatus status) => status.Paused ? "Stays queued until it is resumed" : status.Phase switch
    {
        MigrationPhase.Preparing => "Copying starts when the checks of source, target and replicas pass",
        MigrationPhase.Shadowing => "The servers hand the slots over when the copy is complete",
        MigrationPhase.CuttingOver => "The target serves the slots, or they stay with the source",
        MigrationPhase.Cleaning => "Done when all primaries report the new owner and its replicas have caught up",
        MigrationPhase.Aborting or MigrationPhase.Aborted when status.RetriedBy != 0 => $"Migration {status.RetriedBy} retries the move",
        MigrationPhase.Aborting => "The slots stay with the source, unless the servers have already handed them over",
        _ => "",
    };

    private static string WhatIsNext(MigrationStatus status) => status.Paused ? "Continues when it is resumed" : status.Phase switch
    {
        MigrationPhase.Preparing when status.NotBeforeUnixMs > 0 => "Retries after a delay, because the last cut-over took too long",
        MigrationPhase.Preparing => "The target prepares to receive the segment",
        MigrationPhase.Shadowing => "Source and target are compared when the copy is complete",
        MigrationPhase.Verifying => "Cut-over: commands wait a few milliseconds while ownership passes to the target",
        MigrationPhase.CuttingOver => "The target serves the segment, or the migration is cancelled",
        MigrationPhase.Retaining => "The source's copy is deleted when the rollback window ends",
        MigrationPhase.Cleaning => "The source's copy is deleted",
        MigrationPhase.Aborting or MigrationPhase.Aborted when status.RetriedBy != 0 => $"Migration {status.RetriedBy} retries the move",
        MigrationPhase.Aborting => "The target's partial copy is deleted",
        MigrationPhase.RollingBack => "The source serves the segment again once it has caught up",
        _ => "",
    };
}
