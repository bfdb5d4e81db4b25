using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>The status of migrations from gossip, while the meta group's leader cannot be reached. Shown, but never acted on.</summary>
/// <param name="AsOf">When the gossip reached the node that was asked, in real time.</param>
internal sealed record MigrationGossip(DateTimeOffset AsOf, IReadOnlyList<GossipedMigration> Migrations)
{
    /// <summary>In real seconds, to a tenth.</summary>
    public double AgeSeconds(ModelClock clock) =>
        Math.Round(Math.Max(0, clock.ToReal(clock.GetUtcNow() - clock.ToModel(AsOf)).TotalSeconds), 1);

    /// <summary>The last known status, brought up to date; null if gossip does not list the migration.</summary>
    public MigrationStatus? Update(MigrationStatus known) =>
        known.Phase.IsEnded() || Migrations.FirstOrDefault(m => m.Id == known.Id) is not { } heard ? null : known with
        {
            // A migration's phases only ascend, so the higher one is the newer.
            Phase = heard.Phase > known.Phase ? heard.Phase : known.Phase,
            CopiedBytes = Math.Max(known.CopiedBytes, heard.CopiedBytes),
            BytesPerSecond = 0,
            EtaSeconds = null,
        };
}
