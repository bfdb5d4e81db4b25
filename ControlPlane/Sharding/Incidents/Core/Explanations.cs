using ShardConsole.ControlPlane.Contracts.Incidents;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

/// <summary>Which conditions of one group can be one story.</summary>
internal static class Explanations
{
    /// <summary>Any server's failure can cause these.</summary>
    private static readonly ConditionRule[] ClusterEchoes =
    [
        ConditionTable.ClusterUnreachable, ConditionTable.ShardsUnavailable, ConditionTable.UnderReplicated, ConditionTable.NoMetaLeader,
        ConditionTable.ClusterFail, ConditionTable.SlotsUnowned, ConditionTable.BusUnreachable, ConditionTable.ClientErrors,
        ConditionTable.ReplicaErrors,
    ];

    /// <summary>Only a failure in their own shard can cause these.</summary>
    private static readonly ConditionRule[] ShardEchoes =
        [ConditionTable.TooFewReplicas, ConditionTable.LinkDown, ConditionTable.NodeFault, ConditionTable.FullSyncs];

    /// <summary>Their cause stays on its server.</summary>
    private static readonly ConditionRule[] Local =
        [ConditionTable.HotKey, ConditionTable.Throttled, ConditionTable.KeylessLoad, ConditionTable.ClientBuffers];

    /// <summary>Whether one can explain the other.</summary>
    public static bool AreRelated(Condition one, IncidentCondition stored, Observation seen)
    {
        var other = ConditionTable.Of(stored.Kind);
        var isOneServer = one.Subject == stored.Subject || one.Subject.Length == 0 || stored.Subject.Length == 0;

        // Load and data spread over the servers, and pass from one to another with their slots.
        if (one.Group != CauseGroup.Availability)
        {
            return isOneServer || !(Local.Contains(one.Rule) || Local.Contains(other));
        }

        if (isOneServer && (one.Rule == other || Leads(one.Rule, other) || Leads(other, one.Rule)))
        {
            return true;
        }

        var isOneShard = isOneServer || seen.ShareShard(one.Subject, stored.Subject);
        if (!isOneShard && (one.IsLocal || stored.IsLocal))
        {
            return false;
        }

        return Spreads(one.Rule, other, isOneShard) || Spreads(other, one.Rule, isOneShard);
    }

    public static bool IsClusterEcho(ConditionRule rule) => ClusterEchoes.Contains(rule);

    private static bool IsEcho(ConditionRule rule) => ClusterEchoes.Contains(rule) || ShardEchoes.Contains(rule);

    private static bool Leads(ConditionRule cause, ConditionRule effect) => cause == ConditionTable.LimitNear
        ? effect == ConditionTable.ConnectionLimit || effect == ConditionTable.NodeFault : Interrupts(cause) && Interrupts(effect);

    private static bool Spreads(ConditionRule cause, ConditionRule effect, bool isOneShard)
    {
        if (isOneShard)
        {
            // A second failure in a shard is an outage because of the first.
            return Interrupts(cause) && (IsEcho(effect) || (cause == effect && cause.Harm == ClientHarm.Fault));
        }

        // Error replies cause nothing elsewhere.
        var isErrors = cause == ConditionTable.ClientErrors || cause == ConditionTable.ReplicaErrors;
        return ClusterEchoes.Contains(effect) && !isErrors && (cause == ConditionTable.ServerDown || ClusterEchoes.Contains(cause));
    }

    private static bool Interrupts(ConditionRule rule) => rule.Harm == ClientHarm.Fault || rule == ConditionTable.Stalls || IsEcho(rule);
}
