using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Solver;

/// <summary>One column of the demand table: what each segment takes of one resource in one scenario.</summary>
/// <param name="Resource">Null for CPU.</param>
/// <param name="At">Null for the present.</param>
/// <param name="Lead">Per segment, on the node that leads it.</param>
/// <param name="Follow">Per segment, on each follower.</param>
internal sealed record Demand(NodeResource? Resource, DateTimeOffset? At, float[] Lead, float[] Follow)
{
    /// <summary>Per node, its load without any segment.</summary>
    public required double[] Bases { get; init; }

    /// <summary>Per node, its comfort zone; infinite if it has none.</summary>
    public required double[] NodeLimits { get; init; }

    /// <summary>The sharding threshold; infinite for resources other than CPU.</summary>
    public double ShardLimit { get; init; } = double.PositiveInfinity;

    /// <param name="lead">Per segment, the leader's millicores.</param>
    public static Demand PresentCpu(ClusterModel model, float[] lead) => Of(
        model, resource: 0, at: null,
        (role, segment) => role == LoadRole.Lead ? lead[segment] : model.Input.Scores.Measured.Of(role, segment) ?? 0);

    /// <param name="used">Per node, in bytes.</param>
    /// <param name="perByte">The memory that one byte of keys and values takes.</param>
    public static Demand PresentMemory(ClusterModel model, double[] used, double perByte)
    {
        float[] sizes = [.. model.Input.SegmentBytes.Select(bytes => (float)(perByte * bytes))];
        var held = HeldBytes(model);
        return new Demand(NodeResource.Memory, null, sizes, sizes)
        {
            Bases = [.. used.Select((bytes, node) => bytes - (perByte * held[node]))],

            // PlacementRules has the limit of memory, which is stricter.
            NodeLimits = [.. used.Select(_ => double.PositiveInfinity)],
        };
    }

    /// <summary>Each step of the outlook, for CPU and for the resources that some node is running short of.</summary>
    public static IEnumerable<Demand> Outlook(ClusterModel model) =>
        from resource in model.Resources[0].Index()
        from step in Enumerable.Range(0, model.Field.StepCount)
        select Of(model, resource.Index, model.Field.Starts[step], (role, segment) => resource.Item.Field.Means(role, segment)[step]);

    /// <summary>Per node, the bytes of keys and values in its replicas.</summary>
    public static double[] HeldBytes(ClusterModel model)
    {
        var held = new double[model.Members.Count];
        foreach (var (segment, shard) in model.Owners.Index().Where(owner => owner.Item >= 0))
        {
            Array.ForEach(model.Holders[shard], node => held[node] += model.Input.SegmentBytes[segment]);
        }

        return held;
    }

    private static Demand Of(ClusterModel model, int resource, DateTimeOffset? at, Func<LoadRole, int, float> load)
    {
        float[] Loads(LoadRole role) => [.. model.Owners.Select((_, segment) => load(role, segment))];

        var nodes = Array.ConvertAll(model.Resources, resources => resources[resource]);
        return new Demand(nodes[0].Resource, at, Loads(LoadRole.Lead), Loads(LoadRole.Follow))
        {
            Bases = Array.ConvertAll(nodes, node => node.Base),
            NodeLimits = Array.ConvertAll(nodes, node => node.Limit),
            ShardLimit = nodes[0].Resource is null ? model.Input.Scores.ThresholdMillicores : double.PositiveInfinity,
        };
    }
}
