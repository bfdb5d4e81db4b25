using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>One move of a plan in the terms that other resharding tools take.</summary>
/// <param name="Move">The move's number in the plan.</param>
/// <param name="Slots">As in CLUSTER NODES: "16-31 40".</param>
/// <param name="SourceAddress">"host:port" of the source shard's present primary or leader; null if the shard is gone.</param>
/// <param name="SourceNode">Its node id, as in CLUSTER NODES.</param>
/// <param name="Bytes">Estimated size.</param>
/// <param name="Outcome">How the move ended; null until then.</param>
internal sealed record PlanSlotRow(
    int Move, SegmentId Segment, string Slots, int SlotCount, string? SourceAddress, string? SourceNode, string? TargetAddress,
    string? TargetNode, long Bytes, string? Outcome)
{
    /// <summary>The moves of a plan, in their order.</summary>
    public static IReadOnlyList<PlanSlotRow> Of(PlanDetail plan, IReadOnlyList<NodeRow> nodes)
    {
        var byId = nodes.ToDictionary(n => n.Id);
        var moves = plan.Moves.OrderBy(m => m.Move.Number);
        return [.. moves.Select(m => Of(m, byId.GetValueOrDefault(m.FromNode), byId.GetValueOrDefault(m.ToNode)))];
    }

    private static PlanSlotRow Of(PlanMove move, NodeRow? source, NodeRow? target) => new(
        move.Move.Number, move.Move.Segment, move.Slots, SlotSet.Parse(move.Slots).Count, source?.Address, IdOf(source), target?.Address,
        IdOf(target), move.Move.Bytes, move.Outcome);

    private static string? IdOf(NodeRow? node) => node?.ServerId ?? node?.Id.ToString();
}
