using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>A member's lifecycle stage.</summary>
internal enum MemberStage
{
    /// <summary>Gossip knows it; it waits to be taken in.</summary>
    Joining,

    /// <summary>A member that holds no replica yet.</summary>
    Empty,

    /// <summary>It is getting replicas.</summary>
    Filling,

    /// <summary>It holds replicas.</summary>
    Serving,

    /// <summary>Its replicas and leaders go to others.</summary>
    Draining,

    /// <summary>It holds nothing any more and may leave.</summary>
    Drained,

    /// <summary>It was a member and still runs.</summary>
    Left,
}

/// <summary>The progress of a drain or a fill.</summary>
/// <param name="What">"drain" or "fill".</param>
/// <param name="Groups">Affected groups, including the meta group.</param>
/// <param name="Done">Groups that are finished.</param>
/// <param name="UnderWay">Groups whose replicas are being changed.</param>
/// <param name="Waiting">What it is waiting for; empty if unknown.</param>
/// <param name="BeganAt">Real time; null if unknown.</param>
/// <param name="By">Who requested it; empty if unknown.</param>
/// <param name="ThenLeave">Whether the member is removed once it is drained.</param>
internal sealed record MemberProgress(string What, int Groups, int Done, int UnderWay, string Waiting, DateTimeOffset? BeganAt, string By, bool ThenLeave)
{
    /// <summary>Progress, 0..1.</summary>
    public double Ratio => Groups == 0 ? 1 : Math.Clamp((double)Done / Groups, 0, 1);
}

/// <summary>A member, or a node that is known only through gossip.</summary>
/// <param name="State">"alive", "suspect", "dead" or "unknown".</param>
/// <param name="SuspectedBy">Names of nodes that consider it suspect or dead.</param>
/// <param name="Incarnation">Its gossip incarnation number, which grows with each restart and each refuted suspicion; 0 if unknown.</param>
/// <param name="RoundTripMicros">Median round-trip time to and from it, in microseconds; 0 if not measured.</param>
/// <param name="RoundTrips">Round-trip times that it measured, in microseconds, by peer name.</param>
/// <param name="Replicas">Its number of replicas, including one of the meta group.</param>
/// <param name="Leads">Shards that it leads.</param>
/// <param name="InMetaGroup">Whether it has a replica of the meta group.</param>
/// <param name="LeadsMetaGroup">Whether it leads the meta group.</param>
/// <param name="Share">Its fair share of replicas.</param>
/// <param name="Progress">Progress of its drain or fill; null if neither is running.</param>
/// <param name="HeardAt">When it was last seen, in real time; null if never.</param>
internal sealed record MemberRow(
    NodeId Id, string Name, string Zone, string Address, NodeHealth State, MemberStage Stage, IReadOnlyList<string> SuspectedBy, ulong Incarnation, int RoundTripMicros,
    IReadOnlyDictionary<string, int> RoundTrips, int Replicas, int Leads, bool InMetaGroup, bool LeadsMetaGroup, int Share, string Version, MemberProgress? Progress, DateTimeOffset? HeardAt)
{
    /// <summary>Replicas of shards alone, to be held against <see cref="Share"/>.</summary>
    internal int ShardReplicas => Replicas - (InMetaGroup ? 1 : 0);
}

/// <summary>A replica of a group.</summary>
/// <param name="Role">"leader", "follower", "learner" …; "unknown" if the node does not report.</param>
/// <param name="Lag">Log entries by which it trails its leader; -1 if unknown.</param>
internal sealed record ReplicaRow(NodeId Node, string Name, string Zone, NodeHealth State, ReplicaRole Role, bool IsPreferredLeader, ulong Applied, long Lag);

/// <summary>A replica change, with node names.</summary>
/// <param name="Group">"s-07", or "meta".</param>
/// <param name="From">Names of nodes that lose a replica.</param>
/// <param name="To">Names of nodes that get a replica.</param>
/// <param name="Ratio">Progress by phase, 0..1.</param>
internal sealed record ReplicaChangeRow(
    ulong Id, string Group, IReadOnlyList<string> From, IReadOnlyList<string> To, ReplicaPhase Phase, bool IsCancelled, double Ratio, string Waiting, string By, string Reason,
    DateTimeOffset BeganAt, DateTimeOffset? EndedAt, ReplicaChangeStatus Status);

/// <summary>The replicas and leaders that would fill a member to its fair share. It moves no segments.</summary>
/// <param name="Kind">"membership".</param>
/// <param name="Bytes">Bytes to copy.</param>
/// <param name="Shares">Replicas and leaders of each member before and after, by name.</param>
internal sealed record MembershipPlan(string Kind, NodeId Node, string Name, IReadOnlyList<MembershipMove> Moves, long Bytes, IReadOnlyList<MemberShare> Shares);

