using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

/// <summary>Applies operators' requests to the ledger. Nothing here talks to a server: the next poll acts on the result.</summary>
internal static class MoveRequests
{
    private const int MostOpen = 4096;

    public static (Ledger Ledger, FleetAnswer Answer) Start(
        Ledger ledger, ClusterView view, MovePolicy policy, StartMigration move, long now)
    {
        if (ledger.Moves.Values.FirstOrDefault(m => m.Number == move.MoveNumber && m.PlanHash == move.PlanHash) is { } known)
        {
            return (ledger, FleetAnswer.Accept(known.Id));
        }

        return move.Segment.Value < view.Map.SegmentCount
            ? Add(ledger, view, policy, move, view.Layout.SlotsOf(move.Segment), 0, now)
            : (ledger, FleetAnswer.Refuse(FleetRefusal.Invalid, $"Segment {move.Segment} is outside 0..{view.Map.SegmentCount - 1}."));
    }

    public static (Ledger Ledger, FleetAnswer Answer) Change(
        Ledger ledger, ClusterView view, MovePolicy policy, ulong id, MoveChange change, ChangeMigration request, long now)
    {
        (Ledger, FleetAnswer) Accept(SlotMove changed) => (ledger.With(changed), FleetAnswer.Accept(id));
        (Ledger, FleetAnswer) Refuse(FleetRefusal refusal, string detail) => (ledger, FleetAnswer.Refuse(refusal, detail));

        if (!ledger.Moves.TryGetValue(id, out var move))
        {
            return Refuse(FleetRefusal.UnknownMigration, $"There is no migration {id}.");
        }

        var (by, reason) = (request.By, request.Reason.Length > 0 ? request.Reason : $"cancelled by {request.By}");
        return change switch
        {
            MoveChange.Cancel when move.IsQueued => Accept(move.Abort(now, reason, by)),
            MoveChange.Cancel when move.Phase is MigrationPhase.Aborting or MigrationPhase.Aborted => Accept(move),
            MoveChange.Cancel when move.Phase.CanCancel() => Accept(move.Enter(MigrationPhase.Aborting, now, reason, by)),
            MoveChange.Cancel =>
                Refuse(FleetRefusal.TooLate, $"Migration {id} has handed over its slots. Revert its plan to move them back."),
            MoveChange.Pause or MoveChange.Resume when move.IsQueued => Accept(move with { Paused = change == MoveChange.Pause }),
            MoveChange.Pause or MoveChange.Resume =>
                Refuse(FleetRefusal.TooLate,
                    $"Migration {id} has started, and a server cannot pause a copy. Cancel it, or pause rebalancing."),
            MoveChange.Rollback when ledger.Moves.Values.FirstOrDefault(m =>
                m.Base == id && m.Phase != MigrationPhase.Aborted) is { } back =>
                (ledger, FleetAnswer.Accept(back.Id)),
            MoveChange.Rollback when move.Phase == MigrationPhase.Done =>
                Add(ledger, view, policy, new StartMigration("", 0, move.Segment, move.To, move.From, by, request.Reason), move.Slots, id,
                    now),
            MoveChange.Rollback => Refuse(FleetRefusal.NotRetained, $"Migration {id} is not done, so there is nothing to move back."),
            _ => Refuse(FleetRefusal.NotRetained, "This cluster keeps no copy after a move, so there is no rollback window to end."),
        };
    }

