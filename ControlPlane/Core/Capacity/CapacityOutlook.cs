using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Capacity;

/// <summary>Converts the planner's outlook into demand that is independent of the placement.</summary>
internal static class CapacityOutlook
{
    /// <summary>Servers cost more than a copy, so a size has this share of a placement's margin. It turns q90 into q80.</summary>
    private const double MarginShare = 2 / 3.0;

    /// <summary>The share of the comfort zone that load without a key may claim. More primaries do not divide that load.</summary>
    private const double MostBaseShare = 0.1;

    /// <summary>Data that grows to this multiple within the outlook is a leak, which no size holds for long.</summary>
    private const double LeakFactor = 2;

    /// <summary>One for each step, for an even split; empty if no primary is up. All primaries count as the median one.</summary>
    /// <param name="memoryBase">The bytes that a node's process takes without data.</param>
    /// <param name="isSplitByCount">The present placement is such a split, and ShardConsole cannot change it.</param>
    public static IReadOnlyList<StepDemand> Of(ScoreBoard board, IReadOnlyList<long> segmentBytes, double memoryBase, bool isSplitByCount)
    {
        var primaries = board.Members.Where(member => member is { Alive: true, TakesLoad: true }).ToList();
        if (primaries.Count == 0)
        {
            return [];
        }

        // The replicas of a Valkey or Redis primary are servers of their own. Those of a Raft shard share the nodes.
        var followers = primaries[0].IsPrimary is null ? ResourcePrices.Replicas(board.Map) - 1 : 0;
        var data = new Spread([.. segmentBytes.Select(bytes => (float)bytes)], board, isSplitByCount);
        var byId = primaries.ToDictionary(member => member.Member.Id);
        var courses = board.Resources.Where(course => byId.ContainsKey(course.Node)).ToLookup(course => course.Resource);

        // A primary that is down or unreadable still has its data. It counts as an average one.
        var unseen = (double)board.Members.Count(member => member.TakesLoad) / primaries.Count;

        Demand? Other(NodeResource resource, CapacityLimit limit, int step, Spread? spread)
        {
            var (nodes, basis) = (courses[resource].ToList(), resource == NodeResource.Memory ? memoryBase : 0);
            var room = (board.ComfortZone * Median(nodes.Select(node => CapacityOf(byId[node.Node], resource)))) - basis;
            var total = unseen * nodes.Sum(node => Math.Max(0, (node.PerStep[step] * CapacityOf(byId[node.Node], resource)) - basis));
            var demand = new Demand(limit, room, total / (1 + followers)) { Followers = followers };
            return room > 0 ? spread?.Over(demand) ?? demand : null;
        }

        var mostMemory = board.Field.StepCount > 0 && Other(NodeResource.Memory, CapacityLimit.Memory, 0, null) is { } first
            ? MostMemory(board, segmentBytes, first.Room) : double.MaxValue;
        Demand? Memory(int step) => Other(NodeResource.Memory, CapacityLimit.Memory, step, data) is { } demand
            ? demand with { Total = Math.Min(demand.Total, mostMemory) } : null;

        StepDemand Step(int step)
        {
            var load = new Spread(
                [.. Enumerable.Range(0, board.Field.SegmentCount).Select(s => board.Field.Means(LoadRole.Lead, s)[step])], board,
                isSplitByCount);
            Demand?[] all =
            [
                load.Over(CpuOf(board, primaries, followers, step)),
                ReplicasOf(board, step, isSplitByCount),
                Memory(step) ?? CacheOf(primaries),
                Other(NodeResource.Network, CapacityLimit.Network, step, load),
                Other(NodeResource.Disk, CapacityLimit.Disk, step, null),
            ];
            return new StepDemand(board.Field.Starts[step], board.Field.Spans[step], [.. all.OfType<Demand>()]);
        }

        return [.. Enumerable.Range(0, board.Field.StepCount).Select(Step)];
    }

    // Only the present data counts if it leaks, or if its growth is mostly in segments that no primary will hold.
    private static double MostMemory(ScoreBoard board, IReadOnlyList<long> segmentBytes, double room)
    {
        if (board.Field.Beside.FirstOrDefault(load => load.Resource == NodeResource.Memory) is not { Field: var field } memory)
        {
            return double.MaxValue;
        }

        var sizes = segmentBytes.Take(field.SegmentCount)
            .Select((bytes, s) => (Now: memory.Price * bytes, Last: field.Means(LoadRole.Lead, s)[field.StepCount - 1])).ToList();
        var (present, growth) = (sizes.Sum(size => size.Now), sizes.Sum(size => size.Last - size.Now));
        var oversized = sizes.Where(size => size.Last > room).Sum(size => size.Last - size.Now);
        return present > 0 && growth > 0 && (oversized > growth / 2 || present + growth > LeakFactor * present) ? present : double.MaxValue;
    }

    // A process whose overhead alone fills its comfort zone would ask for endless primaries.
    private static double RoomOf(List<MemberLoad> nodes, double comfort) =>
        comfort - Math.Min(Median(nodes.Select(node => node.BaseMillicores)), comfort * (nodes[0].IsPrimary is null ? 0.5 : MostBaseShare));

