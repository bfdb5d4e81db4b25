using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Calendar;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Incidents;
using ShardConsole.ControlPlane.Sharding.Incidents.Core;

namespace ShardConsole.ControlPlane.Sharding.Queries;

/// <summary>"Action required": the incidents that need a person, the waiting plans and the notices.</summary>
internal sealed class ActionList(
    IncidentMonitor incidents, IFleet fleet, IDbContextFactory<ControlPlaneDb> databases, SettingsStore settings, PlanningOptions planning,
    ModelClock clock, TimeProvider realTime, PlanStore plans, CurrentFindings current)
{
    private const int MaxPlans = 5;

    public IReadOnlyList<Incident> OpenIncidents => incidents.Open ?? [];

    public async Task<IReadOnlyList<NeedsYou>> ReadAsync(CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        var open = (await plans.InAsync(PlanStates.Open, cancellation)).Reverse().ToLookup(plan => plan.State == PlanState.Proposed);
        var (state, now) = (fleet.State, clock.GetUtcNow());
        return
        [
            .. incidents.ActionItems,
            .. open[true].Take(MaxPlans).Where(WaitsForPerson).Select(plan => PlanNeed.Of(current.Of(plan), state, planning, now)),
            .. open[false].Select(plan => PlanConditions.OfUnrelieved(plan, current.EtaOf(plan), state, now)).OfType<Condition>()
                .Take(MaxPlans).Select(late => late.ToItem() with { Kind = PlanNeed.LateKind }),
            .. (await NoticesAsync(db, cancellation)).Select(notice => notice.ToItem()),
        ];
    }

    private bool WaitsForPerson(StoredPlan plan)
    {
        var mayBeApproved = plan.RequestedBy is null && plan.Plan.MadeAt > clock.Ago(PlanConditions.PolicyTime)
            && settings.Now.Values.Policies.Any(policy => policy.Enabled);
        var isForLater = PolicyOutlook.IsLeftToPolicy(plan, fleet.State, settings.Now, clock.GetUtcNow());
        return !mayBeApproved && !isForLater && !plan.IsLowPriority;
    }

    // These have no hold and send no message, so they are looked up only when the list is read.
    private async Task<List<Condition>> NoticesAsync(ControlPlaneDb db, CancellationToken cancellation)
    {
        var notices = new List<Condition>();
        void Add(ConditionRule rule, string title, FormattableString evidence, PageLink page) =>
            notices.Add(rule.On("", title, FormattableString.Invariant(evidence)) with { Page = page });

        if (await db.Imports.AsNoTracking().OrderByDescending(i => i.Id).FirstOrDefaultAsync(cancellation) is { State: "failed" } import)
        {
            Add(ConditionTable.ImportFailed, $"The import of {import.FileName} failed", $"{import.Error}", new(Urls.Import, "View import"));
        }

        var learned = db.EventProposals.AsNoTracking().Where(proposal => proposal.State == EventDesk.Open);
        if (await learned.OrderByDescending(proposal => proposal.Id).FirstOrDefaultAsync(cancellation) is { } newest)
        {
            var count = await learned.CountAsync(cancellation);
            Add(
                ConditionTable.EventLearned, count == 1 ? "Confirm a learned event" : $"Confirm {count} learned events",
                $"{(count == 1 ? "" : "Latest: ")}{newest.Rule} ({newest.Zone}), load × {newest.Factor:0.0}, seen {newest.Seen} times.",
                new(Urls.Events, "View events"));
        }

        var (now, soon) = (realTime.GetUtcNow(), realTime.GetUtcNow().AddDays(7));
        var expiring = db.ApiKeys.AsNoTracking().Where(key => key.ExpiresAt > now && key.ExpiresAt < soon && key.LastUsedAt != null);
        foreach (var key in await expiring.ToListAsync(cancellation))
        {
            Add(
                ConditionTable.KeyExpires, $"API key {key.Name} expires soon",
                $"The key is in use and expires on {key.ExpiresAt:yyyy-MM-dd HH:mm} UTC.", new($"{Urls.Access}?tab=keys", "View API keys"));
        }

        return notices;
    }
}
