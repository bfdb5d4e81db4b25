using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Requests;

/// <summary>Starts another node in a local cluster.</summary>
/// <param name="Zone">Failure zone. Default: none.</param>
/// <param name="Reason">Required. Recorded in the audit log; 1 to 1000 characters.</param>
internal sealed record AddMemberBody(string? Zone, string? Reason) : IBody;

/// <summary>Issues a join token.</summary>
/// <param name="LifeSeconds">Lifetime, 60 to 604800. Default: 3600.</param>
internal sealed record JoinTokenBody(int? LifeSeconds) : IBody;

/// <summary>Drains a member.</summary>
/// <param name="Reason">Required. Recorded in the audit log; 1 to 1000 characters.</param>
/// <param name="ThenLeave">Whether to remove the member once it is drained. Default: false.</param>
internal sealed record DrainBody(string? Reason, bool? ThenLeave = null) : IBody;

/// <summary>Changes a group's replicas. With from and to, a replica moves; with only one of them, it is removed or added.</summary>
/// <param name="From">Name or id of the member that loses its replica.</param>
/// <param name="To">Name or id of the member that gets a replica.</param>
/// <param name="Reason">Required. Recorded in the audit log; 1 to 1000 characters.</param>
internal sealed record ReplicaBody(string? From, string? To, string? Reason) : IBody;

/// <summary>Transfers a shard's leadership.</summary>
/// <param name="To">Name or id of the new leader, which must have a replica of the shard.</param>
/// <param name="Reason">Required. Recorded in the audit log; 1 to 1000 characters.</param>
internal sealed record LeaderBody(string? To, string? Reason) : IBody;

/// <summary>Starts a consistency check.</summary>
/// <param name="Shard">The shard to check. Default: all.</param>
/// <param name="Reason">Recorded in the audit log; up to 1000 characters.</param>
internal sealed record CompareBody(string? Shard, string? Reason) : IBody;
