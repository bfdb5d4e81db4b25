using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;

namespace ShardConsole.ControlPlane.Administration.Settings.Core;

/// <summary>Finds the entries of "servers" that match no server, and so have no effect.</summary>
internal static class ServerTargets
{
    /// <summary>Validates an entry that is submitted. Returns "field: problem", or null.</summary>
    /// <remarks>A name that is stored already passes, so that a server that has gone blocks no other change.</remarks>
    public static string? Problem(ServerRule rule, IReadOnlyList<ServerRule> stored, FleetState cluster)
    {
        if (stored.Any(other => other.Name == rule.Name))
        {
            return null;
        }

        return WhyUnmatched(rule, cluster) is { } reason ? $"name: {reason}" : null;
    }

    /// <summary>Describes each entry that matches no server, with the remedy.</summary>
    public static IReadOnlyList<string> Unmatched(IReadOnlyList<ServerRule> rules, FleetState cluster) =>
        [.. rules.Select(rule => WhyUnmatched(rule, cluster)).OfType<string>().Select(reason => $"servers: {reason}")];

    private static string? WhyUnmatched(ServerRule rule, FleetState cluster)
    {
        // Before the first poll, no entry can be judged.
        if (cluster.Nodes.Count == 0)
        {
            return null;
        }

        // Only Valkey and Redis servers have aliases.
        var addresses = cluster.Nodes.SelectMany(node => node.Aliases).ToList();
        if (addresses.Count == 0)
        {
            return $"\"{rule.Name}\" has no effect on ShardConsole's own nodes. Remove it, and use a node's --cpu-millicores, "
                + "or --node-cpu for local nodes.";
        }

        if (addresses.Exists(rule.Matches))
        {
            return null;
        }

        return $"\"{rule.Name}\" matches no server. Use an address such as {addresses[0]} or a pattern with *, "
            + "or leave the entry out until its server has joined.";
    }
}
