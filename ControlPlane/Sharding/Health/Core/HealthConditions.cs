using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Sharding.Health.Core;

/// <summary>Finds the conditions of servers and shards. What only follows from another condition is left out.</summary>
internal static class HealthConditions
{
    public static Condition Unreachable(FleetState state)
    {
        var rule = ConditionTable.ClusterUnreachable;
        var reason = state.Alerts.FirstOrDefault(alert => alert.Rule == rule)?.Detail;
        return rule.On("", "The cluster does not respond", reason ?? $"No node responds. {rule.Remedy}") with
        {
            Page = reason is null ? null : new PageLink(Urls.Doctor, "Run the doctor"),
        };
    }

    /// <param name="health">With the status of each shard.</param>
    public static List<Condition> Of(FleetState state, FleetCapabilities can, ClusterHealth health, IReadOnlyList<FleetNode> down)
    {
        var downIds = down.Select(node => node.Id).ToHashSet();
        var needed = state.Map.Shards.Where(shard => health.Of(shard.Id) == ClusterStatus.Down)
            .SelectMany(shard => NeededBy(shard, downIds, can)).ToLookup(id => id);
        List<Condition> found =
        [
            .. down.Select(node => OfDown(node, down, state, can, needed[node.Id].Count())),
            .. state.Nodes.ExceptBy(downIds, node => node.Id).SelectMany(node => node.Problems, OfProblem)
                .Where(condition => condition.Rule != ConditionTable.NoFailover || down.Count == 0)
                .Where(condition => condition.Instance != NodeProblem.NoQuorum || needed.Count == 0),
        ];
        void Add(ConditionRule rule, string title, string evidence) => found.Add(rule.On("", title, $"{evidence} {rule.Remedy}"));
        string Of(int shards) => $"{shards} of {state.Map.Shards.Length}";

        var hasFault = down.Count > 0 || state.Nodes.Any(node => node.Problems.Any(problem => problem.IsFault));
        if (health.ShardsUnavailable > 0 && !found.Exists(condition => condition.Impact == Impact.Outage))
        {
            Add(ConditionTable.ShardsUnavailable, "The cluster is down", $"Unavailable shards: {Of(health.ShardsUnavailable)}.");
        }

        if (health.ShardsUnderReplicated > 0 && !hasFault)
        {
            Add(ConditionTable.UnderReplicated, "Replicas are missing", $"Under-replicated shards: {Of(health.ShardsUnderReplicated)}.");
        }

        if (!can.HasPrimaries && state.ActingMetaLeader is null && health.ShardsUnavailable == 0)
        {
            Add(ConditionTable.NoMetaLeader, "The meta group has no leader", "Migrations and membership changes wait.");
        }

        return found;
    }

    /// <summary>The nodes whose absence explains a shard's outage. A Raft group that still has a majority is only electing.</summary>
    private static List<NodeId> NeededBy(ShardInfo shard, HashSet<NodeId> down, FleetCapabilities can)
    {
        if (can.HasPrimaries)
        {
            return down.Contains(shard.PreferredLeader) ? [shard.PreferredLeader] : [];
        }

        var missing = shard.Replicas.Where(down.Contains).ToList();
        return 2 * missing.Count >= shard.Replicas.Length ? missing : [];
    }

    private static Condition OfDown(
        FleetNode node, IReadOnlyList<FleetNode> down, FleetState state, FleetCapabilities can, int unavailableShards)
    {
        var (name, rule) = (node.Member.Name, ConditionTable.ServerDown);
        var isOutage = unavailableShards > 0;
        var outage = can.HasPrimaries
            ? IncidentText.Join("Its slots are not served.", FailedReplicasOf(node, down, state))
            : $"Shards that have lost their quorum with it: {unavailableShards} of {state.Map.Shards.Length}. Their keys are not served.";
        var seen = node.HeardAt is { } at
            ? FormattableString.Invariant($"Last seen {at.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC.")
            : "It has not responded since the control plane started.";
        var error = state.Alerts.FirstOrDefault(alert => alert.Rule == rule && alert.Subject == name)?.Detail;
        var evidence = IncidentText.Join(isOutage ? outage : "", seen, error ?? rule.Remedy);
        return rule.On(name, $"Node {name} is down", evidence) with { Impact = rule.ImpactOn(ownsSlots: isOutage) };
    }

    // A replica's own condition has a long hold time, but it is why no failover ends this outage.
    private static string FailedReplicasOf(FleetNode primary, IReadOnlyList<FleetNode> down, FleetState state)
    {
        var replicas = state.Map.Shards.Where(shard => shard.PreferredLeader == primary.Id).SelectMany(shard => shard.Replicas)
            .Except([primary.Id]).ToList();
        var names = down.IntersectBy(replicas, node => node.Id).Select(node => node.Member.Name).ToList();
        if (names.Count == 0 || names.Count < replicas.Count)
        {
            return "";
        }

        return $"No replica can take over: {string.Join(" and ", names)} {(names.Count == 1 ? "is" : "are")} down too.";
    }

    private static Condition OfProblem(FleetNode node, NodeProblem problem)
    {
        var impact = NodeAlerts.ImpactOf(problem);
        var ofOwnNode = impact == Impact.None ? ConditionTable.NodeWarning : ConditionTable.NodeFault;
        ofOwnNode = problem.Title == NodeProblem.LostWrites ? ConditionTable.DataLost : ofOwnNode;
        var rule = problem.Kind is { } kind ? ConditionTable.Of(kind) : ofOwnNode;
        return rule.On(node.Member.Name, $"{problem.Title} on {node.Member.Name}", problem.Detail) with
        {
            Instance = problem.Title,
            IsLocal = problem.IsLocal,
            Impact = impact,
        };
    }
}
