using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Steering;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>
/// Decides whether a move may start now. Every start on every engine asks it at the last moment, and pages ask it what a plan waits for.
/// </summary>
/// <param name="now">Model time.</param>
internal sealed class StartGate(FleetState cluster, SettingsSnapshot inForce, DateTimeOffset now, Mandate mandate)
{
    private readonly SettingsValues settings = inForce.Values;
    private Dictionary<int, string>? forbidden;

    public StartCalendar Calendar { get; } = new(inForce.Values, mandate);

    /// <summary>The verdict on the plan as a whole, and on a step of a resize.</summary>
    public GateVerdict ForPlan => field ??= Decide();

    /// <summary>When the windows first allow a scheduled plan to start; null for other plans, and if that is not in sight.</summary>
    public DateTimeOffset? OpensAt
    {
        get
        {
            if (mandate is not { State: PlanState.Scheduled, StartAt: { } due })
            {
                return null;
            }

            // The windows in force say nothing about the time before they were saved.
            var saved = inForce.At > now ? now : inForce.At;
            return mandate.Terms.OpenedAt ?? Calendar.Opens(saved > due ? saved.Value : due);
        }
    }

    /// <summary>The last time at which a scheduled plan may start; null for other plans.</summary>
    public DateTimeOffset? ExpiresAt => OpensAt?.AddMinutes(settings.ExpireMinutes);

    /// <summary>Whether ShardConsole leaves a plan's moves to the operator's own tools.</summary>
    public static bool IsAdvice(FleetState cluster, Shared.Plans.Plan plan) =>
        cluster.AdviceOnly is not null && plan.Resize?.ByOwner != true;

    /// <summary>The verdict on one move, leader transfer or replica change.</summary>
    public GateVerdict ForAction(int number) =>
        ForPlan is GateVerdict.Open or GateVerdict.Hold && WhyForbidden(number) is { } why ? new GateVerdict.Forbidden(why) : ForPlan;

    private GateVerdict Decide()
    {
        if (cluster.AnsweredAt is null)
        {
            return Hold(PlanWaitKind.ClusterUnreachable, "no node of the cluster responds");
        }

        if (WhyLapsed(mandate.Resize ?? mandate) is { } lapse)
        {
            return new GateVerdict.Lapsed(lapse);
        }

        if (mandate.State != PlanState.Running && mandate.StartAt is { } start && start > now)
        {
            return new GateVerdict.Hold(Calendar.WaitFor(start));
        }

        if (now > ExpiresAt)
        {
            return new GateVerdict.Expired($"could not start within {settings.ExpireMinutes:0} min of the scheduled time");
        }

        if (IsAdvice(cluster, mandate.Plan))
        {
            return Hold(PlanWaitKind.AdviceOnly, $"the plan is advice only. {cluster.AdviceOnly}");
        }

        // A resize that has not started becomes stale instead.
        if (inForce.ForbidsScaling && mandate is { Resize: not null } or { State: PlanState.Running, Plan.Resize: not null })
        {
            return Hold(PlanWaitKind.AdviceOnly, "a resize needs --allow-scaling. Restart with that flag, or stop the resize");
        }

        if (cluster.Halted)
        {
            return Hold(PlanWaitKind.RebalancingPaused, $"rebalancing is paused by {cluster.HaltedBy}");
        }

        if (inForce.FirstHold is { } hold && (mandate.Resize ?? mandate).Terms.Policy is not null)
        {
            return Hold(PlanWaitKind.ClientTrouble, $"{hold.Reason}, and a policy approved this plan");
        }

        return Calendar.WhyClosed(now) switch
        {
            null => new GateVerdict.Open(),
            { } wait when wait.Until > ExpiresAt => Hold(wait.Kind, $"{wait.Detail}, but the plan expires at {ExpiresAt:u}"),
            { } wait => new GateVerdict.Hold(wait),
        };
    }

    private static GateVerdict.Hold Hold(PlanWaitKind kind, string detail) => new(new PlanWait(kind, detail));

    private string? WhyLapsed(Mandate approved)
    {
        if (!IsApproved(mandate) || !IsApproved(approved))
        {
            return IsApproved(mandate) ? $"resize {approved.Plan.Hash[..4]} has ended" : $"the plan is {Show.Word(mandate.State)}";
        }

        if (!IsAdvice(cluster, approved.Plan) && WhyMayBeAdvice(approved) is { } advice)
        {
            return advice;
        }

        if (approved.Plan.Kind == SteeringPlanner.Kind)
        {
            return settings.Steering ? WhyNoPolicy(approved.Facts) : "leader balancing is off";
        }

        if (approved.Terms.Policy is { } policy)
        {
            return WhyNoPolicy(approved.Facts) ?? PolicyChecks.WhyOutOfBounds(settings, policy, approved.Facts);
        }

        return approved is { State: not PlanState.Running, Terms.SoleApprover: { } person } ? WhyTwoPeople(person, approved.Facts) : null;
    }

    private static bool IsApproved(Mandate plan) => plan.State is PlanState.Approved or PlanState.Scheduled or PlanState.Running;

    private string? WhyMayBeAdvice(Mandate approved) => approved switch
    {
        { Terms.IsAdvice: true } => "the plan was approved as advice, and ShardConsole can now move its slots",
        { Terms.IsAdvice: null, State: not PlanState.Running, Plan.Resize: null } when cluster.OwnLayout is not null =>
            "an earlier version stored the approval, which may have been for advice only",
        _ => null,
    };

    private string? WhyNoPolicy(PolicyFacts facts) => settings.AutoApply ? WhyTwoPeople(null, facts) : "automatic approval is off";

    private string? WhyTwoPeople(string? person, PolicyFacts facts) =>
        AutoApply.WhyFourEyes(FourEyesRules.For(settings, person), facts) is { } why
            ? $"two-person approval is now required ({why})"
            : null;

    private string? WhyForbidden(int number)
    {
        if (settings.Constraints.Count == 0)
        {
            return null;
        }

        forbidden ??= ForbiddenActions.Of(mandate, cluster, new PlanConstraints(ConstraintRules.For(settings.Constraints, cluster)));
        return forbidden.GetValueOrDefault(number);
    }
}
