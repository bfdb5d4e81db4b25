using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>A plan with what was decided about it: the request that <see cref="StartGate"/> judges.</summary>
/// <param name="StartAt">Model time.</param>
internal sealed record Mandate(Plan Plan, PlanState State, DateTimeOffset? StartAt, ApprovalTerms Terms, PolicyFacts Facts)
{
    /// <summary>The resize whose approval covers this plan; null for other plans.</summary>
    public Mandate? Resize { get; init; }

    /// <summary>The outcomes of the actions that have ended, by number.</summary>
    public IReadOnlyDictionary<int, string> Outcomes { get; init; } = new Dictionary<int, string>();

    /// <summary>Work that needs no approval: an operator's direct request, or the cleanup after a resize.</summary>
    public static Mandate Direct(
        Move? move = null, LeaderTransfer? transfer = null, ReplicaReplacement? replacement = null, PlanResize? resize = null) => new(
        new Plan(
            PlanKinds.Manual, default, 0, "", move is null ? [] : [move], new PlanPreconditions([], [], 0, []),
            transfer is null ? [] : [transfer], replacement is null ? [] : [replacement], resize),
        PlanState.Running, null, new ApprovalTerms { IsAdvice = false, IsForWindow = false }, PolicyFacts.Nothing);
}
