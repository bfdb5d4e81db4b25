using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Rollout;

/// <summary>Corrects the outcome of moves that are rolled back, which is often after their plan has ended. One caller at a time.</summary>
internal sealed class RollbackTracker(PlanStore plans)
{
    private readonly HashSet<ulong> recorded = [];

    /// <param name="now">Model time.</param>
    public async Task PollAsync(IReadOnlyList<MigrationStatus> migrations, DateTimeOffset now, CancellationToken cancellation)
    {
        var bases = migrations.Where(m => m is { Base: not 0, Phase: MigrationPhase.Done }).Select(m => m.Base).ToHashSet();
        var undone = migrations.Where(m => m.Phase == MigrationPhase.RolledBack || bases.Contains(m.Id)).ToList();
        recorded.IntersectWith(undone.Select(m => m.Id));
        foreach (var migration in undone.Where(m => !recorded.Contains(m.Id)))
        {
            var plan = await plans.FindAsync(migration.PlanHash, cancellation);
            var row = plan?.Moves.FirstOrDefault(m => m.Number == migration.MoveNumber);
            if (row is { Outcome: MoveOutcome.Done })
            {
                var detail = $"migration {migration.Id}: segment {migration.Segment} is back on {migration.From}";
                var entry = new AuditEntry(RolloutDriver.By, "move-rolled-back", $"move {row.Number}", detail, migration.PlanHash);
                await plans.RollBackAsync(migration.PlanHash, row.Number, now, entry, cancellation);
            }

            if (row is not { Outcome: null })
            {
                recorded.Add(migration.Id);
            }
        }
    }
}
