using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

/// <summary>Notices when another tool moves our slots back, as a rebalance by slot count does, and halts instead of fighting it.</summary>
internal static class UndoneMoves
{
    private static readonly TimeSpan Remembered = TimeSpan.FromDays(1);

    public static Ledger Check(Ledger ledger, ClusterView view)
    {
        var since = (view.At - Remembered).ToUnixTimeMilliseconds();
        var undone = ledger.Moves.Values
            .Where(m => m is { Phase: MigrationPhase.Done, Undone: false } && m.Log[^1].UnixMs > since)
            .Where(m => m.Slots.Slots.Any(slot => view.SlotShards[slot] == m.From))
            .Where(m => !ledger.Moves.Values.Any(later => later.Id > m.Id && later.Job is not null && later.Slots.Overlaps(m.Slots)))
            .ToList();
        if (undone is not [var first, ..])
        {
            return ledger;
        }

        var reason = $"Another tool moved slots {first.Slots.Brief()} back to {view.NameOf(first.From)}, undoing migration {first.Id}. "
            + "Stop that tool (a rebalance by slot count, or an operator), then resume.";
        var halt = ledger.Record.Halt ?? new Halt(SlotMove.System, reason, view.At) { IsAutomatic = true };
        return ledger.With(undone.Select(m => m with { Undone = true })) with { Record = ledger.Record with { Halt = halt } };
    }
}
