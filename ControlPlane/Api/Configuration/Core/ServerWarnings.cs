using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;

namespace ShardConsole.ControlPlane.Api.Configuration.Core;

/// <summary>Finds server entries without an effect. They are no error, since an entry can be for a server that joins later.</summary>
internal static class ServerWarnings
{
    public static IReadOnlyList<string> Of(IReadOnlyList<ServerRule> rules, FleetState cluster, FleetCapabilities capabilities)
    {
        if (rules.Count > 0 && !capabilities.HasPrimaries)
        {
            return ["servers has no effect on ShardConsole's own nodes. Use a node's --cpu-millicores, or --node-cpu for local nodes."];
        }

        // Before the first poll, no entry can be judged.
        var addresses = cluster.Nodes.SelectMany(node => node.Aliases).ToList();
        return [.. rules.Where(rule => addresses.Count > 0 && !addresses.Exists(rule.Matches))
            .Select(rule => $"servers \"{rule.Name}\" matches no server. Use an address such as {addresses[0]}, or a pattern with *.")];
    }
}
