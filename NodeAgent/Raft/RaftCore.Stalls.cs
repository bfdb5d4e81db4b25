namespace ShardConsole.NodeAgent.Raft;

/// <summary>Replicas that are alive, but too busy to send or answer heartbeats.</summary>
internal sealed partial class RaftCore
{
    /// <summary>
    /// A peer's process is running, but its driver is stalled. Its followers postpone their campaigns, and its leader counts it as active.
    /// Only timeouts are delayed: no lease, promise or read is extended, so safety does not depend on the report being true.
    /// </summary>
    /// <param name="maxSilenceMs">A leader that was last heard this long ago is no longer waited for.</param>
    public void ReportStall(ulong peer, long now, long maxSilenceMs)
    {
        Observe(now);
        if (Role == RaftRole.Leader)
        {
            peers.Find(peer)?.RecentlyActive = true;
        }
        else if (Leader == peer && campaignsSoon == 0 && clock < heardAt + maxSilenceMs)
        {
            electionElapsed = 0;
        }
    }
}
