using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

/// <summary>Which overloads the plans and resizes take care of. A plan covers only what it is expected to relieve.</summary>
/// <param name="Plans">The open ones, and those that were done so recently that the measurements do not show it yet.</param>
internal sealed record Relief(IReadOnlyList<StoredPlan> Plans, FleetState State, double ComfortZone)
{
    public static readonly Relief None = new([], FleetState.Unknown, 0);

    /// <summary>When a scale-out that is planned for later starts; null if there is none.</summary>
    public DateTimeOffset? GrowthAt { get; init; }

    /// <summary>Proposed plans that have told no one of themselves, since no overload was likely when they were made.</summary>
    public IReadOnlyList<StoredPlan> Precautions { get; init; } = [];

    public bool IsGrowing => Plans.Any(plan => IsUnderWay(plan) && Grows(plan));

    /// <summary>The plan that is relieving it now; otherwise null.</summary>
    /// <param name="name">A node or a shard.</param>
    public StoredPlan? Running(string name, FindingResource resource) =>
        Plans.FirstOrDefault(plan => plan.State != PlanState.Done && IsUnderWay(plan) && Relieves(plan, name, resource));

    /// <summary>The precaution that would relieve its CPU; otherwise null.</summary>
    public StoredPlan? Precaution(string name) => Precautions.FirstOrDefault(plan => Relieves(plan, name, FindingResource.Cpu));

    /// <summary>A plan covers it, though that may wait for its time or for approval.</summary>
    /// <param name="dueAt">When the overload begins. A plan that ends before then leaves it to the next plan.</param>
    public bool IsPlanned(string name, FindingResource resource, DateTimeOffset? dueAt) =>
        (GrowthAt is not null && !(dueAt < GrowthAt))
            || Plans.Any(plan => Relieves(plan, name, resource) || plan.Findings.PlannedUntil <= dueAt);

    private static bool IsUnderWay(StoredPlan plan) =>
        plan.State == PlanState.Done || (plan.State is PlanState.Approved or PlanState.Running && plan.Findings.Wait?.IsHold != true);

    private static bool Grows(StoredPlan plan) => plan.Plan.Resize is { } resize && resize.To > resize.From;

    private static bool Lowers(double? before, double? after, double limit) => after < before && after <= (1 + PlanLimits.Far) * limit;

    private bool Relieves(StoredPlan plan, string name, FindingResource resource)
    {
        var (found, id) = (plan.Findings, State.Nodes.FirstOrDefault(node => node.Member.Name == name)?.Id.ToString());
        if (Grows(plan) || found.Causes.Any(c => c.Subject == name && c.Resource == resource && Lowers(c.Before, c.After, c.Limit)))
        {
            return true;
        }

        // The causes name only one of a shard, its leader and its followers.
        var node = found.Nodes.FirstOrDefault(node => node.Node == id);
        return resource switch
        {
            FindingResource.Cpu => Lowers(node?.Before, node?.After, ComfortZone)
                || (found.Shards ?? []).Any(s => s.Shard.ToString() == name && Lowers(s.Before, s.After, s.Threshold)),
            FindingResource.Memory => Lowers(node?.MemoryBefore, node?.MemoryAfter, ComfortZone),
            _ => false,
        };
    }
}
