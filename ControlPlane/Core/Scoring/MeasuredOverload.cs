using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>A shard or node whose measured demand exceeds its CPU limit now.</summary>
/// <param name="Subject">The shard's or the node's name.</param>
/// <param name="IsUnforeseen">There is no forecast, or the measurement has raised it.</param>
internal readonly record struct MeasuredOverload(string Subject, bool IsUnforeseen)
{
    public static IReadOnlyList<MeasuredOverload> Of(
        ScoreInput input, ScoringOptions options, Outlook outlook, OwnedSegments owned,
        ILookup<NodeId, (int Segment, LoadRole Role)> hosted)
    {
        double Demand(int segment, LoadRole role) => input.Measured.Demand(role, segment) ?? 0;

        var raised = outlook.Raised.ToHashSet();
        bool IsUnforeseen(ShardId shard) => outlook.Gap is not null || raised.Contains(shard);

        var shards =
            from shard in input.Map.Shards
            let demand = owned.Of(shard.Id).Sum(segment => Demand(segment, LoadRole.Lead))
            where demand > options.ThresholdMillicores
            select new MeasuredOverload(shard.Id.ToString(), IsUnforeseen(shard.Id));
        var nodes =
            from node in input.Members
            let carried = hosted[node.Member.Id]
            let limit = options.ComfortZone * node.Member.Capacity.CpuMillicores
            let demand = node.BaseMillicores + carried.Sum(c => Demand(c.Segment, c.Role))
            where node.Alive && limit > 0 && demand > limit
            let isUnforeseen = carried.Any(c => IsUnforeseen(input.Map.Owners[c.Segment]))
            select new MeasuredOverload(node.Member.Name, isUnforeseen);
        return [.. shards, .. nodes];
    }
}
