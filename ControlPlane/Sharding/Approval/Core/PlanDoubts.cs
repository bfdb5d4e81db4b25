using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>What is unknown about the servers that a plan's moves touch.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="Unlimited">The targets and their replicas whose memory limit is unknown.</param>
/// <param name="Exceeds">The first of them that would hold more than any server has held; otherwise null.</param>
/// <param name="IsLoadGuessed">The CPU figures rest on key counts.</param>
internal sealed record PlanDoubts(IReadOnlyList<string> Unlimited, string? Exceeds, long MostHeldBytes, bool IsLoadGuessed)
{
    /// <summary>Keys take up to a quarter more than their sampled size.</summary>
    private const double Overhead = 1.25;

    /// <summary>Clients' buffers vary by this much.</summary>
    private const long NoiseBytes = 1 << 20;

    private const int MostNames = 3;

    /// <summary>Null if nothing is in doubt.</summary>
    public static PlanDoubts? Of(Plan plan, FleetState state)
    {
        IEnumerable<FleetNode> ServersOf(ShardId shard) => (state.Map.Find(shard)?.Replicas ?? []).Select(state.Find).OfType<FleetNode>();

        var mostHeld = state.Nodes.Max(node => node.Account?.PeakBytes) ?? 0;
        var unlimited = plan.Moves.GroupBy(move => move.To)
            .SelectMany(moves => ServersOf(moves.Key).Where(node => node.LacksMemoryLimit), (moves, node) =>
                (node.Member.Name, Bytes: node.Use.MemoryBytes + (Overhead * PeakGrowth(plan, moves.Key)))).ToList();
        var isGuessed = plan.Moves.Select(move => move.From).Distinct()
            .Any(shard => state.Find(state.LeaderOf(shard))?.Account?.Split == LoadSplit.Guess);
        return unlimited.Count == 0 && !isGuessed ? null : new PlanDoubts(
            unlimited.ConvertAll(server => server.Name), unlimited.Find(server => server.Bytes > mostHeld + NoiseBytes).Name, mostHeld,
            isGuessed);
    }

    /// <summary>What each server without a known limit may receive without a person's approval.</summary>
    public static Dictionary<NodeId, double> MaxIncomingBytes(FleetState state)
    {
        var mostHeld = state.Nodes.Max(node => node.Account?.PeakBytes) ?? 0;
        return state.Nodes.Where(node => node.LacksMemoryLimit)
            .ToDictionary(node => node.Id, node => (mostHeld + NoiseBytes - node.Use.MemoryBytes) / Overhead);
    }

    public IEnumerable<string> Warnings()
    {
        if (Unlimited.Count > 0)
        {
            var more = Unlimited.Count > MostNames ? $" and {Unlimited.Count - MostNames} more" : "";
            yield return $"The memory limit of {string.Join(", ", Unlimited.Order().Take(MostNames))}{more} is unknown. "
                + (Exceeds is null
                    ? "" : $"{Exceeds} would hold more than any server has held ({Show.Bytes(MostHeldBytes)}), and may be killed. ")
                + "Set maxmemory, or state the limit under Settings, Servers.";
        }

        if (IsLoadGuessed)
        {
            yield return "The load of these slots is unknown, so the plan promises no CPU figure. Open a MONITOR window first.";
        }
    }

    // Moves run in their order, so only those that leave first make room.
    private static long PeakGrowth(Plan plan, ShardId shard)
    {
        long growth = 0, peak = 0;
        foreach (var move in plan.Moves.Where(move => move.From == shard || move.To == shard))
        {
            growth += move.To == shard ? move.Bytes : -move.Bytes;
            peak = Math.Max(peak, growth);
        }

        return peak;
    }
}