    public static (Ledger Ledger, FleetAnswer Answer) ChangeMember(Ledger ledger, ClusterView view, NodeId node, MemberChange change)
    {
        (Ledger, FleetAnswer) Refuse(FleetRefusal refusal, string detail) => (ledger, FleetAnswer.Refuse(refusal, detail));

        if (view.Servers.FirstOrDefault(s => s.NodeId == node) is not { } server)
        {
            return Refuse(FleetRefusal.NotMember, $"Node {node} is not a member of the cluster.");
        }

        var shard = view.Shards.FirstOrDefault(s => s.Primary.Id == server.Id);
        var others = ledger.Record.Draining.Remove(shard?.Id ?? default);
        var remove = $"{server.Latest?.Program ?? "redis-cli"} --cluster del-node HOST:PORT {server.Id}";
        return change switch
        {
            MemberChange.CancelDrain => (ledger with { Record = ledger.Record with { Draining = others } }, FleetAnswer.Accept()),
            MemberChange.Retire when shard is null =>
                Refuse(FleetRefusal.Unsupported, $"{server.Name} owns no slots. Remove it with: {remove}"),
            MemberChange.Retire when view.Shards.All(s => s == shard || others.Contains(s.Id)) =>
                Refuse(FleetRefusal.Replicas, $"No other primary could take the slots of {server.Name}. Add one first."),
            MemberChange.Retire =>
                (ledger with { Record = ledger.Record with { Draining = others.Add(shard.Id).Sort() } }, FleetAnswer.Accept()),
            _ when shard is not null && view.SlotCountOf(shard.Id) > 0 =>
                Refuse(FleetRefusal.NotEmpty, $"{server.Name} still owns {view.SlotCountOf(shard.Id)} slots. Drain it first."),
            _ => Refuse(FleetRefusal.Unsupported, $"ShardConsole does not remove nodes from this cluster. Run: {remove}"),
        };
    }

    private static (Ledger, FleetAnswer) Add(
        Ledger ledger, ClusterView view, MovePolicy policy, StartMigration move, SlotSet slots, ulong reverts, long now)
    {
        slots = SlotSet.Of(slots.Slots.Where(slot => view.Topology.SlotOwners[slot] is not null || view.SlotShards[slot] != default));
        if (WhyRefused(ledger, view, policy, move, slots) is { } refusal)
        {
            return (ledger, refusal);
        }

        var id = ledger.Moves.Keys.LastOrDefault() + 1;
        var entry = new PhaseEntry(MigrationPhase.Preparing, now, move.By, 0, move.Reason);
        var added = new SlotMove(id, move.PlanHash, move.MoveNumber, move.Segment, slots, move.From, move.To, [entry])
        {
            Base = reverts,
            AcceptedStallMs = ledger.Moves.GetValueOrDefault(reverts)?.AcceptedStallMs ?? move.AcceptedStallMs,
        };
        return (ledger.With(added), FleetAnswer.Accept(id));
    }

    private static FleetAnswer? WhyRefused(Ledger ledger, ClusterView view, MovePolicy policy, StartMigration move, SlotSet slots) =>
        MoveChecks.AdviceOnly(view, policy) is { } advice ? FleetAnswer.Refuse(FleetRefusal.Unsupported, advice)
        : ledger.Record.Halt is { } halt ? FleetAnswer.Refuse(FleetRefusal.Halted, $"Rebalancing is paused by {halt.By}.")
        : move.From == move.To ? FleetAnswer.Refuse(FleetRefusal.SameShard, $"Source and target are both {view.NameOf(move.To)}.")
        : view.Find(move.To) is null ? FleetAnswer.Refuse(FleetRefusal.UnknownShard, $"Shard {move.To} is no longer in the cluster.")
        : slots.Count == 0 || !view.Owns(move.From, slots)
            ? FleetAnswer.Refuse(FleetRefusal.NotOwner, $"{view.NameOf(move.From)} does not own the slots of segment {move.Segment}.")
        : ledger.Record.Draining.Contains(move.To)
            ? FleetAnswer.Refuse(FleetRefusal.Retiring, $"{view.NameOf(move.To)} is draining.")
        : ledger.Open.FirstOrDefault(m => m.Segment == move.Segment) is { } other
            ? FleetAnswer.Refuse(FleetRefusal.SegmentUnderWay, $"Segment {move.Segment} is being moved by migration {other.Id}.")
        : ledger.Open.Count() >= MostOpen ? FleetAnswer.Refuse(FleetRefusal.Limit, $"{MostOpen} moves are queued, which is the limit.")
        : null;
}
