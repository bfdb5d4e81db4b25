using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

/// <summary>Finds the conditions of plans, of their promises and of the cluster's size.</summary>
internal static class PlanConditions
{
    /// <summary>The real time within which a policy approves a new plan, if one does.</summary>
    public static readonly TimeSpan PolicyTime = TimeSpan.FromSeconds(5);

    public static readonly PageLink CapacityPage = new(Urls.Capacity, "View capacity");

    public static IEnumerable<Condition> OfPlans(IEnumerable<StoredPlan> plans, FleetState state)
    {
        foreach (var plan in plans.Where(plan => !plan.IsLowPriority && plan is not { IsPrecaution: true, State: PlanState.Proposed }))
        {
            var name = plan.Id[..4];
            if (plan.State == PlanState.Proposed)
            {
                // A plan that replaces another one continues its condition.
                var group = GroupOf(plan);
                var isAdvice = state.AdviceOnly is not null && plan.Plan.Resize is null;
                var title = isAdvice ? $"Plan {name} is ready, as advice" : $"Plan {name} needs approval";
                yield return ConditionTable.PlanWaiting.On("", title, ConditionTable.PlanWaiting.Remedy) with
                {
                    Instance = Show.Word(group),
                    Group = group,
                    Cause = plan.Damage ?? plan.Reason,
                };
            }
            else if (plan is { State: PlanState.Running, Findings.Wait: { } wait }
                && wait.Refusal == FleetAnswer.CodeOf(FleetRefusal.OverComfort))
            {
                // Other refusals pass by themselves, or come with a condition of their own.
                yield return ConditionTable.PlanBlocked.On("", $"Plan {name} is blocked", Show.Sentence(wait.Detail)) with
                {
                    Instance = plan.Id,
                    Page = new PageLink(Urls.Plan(name), "View plan"),
                };
            }
        }
    }

    /// <summary>An approved plan that leaves its overload to a person, because it is late or only advice; otherwise null.</summary>
    public static Condition? OfUnrelieved(StoredPlan plan, PlanEta eta, FleetState state, DateTimeOffset now)
    {
        var isAdvice = StartGate.IsAdvice(state, plan.Plan) && plan.Findings.CrossesAt is not null;
        if (!PlanStates.Going.Contains(plan.State) || plan.IsLowPriority || plan.Findings.PartOf is not null
            || (eta.LateFor is null && !isAdvice))
        {
            return null;
        }

        // It continues the condition of the plan's wait for approval, so that a late schedule does not resolve the incident.
        var (name, group) = (plan.Id[..4], GroupOf(plan));
        var title = isAdvice ? $"Plan {name} is advice, and has not been carried out" : $"Plan {name} is too late for the overload";
        var evidence = isAdvice ? state.AdviceOnly! : IncidentText.Join(
            PlanEtaText.Late(eta, now, at => $"{Words.Time(at, now)} UTC")!, PlanEtaText.Delay(eta) ?? RemedyOf(plan));
        return ConditionTable.PlanWaiting.On("", title, evidence) with
        {
            Instance = Show.Word(group),
            Group = group,
            Cause = plan.Findings.Headline ?? plan.Plan.Reason,
            Page = new PageLink(Urls.Plan(name), $"Review plan {name}"),
        };
    }

    public static IEnumerable<Condition> OfPromises(IReadOnlyDictionary<string, PlanPromise>? missed) =>
        missed?.Select(plan => ConditionTable.PromiseMissed.On("", PromiseText.Title(plan.Key), PromiseText.Of(plan.Value)) with
        {
            Instance = plan.Key,
            Page = new PageLink(Urls.Plan(plan.Key[..4]), $"Review plan {plan.Key[..4]}"),
        }) ?? [];

    public static IEnumerable<Condition> OfHolds(IEnumerable<PolicyHold> holds) => holds.Select(hold =>
        ConditionTable.ClientsHurt.On(hold.Trouble.Node, ClientTroubleText.Title(hold), hold.Trouble.Summary) with
        {
            Instance = hold.Plan,
            Page = new PageLink(Urls.Plan(hold.Plan[..4]), $"Review or revert plan {hold.Plan[..4]}"),
        });

    public static Condition? OfShortage(CapacityReport? report)
    {
        if (report is not { IsShort: true, IsRisk: false })
        {
            return null;
        }

        var rule = ConditionTable.CapacityShort;
        return rule.On("", $"The cluster needs {report.Nouns.Size(report.PeakNeed)}", rule.Remedy) with
        {
            Group = report.Peak.LimitedBy == CapacityLimit.Memory ? CauseGroup.Memory : CauseGroup.Load,
            Cause = report.Summary,
            Page = CapacityPage,
        };
    }

    public static IEnumerable<Condition> OfGrowth(CapacityReport? report)
    {
        foreach (var end in (report?.RunsOut ?? []).Where(end => end.At is not null))
        {
            var title = FormattableString.Invariant($"The cluster runs out of {CapacityText.Of(end.Resource)} on {end.At:yyyy-MM-dd}");
            var evidence = $"Its {report!.Nouns.Size(report.Present)} will then exceed the comfort zone. "
                + $"Add {report.Nouns.Primaries} before that day.";
            yield return ConditionTable.CapacityRunsOut.On("", title, evidence) with
            {
                Instance = Show.Word(end.Resource),
                Page = CapacityPage,
            };
        }
    }

    private static string RemedyOf(StoredPlan late) => late.State == PlanState.Scheduled ? "Start it earlier." : "Raise the copy limits.";

    private static CauseGroup GroupOf(StoredPlan plan)
    {
        if (plan.Plan.Kind is not (Planner.Predictive or Planner.Reactive) && plan.Plan.Resize is null)
        {
            return CauseGroup.Other;
        }

        return plan.Findings.Causes is [{ Resource: FindingResource.Memory }, ..] ? CauseGroup.Memory : CauseGroup.Load;
    }
}
