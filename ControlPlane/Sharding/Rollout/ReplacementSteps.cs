using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Rollout;

/// <summary>What is next for a replacement of a replica.</summary>
internal enum ReplacementStep
{
    /// <summary>It is asked for.</summary>
    Begin,

    /// <summary>It is under way.</summary>
    Wait,

    /// <summary>The new replica stands in the old one's place.</summary>
    Done,

    /// <summary>It was taken back.</summary>
    Cancelled,

    /// <summary>The cluster does not name it: its snapshot is older than the question, or it has forgotten it.</summary>
    Missing,
}

/// <summary>Decides by the cluster's snapshot how far a replacement of a replica is. Pure.</summary>
internal static class ReplacementSteps
{
    /// <summary>The next step.</summary>
    /// <param name="change">Id of its change as the cluster answered; 0 where it was not asked for.</param>
    public static ReplacementStep Next(FleetState state, ReplicaReplacement replacement, long change)
    {
        // Also after a crash between the question and its note, and where the cluster was quicker.
        var stands = state.Map.Find(replacement.Shard) is { } shard && shard.Replicas.Contains(replacement.To) && !shard.Replicas.Contains(replacement.From);
        if (change == 0)
        {
            return stands ? ReplacementStep.Done : ReplacementStep.Begin;
        }

        return state.ReplicaChanges.FirstOrDefault(c => c.Id == (ulong)change)?.Phase switch
        {
            ReplicaPhase.Done => ReplacementStep.Done,
            ReplicaPhase.Cancelled => ReplacementStep.Cancelled,
            null => stands ? ReplacementStep.Done : ReplacementStep.Missing,
            _ => ReplacementStep.Wait,
        };
    }
}
