using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>What forbids a transfer of leadership, whatever the load is and however long ago the last one was.</summary>
internal static class TransferRules
{
    /// <summary>Why a member can not take over a shard's leadership, in words; null when it can.</summary>
    /// <param name="leader">Index of the member that leads it; -1 where that is no member.</param>
    /// <param name="to">Index of a member that follows it.</param>
    public static string? WhyNot(PlanningInput input, PlanConstraints constraints, ShardInfo shard, int leader, int to)
    {
        if (input.TransfersUnderWay.Any(t => t.Shard == shard.Id))
        {
            return "a leader transfer is already pending";
        }

        if (leader < 0 || input.Scores.Members[leader].Member.Id != shard.PreferredLeader)
        {
            return "its preferred leader is down and takes over again when it returns";
        }

        if (input.ReplicasChanging.Contains(shard.Id))
        {
            return "a replica change is in progress";
        }

        var (member, score) = (input.Scores.Members[to], input.Scores.Nodes[to]);
        return !member.Alive ? $"{member.Member.Name} is down"
            : input.Excluded.Contains(member.Member.Id) ? $"{member.Member.Name} is draining"
            : constraints.WhyExcluded(member.Member.Id) is { } excluded ? $"{member.Member.Name} {excluded}"
            : score.DiskHeadroom < 0 || score.NetworkHeadroom < 0 ? $"{member.Member.Name} exceeds its comfort zone for {(score.DiskHeadroom < 0 ? "disk I/O" : "network")}"
            : null;
    }
}