/// <summary>A replica that moves from one member to another.</summary>
/// <param name="TakesLead">Whether the new replica becomes the leader.</param>
internal sealed record MembershipMove(ShardId Shard, string From, string To, bool TakesLead, long Bytes, string Reason);

/// <summary>What a member holds before and after a plan.</summary>
internal sealed record MemberShare(string Name, int ReplicasBefore, int ReplicasAfter, int LeadsBefore, int LeadsAfter);

/// <summary>How to add a node.</summary>
/// <param name="CanStart">Whether the control plane can start a node itself, with POST /members.</param>
/// <param name="Command">The shell command that starts a node on another machine. It needs the cluster key file there, or a token from POST /join-tokens. Empty for a simulated cluster.</param>
internal sealed record JoinHelp(bool CanStart, string Command);

/// <summary>A new join token. It is returned only once.</summary>
/// <param name="Id">The token's id in the audit log and the nodes' logs; not secret.</param>
/// <param name="ExpiresAt">Real time.</param>
/// <param name="Token">For --join-token, or SHARDCONSOLE_JOIN_TOKEN.</param>
/// <param name="Command">The shell command that starts a node with the token. Replace ADDRESS with the new node's IP address.</param>
internal sealed record JoinTicket(string Id, DateTimeOffset ExpiresAt, string Token, string Command);

/// <summary>The read side of members and replicas.</summary>
internal interface IMemberQueries
{
    /// <summary>Members by name, then nodes that gossip knows beside them.</summary>
    IReadOnlyList<MemberRow> Members();

    /// <summary>A member by its name or its id; null where there is none.</summary>
    MemberRow? Member(string nameOrId);

    /// <summary>Replicas of a group; null where there is no such group.</summary>
    IReadOnlyList<ReplicaRow>? Replicas(GroupId group);

    /// <summary>Changes of replicas that the cluster knows, newest first.</summary>
    IReadOnlyList<ReplicaChangeRow> ReplicaChanges();

    /// <summary>What would fill a member.</summary>
    MembershipPlan FillPlan(NodeId node);

    /// <summary>How a node is added.</summary>
    JoinHelp Join();
}

/// <summary>Issues the tokens by which new nodes get the cluster key.</summary>
internal interface IJoinDesk
{
    /// <summary>The command that starts a node with the cluster key file instead of a token; empty if no node can join.</summary>
    string KeyFileCommand();

    /// <summary>Issues one; no ticket where the outcome says why not.</summary>
    /// <param name="controlPlane">Address to which the new node is to report.</param>
    Task<(JoinTicket? Ticket, Outcome Outcome)> IssueAsync(TimeSpan life, string controlPlane, string by, CancellationToken cancellation);
}

/// <summary>What a person may do with members and replicas. Everything is audited, refusals too.</summary>
internal interface IMemberDesk
{
    /// <summary>Starts one more node of a local cluster. Id of the outcome is its name.</summary>
    Task<Outcome> AddAsync(string zone, string by, string reason, CancellationToken cancellation);

    /// <summary>Empties a member; with <paramref name="thenLeave"/> it leaves by itself when it holds nothing.</summary>
    Task<Outcome> DrainAsync(NodeId node, bool thenLeave, string by, string reason, CancellationToken cancellation);

    /// <summary>Ends a drain: what is under way goes back, what has moved stays.</summary>
    Task<Outcome> CancelDrainAsync(NodeId node, string by, string reason, CancellationToken cancellation);

    /// <summary>Lets an empty member go.</summary>
    Task<Outcome> LeaveAsync(NodeId node, string by, string reason, CancellationToken cancellation);

    /// <summary>Puts a dead member's replicas elsewhere without waiting for its grace time, and lets it go then.</summary>
    Task<Outcome> RemoveAsync(NodeId node, string by, string reason, CancellationToken cancellation);

    /// <summary>Begins the changes of the member's <see cref="IMemberQueries.FillPlan"/>.</summary>
    Task<Outcome> FillAsync(NodeId node, string by, string reason, CancellationToken cancellation);

    /// <summary>Replaces a replica; the absent node as one of the two only adds or only removes. Id of the outcome is the change's.</summary>
    Task<Outcome> ReplaceAsync(GroupId group, NodeId from, NodeId to, string by, string reason, CancellationToken cancellation);

    /// <summary>Takes a change of replicas back.</summary>
    Task<Outcome> CancelReplicasAsync(ulong change, string by, string reason, CancellationToken cancellation);
}
