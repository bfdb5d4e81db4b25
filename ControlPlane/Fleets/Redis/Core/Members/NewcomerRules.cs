using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Members;

/// <summary>Inspects a provisioned server before it joins.</summary>
internal static class NewcomerRules
{
    /// <summary>Every primary counts as the median one, so a newcomer needs nearly the memory of the smallest.</summary>
    private const double MinMemoryShare = 0.9;

    /// <summary>The checks of a move that waiting cannot mend. They would otherwise refuse the fill, after the join.</summary>
    private static readonly Func<PairCase, IEnumerable<Objection?>>[] MoveRules =
    [
        CompatibilityRules.Version, CompatibilityRules.Modules, CompatibilityRules.Functions, CompatibilityRules.AllUsers,
        CompatibilityRules.Databases, CompatibilityRules.EvictionPolicy, SettingRules.Alike,
    ];

    /// <summary>Why a server may be in use, and must not be touched; null if it is new and empty.</summary>
    public static string? WhyUsed(string name, NodeSnapshot server, Topology cluster) =>
        cluster.Servers.Any(s => s.Id == server.Self.Id) ? $"{name} is already a member of the cluster."
        : server.View.Length > 1 ? $"{name} belongs to another cluster, or did and has its nodes.conf."
        : server.Info.Keys > 0 ? $"{name} has {Show.Of(server.Info.Keys, "key")}. A new server needs an empty data folder."
        : server.Self.Slots.Count > 0 ? $"{name} owns slots. A new server needs an empty data folder."
        : null;

    /// <summary>Why a server could not stand in for the cluster's primaries; null if it could.</summary>
    public static string? WhyUnlike(string name, NodeSnapshot server, Topology cluster, MovePolicy policy)
    {
        var primaries = cluster.Servers.Where(s => s.Now is not null && cluster.Owners.Contains(s.Id)).ToList();
        var newcomer = new RedisShard(default, new Server(server.Self, name, server), []);

        var pairs = primaries.Select(primary => new PairCase(cluster, policy, new(default, primary, []), newcomer));
        return WhyOtherSettings(name, server.Info, primaries.ConvertAll(primary => primary.Now!.Info))
            ?? (server.Users is null && primaries.Exists(primary => primary.Now!.Users is not null)
                ? $"{name} refuses ACL LIST, unlike the cluster's primaries. Give its users the same rights." : null)
            ?? (server.Setup.Settings is null && primaries.Exists(primary => primary.Now!.Setup.Settings is not null)
                ? $"{name} refuses CONFIG GET, unlike the cluster's primaries. Give its users the same rights." : null)
            ?? pairs.SelectMany(pair => MoveRules.SelectMany(rule => rule(pair)))
                .FirstOrDefault(objection => objection is not null)?.Reason;
    }

    private static string? WhyOtherSettings(string name, ServerInfo info, List<ServerInfo> primaries) =>
        primaries.Count == 0 ? null
        : primaries.Find(primary => primary.IsValkey != info.IsValkey) is { } other
            ? $"{name} runs {info.Version}, and the cluster {other.Version}."
        : primaries.Exists(primary => primary["aof_enabled"] == "1") && info["aof_enabled"] != "1"
            ? $"{name} has no AOF, unlike the cluster's primaries."
        : primaries.Min(primary => primary.Number("maxmemory")) is > 0 and var limit && info.Number("maxmemory") == 0
            ? $"{name} has no maxmemory, and the cluster's primaries have {Words.Bytes(limit)} or more. Give it the same."
        : primaries.Min(primary => primary.MemoryLimit) is var least && info.MemoryLimit < MinMemoryShare * least
            ? $"{name} has a memory limit of {Words.Bytes(info.MemoryLimit)}, and the cluster's primaries have {Words.Bytes(least)} "
                + "or more. Give it the same maxmemory."
        : primaries.TrueForAll(primary => primary["maxmemory_policy"] != info["maxmemory_policy"])
            ? $"{name} has maxmemory-policy {info["maxmemory_policy"]}, and the cluster {primaries[0]["maxmemory_policy"]}. "
                + "Give it the same."
        : null;
}
