using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning.Explaining;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>Finds replicas that could not keep their shard's data. A replica ignores its maxmemory until it is promoted.</summary>
internal static class ReplicaMemory
{
    /// <summary>A replica that evicts by itself stays just below its limit.</summary>
    private const double FullRatio = 0.99;

    /// <summary>The buffers of a full cache and of its replica differ by less than this.</summary>
    private const double Tolerance = 1.1;

    /// <summary>Null unless the server is a replica whose promotion would evict keys or refuse writes now.</summary>
    public static string? WhyTooSmall(Server replica, Topology topology)
    {
        if (replica.Now?.Info is not { } info || PrimaryOf(replica, topology) is not { } primary)
        {
            return null;
        }

        var limit = info.Number("maxmemory");
        if (limit == 0 || info.UsedMemory < FullRatio * limit)
        {
            return null;
        }

        var hasLowerLimit = IsLower(limit, primary);
        var isLarger = info.UsedMemory > Tolerance * Math.Max(limit, primary.UsedMemory);
        if (!hasLowerLimit && !isLarger)
        {
            return null;
        }

        var needed = Math.Max(info.UsedMemory, primary.UsedMemory);
        var harm = info.Evictable == 0
            ? "refuse writes with OOM"
            : $"evict about {Words.Percent(Math.Max(0, 1 - ((double)limit / needed)))} of the data";
        var problem = $"The shard's data takes {Words.Bytes(needed)}, and this replica's maxmemory is {Words.Bytes(limit)}. "
            + $"After a failover it would {harm}.";
        if (replica.IsManaged || !hasLowerLimit)
        {
            return $"{problem} Raise its maxmemory.";
        }

        return $"{problem} Give it its primary's limit, in its configuration file too: {replica.Run(LimitOf(primary))}";
    }

    /// <summary>The memory settings in which a replica is stricter than its primary, before they do harm.</summary>
    public static IEnumerable<Finding> Differences(Server replica, Topology topology)
    {
        if (replica.Now?.Info is not { } info || PrimaryOf(replica, topology) is not { } primary || info.Number("maxmemory") == 0)
        {
            yield break;
        }

        var limit = info.Number("maxmemory");
        if (IsLower(limit, primary) && WhyTooSmall(replica, topology) is null)
        {
            yield return new Finding(
                FindingLevel.Risk, $"Its maxmemory of {Words.Bytes(limit)} is below its primary's, so a failover shrinks the shard.",
                replica.Run(LimitOf(primary)));
        }

        if (info.Evictable > primary.Evictable)
        {
            yield return new Finding(
                FindingLevel.Risk, $"After a failover, its maxmemory-policy {info["maxmemory_policy"]} evicts keys that its primary keeps.",
                replica.Run($"CONFIG SET maxmemory-policy {primary["maxmemory_policy"]}"));
        }
    }

    // The last reply counts, because the replica matters most when its primary is down.
    private static ServerInfo? PrimaryOf(Server replica, Topology topology) =>
        replica.Line.PrimaryId is { } id && topology.Owners.Contains(id)
            ? topology.Servers.FirstOrDefault(server => server.Id == id)?.Latest?.Info : null;

    private static bool IsLower(long limit, ServerInfo primary)
    {
        var theirs = primary.Number("maxmemory");
        return theirs == 0 || (primary.IsCache ? Tolerance * limit : limit) < theirs;
    }

    private static string LimitOf(ServerInfo primary) => $"CONFIG SET maxmemory {primary.Number("maxmemory")}";
}
