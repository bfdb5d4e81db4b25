using ShardConsole.NodeAgent.Replication.Groups;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

internal static class ReplicaRounds
{
    /// <summary>Does the raft loop's work for one replica until none is left. Every write to disk succeeds at once.</summary>
    public static void RunUntilIdle(this GroupReplica replica)
    {
        do
        {
            while (replica.Core.HasReady)
            {
                var ready = replica.Core.TakeReady();
                replica.Persisted(ready);
                replica.ApplyAll(ready.Committed);
                replica.Core.Advance(ready);
            }

            replica.AfterStep(0);
        }
        while (replica.Core.HasReady);
    }
}
