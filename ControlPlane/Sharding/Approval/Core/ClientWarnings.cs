using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>Warns of the state that a Valkey or Redis source keeps for its clients, and that no move carries along.</summary>
internal static class ClientWarnings
{
    public static IEnumerable<string> Of(Plan plan, FleetState state)
    {
        var pairs = plan.Moves.Select(move => (From: state.Find(state.LeaderOf(move.From)), To: state.Find(state.LeaderOf(move.To))))
            .DistinctBy(pair => (pair.From?.Id, pair.To?.Id)).ToList();
        if (plan.Resize is { } resize && resize.To > resize.From)
        {
            var primaries = state.Nodes.Where(node => node.Replicas.Any(FleetNode.Leads));
            pairs.AddRange(primaries.Select(node => ((FleetNode?)node, (FleetNode?)null)));
        }

        static long Missing((FleetNode? From, FleetNode? To) pair) =>
            (pair.From?.ClientState?.CalledScripts ?? 0) - (pair.To?.ClientState?.CachedScripts ?? 0);
        if (pairs.Where(pair => Missing(pair) > 0).OrderByDescending(Missing).FirstOrDefault() is ({ } source, var target))
        {
            var has = target is null ? "a new primary has none" : $"{target.Member.Name} has {target.ClientState?.CachedScripts ?? 0}";
            yield return $"{source.Member.Name} has {Show.Of(source.ClientState!.CachedScripts, "cached script")}, and {has}. "
                + "Most libraries send a missing script again. A client that only calls EVALSHA fails with NOSCRIPT, "
                + "so load its scripts on every primary.";
        }

        if (pairs.Find(pair => pair.From?.ClientState?.ShardChannels > 0).From is { } subscribed)
        {
            yield return $"{subscribed.Member.Name} has subscribers of sharded channels. Those of the moved slots are unsubscribed, "
                + "and miss messages until they subscribe on the target.";
        }
    }
}
