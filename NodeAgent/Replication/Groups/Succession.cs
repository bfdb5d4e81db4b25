using ShardConsole.NodeAgent.Raft;

namespace ShardConsole.NodeAgent.Replication.Groups;

internal static class Succession
{
    /// <summary>Starts a leadership transfer to the most up-to-date eligible voter, unless one is in progress.</summary>
    /// <returns>False if this replica does not lead, or no peer can take over.</returns>
    /// <param name="mustLeave">This replica cannot serve at all, so any voter will do if none is eligible.</param>
    public static bool Begin(RaftCore core, long now, Func<ulong, bool> isEligible, bool mustLeave = false)
    {
        if (core.Role != RaftRole.Leader)
        {
            return false;
        }

        var next = core.Status().Peers
            .Where(peer => peer.Id != core.Id && peer is { Learner: false, RecentlyActive: true } && (mustLeave || isEligible(peer.Id)))
            .MaxBy(peer => (isEligible(peer.Id), peer.Match));
        if (next is not null && core.TransferTarget == 0)
        {
            core.TransferLeadership(next.Id, now);
        }

        return next is not null;
    }
}
