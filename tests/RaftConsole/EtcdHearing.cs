using ShardConsole.NodeAgent.Raft;

namespace ShardConsole.RaftConsole;

/// <summary>
/// Messages as etcd's replicas take them. The cores of this product know and do a little more, for clusters that must help themselves; a script that was recorded with etcd
/// has to end alike all the same.
/// </summary>
internal static class EtcdHearing
{
    /// <summary>What <paramref name="core"/> is to be told of <paramref name="message"/>; null: nothing.</summary>
    public static RaftMessage? Of(RaftMessage message, RaftCore core) => message switch
    {
        // Only a script sends one to a leader.
        SnapshotRequest when core.Role == RaftRole.Leader && core.Term == message.Term => null,

        // Here the entries behind a snapshot may still add its receiver; there it is refused.
        SnapshotRequest m when !m.Mark.Configuration.Contains(m.To) => m with { Mark = SnapshotMark.None },

        // Here a replica that was removed disturbs nobody; there its higher term counts, whatever else it says.
        AppendResponse or HeartbeatResponse or VoteResponse or PreVoteResponse { Rejected: true }
            when message.Term > core.Term && !core.Configuration.Contains(message.From) => new AppendResponse(core.Id, core.Id, message.Term, 0, true, 0, 0),

        // There votes do not say what is committed.
        VoteResponse m => m with { Commit = 0, CommitTerm = 0 },
        PreVoteResponse m => m with { Commit = 0, CommitTerm = 0 },
        _ => message,
    };
}
