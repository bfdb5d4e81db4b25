using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Rollout;

/// <summary>The end of a move that nobody waits for: the former owner drops its copy, often long after the plan is done. The audit tells that too.</summary>
internal sealed partial class RolloutDriver
{
    // Migrations whose drop is in the audit, or is no plan's matter; as far as the cluster still shows them.
    private readonly HashSet<ulong> dropped = [];

    /// <summary>Notes each drop once, also where it came while no control plane ran: the move's row remembers it, in the transaction of the audit's.</summary>
    private async Task NoteDropsAsync(CancellationToken cancellation)
    {
        var done = fleet.State.Migrations.Where(m => m is { Phase: MigrationPhase.Done, Base: 0 }).ToList();
        dropped.IntersectWith(done.Select(m => m.Id));
        foreach (var ended in done.Where(m => !dropped.Contains(m.Id)).GroupBy(m => m.PlanHash).ToList())
        {
            var rows = (await plans.FindAsync(ended.Key, cancellation))?.Moves ?? [];
            foreach (var migration in ended)
            {
                // A move whose end is not kept yet is looked at again; its row may not name the migration either.
                var row = rows.FirstOrDefault(r => r.Number == migration.MoveNumber);
                if (row is { Outcome: MoveOutcome.Done } && row.MigrationId == (long)migration.Id && row.Phase != (byte)MigrationPhase.Done)
                {
                    row.Phase = (byte)MigrationPhase.Done;
                    await plans.SaveMoveAsync(
                        row, new AuditEntry(By, "copy-dropped", $"move {row.Number}", $"{migration.From} deleted its copy of segment {migration.Segment}, now on {migration.To}; migration {migration.Id}", ended.Key), cancellation);
                }

                if (row is not { Outcome: null })
                {
                    dropped.Add(migration.Id);
                }
            }
        }
    }
}
