using ShardConsole.NodeAgent.Raft;

namespace ShardConsole.RaftConsole;

/// <summary>etcd's names of messages.</summary>
internal static class MessageNames
{
    public static readonly IReadOnlyList<string> All =
    [
        "MsgApp", "MsgAppResp", "MsgVote", "MsgVoteResp", "MsgPreVote", "MsgPreVoteResp", "MsgHeartbeat", "MsgHeartbeatResp", "MsgSnap", "MsgTimeoutNow", "MsgProp",
        "MsgTransferLeader", "MsgReadIndex", "MsgReadIndexResp",
    ];

    /// <summary>Whether a message has that name; null: any has.</summary>
    public static bool Is(string? name, RaftMessage message) => name is null || name == message switch
    {
        AppendRequest => "MsgApp",
        AppendResponse => "MsgAppResp",
        VoteRequest => "MsgVote",
        VoteResponse => "MsgVoteResp",
        PreVoteRequest => "MsgPreVote",
        PreVoteResponse => "MsgPreVoteResp",
        HeartbeatRequest => "MsgHeartbeat",
        HeartbeatResponse => "MsgHeartbeatResp",
        SnapshotRequest => "MsgSnap",
        ForwardedProposal => "MsgProp",
        ForwardedTransfer => "MsgTransferLeader",
        ForwardedRead => "MsgReadIndex",
        ReadAnswer => "MsgReadIndexResp",
        _ => "MsgTimeoutNow",
    };
}
