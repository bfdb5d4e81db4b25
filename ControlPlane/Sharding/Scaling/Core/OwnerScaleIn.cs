using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Sharding.Scaling.Core;

/// <summary>
/// Checks memory during a scale-in by the cluster's owner. Some owners empty each departing shard into one primary, in turn, and
/// rebalance only afterwards. The owner chooses the shards, so any server may get the largest ones.
/// </summary>
internal static class OwnerScaleIn
{
    /// <summary>Why some server could run out of memory on the way to a size; null if none could, or if that is no scale-in.</summary>
    /// <param name="spreads">The owner is known to spread departing shards evenly.</param>
    public static string? WhyNot(FleetState state, int primaries, bool spreads)
    {
        var shards = state.Map.Shards.Where(shard => state.Map.Owners.Contains(shard.Id))
            .Select(shard => (shard.Id, shard.Replicas, Bytes: state.Find(shard.PreferredLeader)?.Use.MemoryBytes ?? 0))
            .OrderByDescending(shard => shard.Bytes).ToList();
        var leaving = shards.Count - primaries;
        if (leaving <= 0)
        {
            return null;
        }

        foreach (var shard in shards)
        {
            var others = shards.Where(other => other.Id != shard.Id).Select(other => other.Bytes);
            var incoming = spreads ? others.Take(leaving).Sum() / primaries : others.Take((leaving + primaries - 1) / primaries).Sum();
            if (shard.Replicas.Select(state.Find).OfType<FleetNode>().FirstOrDefault(server => FreeBytes(server) < incoming) is { } full)
            {
                var remedy = spreads ? "" : " Some owners move a whole shard to one primary first. If yours spreads it evenly, set "
                    + "Scaling:OwnerSpreadsSlots.";
                return $"No primary is removed: {full.Member.Name} could receive {Words.Bytes(incoming)}, but its used and resident "
                    + $"memory leave room for {Words.Bytes(Math.Max(0, FreeBytes(full)))}.{remedy}";
            }
        }

        return null;
    }

    private static long FreeBytes(FleetNode server) => Math.Min(
        (long)(ResidentMemory.MostFull * server.Member.Capacity.MemoryBytes) - server.Use.MemoryBytes,
        server.Account?.Resident?.FreeBytes ?? long.MaxValue);
}
