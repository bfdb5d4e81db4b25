using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Load.Clients;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.ControlPlane.Sharding.Rollout.Core;

namespace ShardConsole.ControlPlane.Sharding.Rollout;

/// <summary>Drives <see cref="ClientAftermath"/>, stores its verdicts, and suspends policies. One caller at a time.</summary>
internal sealed class ClientTroubleMonitor(
    PlanStore plans, IFleet fleet, ClientHistory history, SettingsStore settings, ModelClock clock, TimeProvider realTime)
{
    /// <summary>The real time after its last move for which a plan is watched.</summary>
    private static readonly TimeSpan Watched = TimeSpan.FromMinutes(5);

    /// <summary>Returns whether a trouble lasts.</summary>
    public async Task<bool> TurnAsync(CancellationToken cancellation)
    {
        var (all, holds) = (await plans.ListAsync(cancellation), new List<PolicyHold>());
        var moved = all.Where(plan => plan.Findings.Clients.Count > 0 && MovedAt(plan) is not null).OrderBy(MovedAt).ToList();
        foreach (var plan in moved)
        {
            var next = Next(plan, moved, holds);
            if (next != plan.Findings.ClientTrouble)
            {
                await SaveAsync(plan, next!, cancellation);
            }

            holds.AddRange(next is { HoldsPolicies: true } ? [new PolicyHold(plan.Id, next)] : []);
        }

        await settings.HoldPoliciesAsync(holds, cancellation);
        return holds.Count > 0;
    }

    private static DateTimeOffset? MovedAt(StoredPlan plan) =>
        plan.Moves.Where(move => MoveOutcome.HasMoved(move.Outcome)).Max(move => move.EndedAt);

    private static bool ShareServer(StoredPlan one, StoredPlan other) =>
        one.Findings.Clients.IntersectBy(other.Findings.Clients.Select(effect => effect.Node), effect => effect.Node).Any();

    /// <param name="holds">Of the plans before it.</param>
    private ClientTrouble? Next(StoredPlan plan, List<StoredPlan> moved, List<PolicyHold> holds)
    {
        var (now, modelNow) = (realTime.GetUtcNow(), clock.GetUtcNow());
        if (plan.Findings.ClientTrouble is { } known)
        {
            return known.HoldsPolicies && ClientAftermath.HasEnded(known, ServersOf(plan), now) ? known with { EndedAt = modelNow } : known;
        }

        // Each move causes redirects of its own, so only the time since the last one on these servers counts.
        DateTimeOffset RealOf(DateTimeOffset? model) => now - clock.ToReal(modelNow - model!.Value);
        if (now - RealOf(MovedAt(plan)) > Watched)
        {
            return null;
        }

        var movedAt = RealOf(moved.Where(other => ShareServer(plan, other)).Max(MovedAt));
        var found = ClientAftermath.Find(ServersOf(plan), movedAt, now, modelNow);
        if (found is null || holds.Exists(hold => (hold.Trouble.Kind, hold.Trouble.Node) == (found.Kind, found.Node)))
        {
            return null;
        }

        var account = fleet.State.Nodes.FirstOrDefault(node => node.Member.Name == found.Node)?.Account;
        var redirected = account?.ClientsOf(CommandLoad.Redirects);
        return found.Kind == ClientTroubleKind.Redirects && redirected is [var client, ..] ? found with { Client = client } : found;
    }

    private List<WatchedServer> ServersOf(StoredPlan plan) =>
    [
        .. from effect in plan.Findings.Clients
           join node in fleet.State.Nodes on effect.Node equals node.Member.Name
           select new WatchedServer(effect.Node, effect.Before, history.Of(node.Id)),
    ];

    // An acknowledgement that came in between stands.
    private Task SaveAsync(StoredPlan plan, ClientTrouble trouble, CancellationToken cancellation) => plans.UpdateFindingsAsync(
        plan.Id, found => found.ClientTrouble is { HoldsPolicies: false } ? found : found with { ClientTrouble = trouble },
        new AuditEntry(
            StoredPlan.RolloutActor, trouble.HoldsPolicies ? "clients-hurt" : "clients-recovered", plan.Id, trouble.Summary, plan.Id),
        cancellation);
}
