using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval.Core;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Says what policies will do with a proposed plan.</summary>
internal static class PolicyOutlook
{
    /// <summary>A plan that no policy has approved this long before its start needs a person after all. Model time.</summary>
    private static readonly TimeSpan LastCall = TimeSpan.FromMinutes(5);

    /// <summary>The plan is not due yet, and a policy will then approve it, or the parts of it that fit its bounds.</summary>
    public static bool IsLeftToPolicy(StoredPlan plan, FleetState fleet, SettingsSnapshot settings, DateTimeOffset now) =>
        fleet.AdviceOnly is null && settings.Holds.Count == 0 && IsLeftToPolicy(plan, settings.Values, now);

    /// <summary>The same by the policies' bounds alone.</summary>
    public static bool IsLeftToPolicy(StoredPlan plan, SettingsValues settings, DateTimeOffset now)
    {
        if (plan is not { State: PlanState.Proposed, RequestedBy: null, Damage: null, StartAt: { } start } || start - now <= LastCall)
        {
            return false;
        }

        var isDivisible = plan.Plan.Kind is Planner.Predictive or Planner.Reactive;
        var facts = isDivisible ? plan.Facts with { Moves = 1, Bytes = 0, CutFrom = plan.Largest } : plan.Facts;
        return AutoApply.Decide(settings, facts, start).Approves;
    }
}
