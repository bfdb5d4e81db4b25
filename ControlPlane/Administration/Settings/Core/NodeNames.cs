using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Administration.Settings.Core;

/// <summary>Finds the node that an operator has named.</summary>
internal static class NodeNames
{
    private const int MaxListed = 8;

    /// <summary>The nodes with this name, or else those with this id or address. Only an address can match several.</summary>
    public static IReadOnlyList<FleetNode> Match(string name, FleetState cluster)
    {
        // A failed server can keep the address that is now its successor's name.
        if (cluster.Nodes.FirstOrDefault(node => node.Member.Name == name) is { } named)
        {
            return [named];
        }

        return [.. cluster.Nodes.Where(node => OtherNamesOf(node).Contains(name, StringComparer.OrdinalIgnoreCase))];
    }

    /// <summary>Why a name does not match exactly one node, with the remedy.</summary>
    public static string WhyUnresolved(string name, FleetState cluster)
    {
        if (Match(name, cluster) is { Count: > 1 } several)
        {
            return $"\"{name}\" is the address of {several.Count} nodes. Use one of their ids: {Listed(several.Select(IdOf))}.";
        }

        if (name.StartsWith("s-", StringComparison.Ordinal) && ShardId.TryParse(name, out var id) && cluster.Map.Find(id) is { } shard)
        {
            var members = cluster.Nodes.Where(node => shard.Replicas.Contains(node.Id)).Select(node => node.Member.Name);
            return $"\"{name}\" is a shard, not a node. Name its nodes instead: {Listed(members)}.";
        }

        // The likeliest mistake is another spelling of the host, so nodes on the same port come first.
        var port = name[Math.Max(0, name.LastIndexOf(':'))..];
        var names = cluster.Nodes.Select(node => node.Member.Name).OrderBy(known => !known.EndsWith(port, StringComparison.Ordinal));
        return $"There is no node \"{name}\". Use a node's id, or one of {Listed(names)}.";
    }

    /// <summary>The id as the cluster's own tools show it.</summary>
    public static string IdOf(FleetNode node) => node.ServerId.Length > 0 ? node.ServerId : node.Id.ToString();

    /// <summary>Replaces node ids by names. The planner's rules know nodes only by id.</summary>
    public static string In(string text, FleetState cluster) =>
        cluster.Nodes.Aggregate(text, (named, node) => named.Replace(node.Id.ToString(), node.Member.Name, StringComparison.Ordinal));

    private static IEnumerable<string> OtherNamesOf(FleetNode node) =>
        [.. node.Aliases, node.Member.Addresses.Endpoint(node.Member.Addresses.ClientPort), IdOf(node), node.Id.ToString()];

    private static string Listed(IEnumerable<string> names)
    {
        var all = names.ToList();
        var listed = string.Join(", ", all.Take(MaxListed));
        return all.Count > MaxListed ? $"{listed} and {all.Count - MaxListed} more" : listed;
    }
}
