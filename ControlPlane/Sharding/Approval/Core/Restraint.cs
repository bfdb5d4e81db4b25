using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>An earlier plan that keeps the planner from offloading a node on its own.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="IsMiss">
/// The plan missed its promise on the node, so the next one needs a person. Otherwise the next one waits until its effect is measured.
/// </param>
internal sealed record Restraint(NodeId Node, string Name, string Plan, bool IsMiss);
