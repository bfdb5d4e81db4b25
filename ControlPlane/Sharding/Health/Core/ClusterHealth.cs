using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Health.Core;

/// <summary>The health of the cluster at one moment. Immutable.</summary>
/// <param name="Reason">Sentences that name what is wrong; empty if nothing is.</param>
/// <param name="Shards">The shards that are not ok: down means unavailable, degraded means under-replicated.</param>
internal sealed record ClusterHealth(ClusterStatus Status, string Reason, int NodesDown, IReadOnlyDictionary<ShardId, ClusterStatus> Shards)
{
    /// <summary>What a notification says in place of a reason when the status returns to ok.</summary>
    public const string Recovered = "All nodes are up and all shards are fully replicated.";

    public static readonly ClusterHealth Unknown =
        new(ClusterStatus.Down, "No node has responded yet.", 0, new Dictionary<ShardId, ClusterStatus>()) { IsKnown = false };

    /// <summary>False until a node has responded.</summary>
    public bool IsKnown { get; init; } = true;

    /// <summary>The cause and the remedy of the worst problem that a node reports; empty if none does.</summary>
    public string Remedy { get; init; } = "";

    /// <summary>The titles of the alerts behind the status.</summary>
    public IReadOnlyList<string> Causes { get; init; } = [];

    /// <summary>The conditions of servers and shards. The worst one sets the status.</summary>
    public IReadOnlyList<Condition> Conditions { get; init; } = [];

    /// <summary>No shard serves, so the last measured traffic and latency no longer hold.</summary>
    public bool IsTotalOutage { get; init; }

    public int ShardsUnavailable => Shards.Values.Count(status => status == ClusterStatus.Down);

    public int ShardsUnderReplicated => Shards.Values.Count(status => status == ClusterStatus.Degraded);

    /// <summary>The same, but at best degraded while a critical incident holds that the servers' state does not show.</summary>
    public ClusterHealth With(IEnumerable<Incident> open)
    {
        // A condition that harms clients sets the status itself, and releases it before its incident closes.
        static bool Counts(IncidentCondition condition) =>
            condition.Severity == IncidentSeverity.Critical && ConditionTable.Of(condition.Kind).Harm == ClientHarm.None;

        if (Status != ClusterStatus.Ok || open.FirstOrDefault(incident => incident.Active.Any(Counts)) is not { } critical)
        {
            return this;
        }

        return this with { Status = ClusterStatus.Degraded, Reason = $"Critical incident {critical.Id} is open: {critical.Title}." };
    }

    public ClusterStatus Of(ShardId shard) => Shards.GetValueOrDefault(shard, ClusterStatus.Ok);
}
