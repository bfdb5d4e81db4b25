using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>An earlier plan that keeps the planner from offloading a node on its own.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="IsMiss">
/// The plan missed its promise on the node, so the next one needs a person. Otherwise the next one waits until its effect is measured.
/// </param>
internal sealed record Restraint(NodeId Node, string Name, string Plan, bool IsMiss)
{
    /// <summary>A full node waits for this share of the settling time, which is enough to see that it is still full.</summary>
    private const double FullNodeShare = 0.2;

    /// <summary>On a fast clock, a plan waits no longer than this for the measurement.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(5);

    /// <summary>Whether the next plan for a node has to wait until the effect of the last one is measured.</summary>
    /// <param name="changedAt">When an action last started or ended on the node; now while one offloads it; null if none has.</param>
    /// <param name="plannedAt">When the last plan ended, or else started. Plans for other nodes wait too, so that they come as one.</param>
    /// <param name="isDisputed">Its measured load contradicts the promise, and may turn out to be a miss.</param>
    public static bool IsSettling(
        MemberLoad node, DateTimeOffset? changedAt, DateTimeOffset plannedAt, bool isDisputed, PromiseSample sample)
    {
        var load = node.BaseMillicores + sample.Hosted[node.Member.Id].Sum(held => sample.Cpu.Of(held.Role, held.Segment) ?? 0);
        return isDisputed || IsSettling(node, load, sample.Now - changedAt, sample.Now - plannedAt, sample.Settling);
    }

    /// <param name="load">The node's measured millicores.</param>
    public static bool IsSettling(MemberLoad node, double load, TimeSpan? sinceChange, TimeSpan? sincePlan, TimeSpan settling)
    {
        var isFull = node.Member.Capacity.CpuMillicores is > 0 and var capacity && load > PlanLimits.Full * capacity;
        var wait = settling < LongestWait ? settling : LongestWait;
        return isFull ? sinceChange < FullNodeShare * wait : sinceChange < wait || sincePlan < wait;
    }
}
