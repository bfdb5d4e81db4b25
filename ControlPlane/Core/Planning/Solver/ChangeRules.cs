using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;

namespace ShardConsole.ControlPlane.Core.Planning.Solver;

/// <summary>The hard rules. Each filter returns its reason for refusing changes, or null.</summary>
internal sealed class ChangeRules
{
    private readonly ClusterPlacement placement;
    private readonly ClusterModel model;
    private readonly PlanningOptions options;
    private readonly PlacementRules constraints;
    private readonly Func<Change[], string?>[] filters;
    private readonly int presentCpu;

    // Per node, its present CPU with all that arrives and without anything leaving.
    private readonly double[] cpuWithArrivals;
    private readonly long[] bytesLeaving;
    private long bytesCopied;

    public ChangeRules(ClusterPlacement placement, PlanningOptions options)
    {
        this.placement = placement;
        this.options = options;
        model = placement.Model;
        bytesLeaving = new long[model.Members.Count];
        constraints = new PlacementRules(model, options) { Freed = node => model.Members[node].ReusesMemory ? bytesLeaving[node] : 0 };
        filters = [BreaksConstraint, CopiesTooMuch, OverloadsShard, OverloadsNode, FillsNodeMeanwhile];
        presentCpu = Array.FindIndex(placement.Columns, column => column is { Resource: null, At: null });
        cpuWithArrivals = [.. model.Members.Select((_, node) => placement.NodeLoad(presentCpu, node))];
    }

    /// <summary>The segments that have to move together with one, in ascending order and including itself.</summary>
    public IReadOnlyList<int> UnitOf(int segment) => constraints.UnitOf(segment);

    /// <param name="changes">One transfer, or moves between the same two shards.</param>
    public string? WhyNot(Change[] changes) => filters.Select(filter => filter(changes)).FirstOrDefault(reason => reason is not null);

    /// <summary>Counts changes that are about to be applied.</summary>
    public void Count(Change[] changes)
    {
        var bytes = BytesOf(changes);
        bytesCopied += bytes;
        Array.ForEach(changes[0].IsTransfer ? [] : model.Holders[changes[0].From], node => bytesLeaving[node] += bytes);
        foreach (var node in placement.NodesOf(changes[0]))
        {
            cpuWithArrivals[node] += Math.Max(0, placement.Effect(changes, presentCpu, node));
        }
    }

    private string? BreaksConstraint(Change[] changes)
    {
        var first = changes[0];
        if (first.IsTransfer)
        {
            return constraints.WhyNotLead(placement, first.Item, first.To);
        }

        return constraints.WhyStays(first.Item) is { } stays
            ? $"the segments that would help cannot move, such as {first.Item} ({stays})"
            : constraints.WhyNot(placement, changes);
    }

    private string? CopiesTooMuch(Change[] changes) =>
        bytesCopied + BytesOf(changes) > options.MaxBytes ? $"a plan copies at most {Words.Bytes(options.MaxBytes)}" : null;

    private string? OverloadsShard(Change[] changes)
    {
        if (changes is not [{ IsTransfer: false, To: var shard }, ..])
        {
            return null;
        }

        foreach (var (column, demand) in placement.Columns.Index())
        {
            var added = changes.Sum(move => demand.Lead[move.Item]);
            if (added > 0 && placement.ShardLoad(column, shard) + added > demand.ShardLimit)
            {
                return $"{model.Map.Shards[shard].Id} would exceed the sharding threshold{When(demand)}";
            }
        }

        return null;
    }

    private string? OverloadsNode(Change[] changes)
    {
        foreach (var node in placement.NodesOf(changes[0]))
        {
            foreach (var (column, demand) in placement.Columns.Index())
            {
                var added = placement.Effect(changes, column, node);
                if (added > 0 && placement.NodeLoad(column, node) + added > demand.NodeLimits[node])
                {
                    return $"{NameOf(node)} would exceed its comfort zone for {Words.Of(demand.Resource)}{When(demand)}";
                }
            }
        }

        return null;
    }

    // Moves between the same shards are copied together, so all that a node receives may arrive before anything leaves.
    private string? FillsNodeMeanwhile(Change[] changes)
    {
        foreach (var node in placement.NodesOf(changes[0]))
        {
            var added = placement.Effect(changes, presentCpu, node);
            var capacity = model.Members[node].Member.Capacity.CpuMillicores;
            if (added > 0 && capacity > 0 && cpuWithArrivals[node] + added > PlanLimits.Full * capacity)
            {
                return $"{NameOf(node)} could exceed {Words.Percent(PlanLimits.Full)} of its CPU while the plan runs";
            }
        }

        return null;
    }

    private static string When(Demand demand) => demand.At is null ? "" : " at its predicted load";

    private long BytesOf(Change[] changes) => changes.Sum(change => change.IsTransfer ? 0 : model.Input.SegmentBytes[change.Item]);

    private string NameOf(int node) => model.Members[node].Member.Name;
}