    private static Demand CpuOf(ScoreBoard board, List<MemberLoad> primaries, int followers, int step)
    {
        var field = board.Field;
        var shared = new double[field.FactorCount];
        double total = 0, following = 0, own = 0;
        for (var segment = 0; segment < field.SegmentCount; segment++)
        {
            total += field.Means(LoadRole.Lead, segment)[step];
            following += followers * field.Means(LoadRole.Follow, segment)[step];
            own += field.OwnVariances(LoadRole.Lead, segment)[step];
            for (var factor = 0; factor < shared.Length; factor++)
            {
                shared[factor] += field.Loadings(LoadRole.Lead, segment)[(step * shared.Length) + factor];
            }
        }

        double Ratio(double value) => total > 0 ? value / total : 0;

        var shardsPerPrimary = Math.Max(1, Math.Round((double)board.Map.Shards.Length / primaries.Count));
        var byThreshold = board.ThresholdMillicores * shardsPerPrimary * (1 + Ratio(following));
        var comfort = board.ComfortZone * TypicalCpu(primaries);
        var byComfort = comfort > 0 ? RoomOf(primaries, comfort) : byThreshold;
        return new Demand(CapacityLimit.Cpu, Math.Min(byComfort, byThreshold), total)
        {
            Followers = Ratio(following),
            OwnMargin = MarginShare * field.Deviations * Ratio(Math.Sqrt(own)),
            SharedMargin = MarginShare * field.Deviations * Ratio(Math.Sqrt(shared.Sum(loading => loading * loading))),
        };
    }

    // The replicas of a Valkey or Redis primary come and go with it, so their load needs primaries too.
    private static Demand? ReplicasOf(ScoreBoard board, int step, bool isSplitByCount)
    {
        var replicas = board.Members.Where(member => member is { Alive: true, TakesLoad: false }).ToList();
        var comfort = replicas.Count == 0 ? 0 : board.ComfortZone * TypicalCpu(replicas);
        if (comfort <= 0)
        {
            return null;
        }

        int[] segments = [.. Enumerable.Range(0, board.Field.SegmentCount)];
        var means = Array.ConvertAll(segments, segment => board.Field.Means(LoadRole.Follow, segment)[step]);
        var room = RoomOf(replicas, comfort);
        var variance = segments.Sum(segment => board.Field.OwnVariances(LoadRole.Follow, segment)[step]);
        var shared = Enumerable.Range(step * board.Field.FactorCount, board.Field.FactorCount)
            .Sum(at => Math.Pow(segments.Sum(segment => board.Field.Loadings(LoadRole.Follow, segment)[at]), 2));
        return means.Sum() is not (> 0 and var total) ? null : new Spread(means, board, isSplitByCount).Over(
            new Demand(CapacityLimit.ReplicaCpu, room, total)
            {
                SharedMargin = MarginShare * board.Field.Deviations * Math.Sqrt(variance + shared) / total,
            });
    }

    // The median, unless smaller servers pull the mean below it.
    private static double TypicalCpu(List<MemberLoad> nodes) => Math.Min(
        Median(nodes.Select(node => (double)node.Member.Capacity.CpuMillicores)),
        nodes.Average(node => node.Member.Capacity.CpuMillicores));

    // A full cache is no overload and asks for no growth, but fewer primaries would evict what it holds.
    private static Demand? CacheOf(List<MemberLoad> primaries)
    {
        var caches = primaries.FindAll(member => member is { Evicts: true, Member.Capacity.MemoryBytes: > 0 });
        return caches.Count == 0 ? null : new Demand(
            CapacityLimit.Memory, 1,
            caches.Sum(cache => Math.Min(1, (cache.Use?.MemoryBytes ?? 0) / CapacityOf(cache, NodeResource.Memory))));
    }

    private static double CapacityOf(MemberLoad member, NodeResource resource) => resource switch
    {
        NodeResource.Memory => member.Member.Capacity.MemoryBytes,
        NodeResource.Disk => member.Member.Capacity.DiskBytesPerSecond,
        _ => member.Member.Capacity.NetworkBytesPerSecond,
    };

    private static double Median(IEnumerable<double> values) =>
        values.Order().ToList() is { Count: > 0 } sorted ? sorted[(sorted.Count - 1) / 2] : 0;

    /// <summary>How a demand divides among the segments.</summary>
    private sealed class Spread(float[] sizes, ScoreBoard board, bool isSplitByCount)
    {
        private readonly float[] descending = [.. sizes.OrderDescending()];
        private readonly double sum = Math.Max(double.Epsilon, sizes.Sum(size => (double)size));

        public Demand Over(Demand demand)
        {
            // An even split cannot keep every primary comfortable, so the busiest may be full.
            var ceiling = Math.Max(PlanLimits.Full / board.ComfortZone, 1 + PlanLimits.Far);
            return demand with
            {
                Shares = [.. descending.TakeWhile(size => size > 0).Take(EvenSplit.MaxSegments).Select(size => (float)(size / sum))],
                Split = new EvenSplit(ceiling, descending[descending.Length / 2] / sum)
                {
                    Present = isSplitByCount ? PresentSplit(demand) : null,
                },
            };
        }

        private (int Primaries, double BusiestShare) PresentSplit(Demand demand)
        {
            var largest = demand.Total > 0 ? demand.Room / demand.Total : 1;
            var owners = sizes.Zip(board.Map.Owners).GroupBy(segment => segment.Second, segment => Math.Min(segment.First / sum, largest))
                .Select(owned => owned.Sum()).ToList();
            return (owners.Count, owners.Max());
        }
    }
}
