using ShardConsole.ControlPlane.Contracts.Incidents;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

/// <summary>Which conditions on different servers can be one story.</summary>
internal static class Explanations
{
    private static readonly ConditionRule[] Echoes =
    [
        ConditionTable.ClusterUnreachable, ConditionTable.ShardsUnavailable, ConditionTable.UnderReplicated, ConditionTable.NoMetaLeader,
        ConditionTable.ClusterFail, ConditionTable.SlotsUnowned, ConditionTable.TooFewReplicas, ConditionTable.LinkDown,
        ConditionTable.BusUnreachable, ConditionTable.ClientErrors, ConditionTable.ReplicaErrors, ConditionTable.NodeFault,
    ];

    /// <summary>Whether another server's failure can cause it.</summary>
    public static bool IsEcho(ConditionRule rule) => Echoes.Contains(rule);

    /// <summary>Both are of one group. Load and memory spread over servers, but a failure shows elsewhere only as an echo.</summary>
    public static bool AreRelated(ConditionRule one, ConditionRule other) =>
        one == other || one.Group != CauseGroup.Availability || CanExplain(one, other) || CanExplain(other, one);

    private static bool CanExplain(ConditionRule cause, ConditionRule effect) =>
        IsEcho(effect) && (cause.Harm == ClientHarm.Fault || IsEcho(cause));
}
