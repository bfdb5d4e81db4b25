using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Sharding.Health.Core;

/// <summary>Derives the cluster's health from one snapshot, for every kind of fleet.</summary>
internal static class HealthCheck
{
    /// <param name="isResponding">A node responded recently. Otherwise the snapshot is stale and every node counts as down.</param>
    /// <param name="stalls">What the probes show.</param>
    public static ClusterHealth Of(FleetState state, FleetCapabilities can, bool isResponding, params IReadOnlyList<Condition> stalls)
    {
        if (state.Map.SegmentCount == 0)
        {
            return ClusterHealth.Unknown with { Conditions = [HealthConditions.Unreachable(state)] };
        }

        var up = state.Nodes.Where(n => n.RefusesPolls || (isResponding && n.IsRunning)).ToDictionary(n => n.Id);
        var usable = up.Values.Where(n => !n.Problems.Any(p => p.IsFault)).ToDictionary(n => n.Id);
        var down = state.Nodes.Where(n => !up.ContainsKey(n.Id)).ToList();
        var owners = state.Map.Owners.Distinct().ToHashSet();
        var expectedCopies = can.HasPrimaries ? CopiesBeforeFailover(state, down) : 0;
        var shards = state.Map.Shards
            .Select(s => (s.Id, Status: can.HasPrimaries ? OfPrimary(s, usable, expectedCopies) : OfGroup(s, state, can, usable)))
            .Where(s => s.Status != ClusterStatus.Ok)
            .ToDictionary(s => s.Id, s => owners.Contains(s.Id) ? s.Status : ClusterStatus.Degraded);
        var health = new ClusterHealth(ClusterStatus.Ok, "", down.Count, shards);
        var hasMetaLeader = can.HasPrimaries || state.ActingMetaLeader is not null;
        var alerts = NodeAlerts.Of(state.Nodes.Where(n => up.ContainsKey(n.Id))).Where(alert => alert.Impact != Impact.None).ToList();
        alerts.AddRange(stalls.Where(c => c.Impact != Impact.None).Select(c => new FleetAlert(c.Title, c.Evidence, c.Impact)));
        List<string> reasons = [.. ShardReasons(health, state.Map.Shards.Length), .. NodeReasons(up.Count, down, alerts)];
        if (!hasMetaLeader && health.ShardsUnavailable == 0)
        {
            reasons.Add("The meta group has no leader, so migrations and membership changes wait.");
        }

        var conditions = up.Count == 0 ? [HealthConditions.Unreachable(state)] : HealthConditions.Of(state, can, health, down);
        conditions.AddRange(stalls);
        return health with
        {
            Conditions = conditions,
            Status = conditions.Select(condition => condition.Impact).DefaultIfEmpty().Max() switch
            {
                Impact.Outage => ClusterStatus.Down,
                Impact.Degraded => ClusterStatus.Degraded,
                _ => ClusterStatus.Ok,
            },
            Reason = string.Join(' ', reasons),
            Remedy = alerts.FirstOrDefault()?.Detail ?? "",
            Causes = [.. alerts.Select(alert => alert.Title)],
            IsTotalOutage = health.ShardsUnavailable == owners.Count,
        };
    }

    /// <summary>A Raft group serves while a majority of its replicas can write and one of them leads.</summary>
    private static ClusterStatus OfGroup(ShardInfo shard, FleetState state, FleetCapabilities can, Dictionary<NodeId, FleetNode> usable)
    {
        // A real node omits a replica that is damaged or has stopped. A simulated node lists none until its first load report.
        // A replica that knows no leader is cut off from its group.
        var working = shard.Replicas.Count(id => usable.TryGetValue(id, out var node)
            && (!can.ServesClients || node.Replicas.Any(r => r.Shard == shard.Id && !r.Leader.IsNone)));
        var isLed = !can.ServesClients || (state.ClaimedLeaderOf(shard.Id) is { } leader && usable.ContainsKey(leader));
        return 2 * working <= shard.Replicas.Length || !isLed ? ClusterStatus.Down
            : working < shard.Replicas.Length ? ClusterStatus.Degraded : ClusterStatus.Ok;
    }

    private static ClusterStatus OfPrimary(ShardInfo shard, Dictionary<NodeId, FleetNode> usable, int expectedCopies) =>
        !usable.ContainsKey(shard.PreferredLeader) ? ClusterStatus.Down
        : shard.Replicas.Count(usable.ContainsKey) < Math.Max(shard.Replicas.Length, expectedCopies) ? ClusterStatus.Degraded
        : ClusterStatus.Ok;

    /// <summary>A failed-over primary belongs to no shard. While it is down, the largest shard sets the expectation.</summary>
    private static int CopiesBeforeFailover(FleetState state, List<FleetNode> down) =>
        down.Exists(node => !state.Map.Shards.Any(s => s.Replicas.Contains(node.Id))) ? state.Map.Shards.Max(s => s.Replicas.Length) : 0;

    private static IEnumerable<string> ShardReasons(ClusterHealth health, int total)
    {
        (int Count, string State)[] counts =
            [(health.ShardsUnavailable, "unavailable"), (health.ShardsUnderReplicated, "under-replicated")];
        return counts.Where(c => c.Count > 0)
            .Select(c => $"{c.Count} of {total} {(total == 1 ? "shard" : "shards")} {(c.Count == 1 ? "is" : "are")} {c.State}.");
    }

    private static IEnumerable<string> NodeReasons(int up, List<FleetNode> down, List<FleetAlert> alerts)
    {
        if (down.Count > 0)
        {
            yield return up == 0 ? "No node responds."
                : down.Count == 1 ? $"Node {NodeAlerts.Names(down)} is down." : $"Nodes {NodeAlerts.Names(down)} are down.";
        }

        foreach (var alert in alerts)
        {
            yield return $"{alert.Title}.";
        }
    }
}
