using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>A shard or node whose measured demand exceeds its CPU limit now.</summary>
/// <param name="Subject">The shard's or the node's name.</param>
/// <param name="IsUnforeseen">There is no forecast, or the measurement has raised it.</param>
internal readonly record struct MeasuredOverload(string Subject, bool IsUnforeseen, bool IsSaturated)
{
    public static IReadOnlyList<MeasuredOverload> Of(
        ScoreInput input, ScoringOptions options, Outlook outlook, OwnedSegments owned,
        ILookup<NodeId, (int Segment, LoadRole Role)> hosted)
    {
        double Demand(int segment, LoadRole role) => input.Measured.Demand(role, segment) ?? 0;

        var raised = outlook.Raised.ToHashSet();
        bool IsUnforeseen(ShardId shard) => outlook.Gap is not null || raised.Contains(shard);

        var shards = input.Map.Shards.Select(shard => shard.Id)
            .Where(id => owned.Of(id).Sum(segment => Demand(segment, LoadRole.Lead)) > options.ThresholdMillicores)
            .Select(id => new MeasuredOverload(id.ToString(), IsUnforeseen(id), false));
        var nodes =
            from node in input.Members
            let carried = hosted[node.Member.Id]
            let limit = options.ComfortZone * node.Member.Capacity.CpuMillicores
            where node.Alive && limit > 0 && node.BaseMillicores + carried.Sum(c => Demand(c.Segment, c.Role)) > limit
            select new MeasuredOverload(node.Member.Name, carried.Any(c => IsUnforeseen(input.Map.Owners[c.Segment])), node.IsSaturated);
        return [.. shards, .. nodes];
    }
}
