using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning.Balancing;

/// <summary>What each member uses of a resource, and what it would use if the total were divided by capacity.</summary>
/// <param name="Used">Per member.</param>
/// <param name="Targets">Per member; 0 for one that takes no part.</param>
internal sealed record FairShares(double[] Used, double[] Targets)
{
    // Below these means per server, the differences are those of idle processes.
    private const double LeastMillicores = 20, LeastBytes = 4_000_000;

    public static Skew SkewOf(ScoreBoard board, IReadOnlySet<NodeId> leftOut) =>
        new(OfCpu(board, leftOut)?.Skew(), OfMemory(board, leftOut)?.Skew());

    /// <summary>The nodes that receive nothing, so they count in no mean.</summary>
    public static HashSet<NodeId> LeftOut(IEnumerable<NodeId> draining, IEnumerable<PlanConstraint> constraints) =>
        [.. draining, .. constraints.Where(constraint => constraint.Kind == ConstraintKind.Exclude).SelectMany(excluded => excluded.Nodes)];

    public static bool TakesPart(MemberLoad member, IReadOnlySet<NodeId> leftOut) =>
        member is { Alive: true, TakesLoad: true } && !leftOut.Contains(member.Member.Id);

    /// <summary>Whether the CPU of every segment is measured.</summary>
    public static bool KnowsCpu(ScoreBoard board, IReadOnlySet<NodeId> leftOut) =>
        !board.Members.Any(member => TakesPart(member, leftOut) && member.KeepsSlots)
        && Enumerable.Range(0, board.Map.SegmentCount).All(segment => board.Measured.Of(LoadRole.Lead, segment) is not null);

    /// <summary>Null if the cluster is idle, or it is unknown which segments cause the load.</summary>
    public static FairShares? OfCpu(ScoreBoard board, IReadOnlySet<NodeId> leftOut)
    {
        var measured = board.Measured;
        if (!KnowsCpu(board, leftOut))
        {
            return null;
        }

        // Unlike the process's CPU, this leaves out the work of copying and of a passing export.
        var hosted = Placement.Hosted(board.Map, Placement.Alive(board.Members));
        double Used(MemberLoad member) =>
            member.BaseMillicores + hosted[member.Member.Id].Sum(held => (double)(measured.Of(held.Role, held.Segment) ?? 0));
        return Of(board, leftOut, Used, member => member.Member.Capacity.CpuMillicores, LeastMillicores);
    }

    /// <summary>Null if the cluster is nearly empty, or a server has not reported.</summary>
    public static FairShares? OfMemory(ScoreBoard board, IReadOnlySet<NodeId> leftOut) =>
        Of(board, leftOut, UsedMemory, member => MemoryLimit(member) ?? 0, LeastBytes);

    public static double UsedMemory(MemberLoad member) => member.DataBytes ?? member.Use?.MemoryBytes ?? 0;

    /// <summary>Null if unknown: without maxmemory, a Valkey or Redis server reports only its host's memory.</summary>
    public static long? MemoryLimit(MemberLoad member)
    {
        var isHosts = member.IsPrimary is not null && member.Shared.Contains(NodeResource.Memory);
        return isHosts || member.Member.Capacity.MemoryBytes <= 0 ? null : member.Member.Capacity.MemoryBytes;
    }

    public double Skew() => Enumerable.Range(0, Used.Length).Max(Distance);

    /// <summary>How far a member is from its target, as a ratio of that.</summary>
    public double Distance(int member) => Targets[member] > 0 ? Math.Abs((Used[member] / Targets[member]) - 1) : 0;

    private static FairShares? Of(
        ScoreBoard board, IReadOnlySet<NodeId> leftOut, Func<MemberLoad, double> used, Func<MemberLoad, double> capacity, double leastMean)
    {
        var peers = board.Members.Where(member => TakesPart(member, leftOut)).ToList();
        if (peers.Count == 0 || peers.Exists(member => member.Use is null) || peers.Average(used) < leastMean)
        {
            return null;
        }

        // One unknown capacity leaves no ratio to divide by, so all get the same.
        var weight = peers.TrueForAll(member => capacity(member) > 0) ? capacity : _ => 1;
        var perWeight = peers.Sum(used) / peers.Sum(weight);
        return new FairShares(
            [.. board.Members.Select(used)],
            [.. board.Members.Select(member => TakesPart(member, leftOut) ? perWeight * weight(member) : 0)]);
    }
}
