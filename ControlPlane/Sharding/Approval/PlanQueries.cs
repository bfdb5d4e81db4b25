using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.ControlPlane.Sharding.Approval.Core;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>The queries that decisions rest on. Unlike the list of the newest plans, they find a plan however many followed it.</summary>
/// <remarks>A text match only saves parsing every past plan.</remarks>
internal static class PlanQueries
{
    /// <summary>Only the resizes of the last hour, and the open ones, bear on the next.</summary>
    private const int MaxResizes = 20;

    /// <summary>The newest open plan that has actions of its own, which a resize has not.</summary>
    public static async Task<StoredPlan?> NewestOpenAsync(this PlanStore plans, CancellationToken cancellation)
    {
        if (!await plans.HasAnyAsync(PlanStates.Open, cancellation))
        {
            return null;
        }

        // With a list of states, EF would write the SQL again for each call.
        var found = await plans.QueryAsync(
            all => all.Where(p => p.State == (byte)PlanState.Proposed || p.State == (byte)PlanState.Approved
                    || p.State == (byte)PlanState.Scheduled || p.State == (byte)PlanState.Running)
                .Where(p => p.Moves.Count > 0).OrderByDescending(p => p.MadeAt).ThenBy(p => p.Hash).Take(1),
            cancellation);
        return found.SingleOrDefault();
    }

    /// <summary>Plans that were stopped or have failed, and of which an action has not ended yet, oldest first.</summary>
    public static async Task<List<StoredPlan>> StoppingAsync(this PlanStore plans, CancellationToken cancellation)
    {
        if (!await plans.HasAnyAsync([PlanState.Halted, PlanState.Failed], cancellation))
        {
            return [];
        }

        return await plans.QueryAsync(
            all => all.Where(p => p.State == (byte)PlanState.Halted || p.State == (byte)PlanState.Failed)
                .Where(p => p.Moves.Any(m => m.Outcome == null)).OrderBy(p => p.MadeAt),
            cancellation);
    }

    /// <summary>Plans that have run, whose moves have all ended, and whose segments are still to be pinned.</summary>
    public static async Task<List<StoredPlan>> AwaitingPinAsync(this PlanStore plans, CancellationToken cancellation)
    {
        byte[] hasRun = [(byte)PlanState.Done, (byte)PlanState.Halted, (byte)PlanState.Failed];
        var found = await plans.QueryAsync(
            all => all.Where(p => hasRun.Contains(p.State) && p.Findings.Contains("\"isPinPending\":true"))
                .Where(p => p.Moves.All(m => m.Outcome != null)).OrderBy(p => p.MadeAt),
            cancellation);
        return found.FindAll(plan => plan.Findings.IsPinPending);
    }

    /// <summary>Plans that run, or whose promise is still being checked or holds back policies.</summary>
    public static Task<List<StoredPlan>> WithOpenPromiseAsync(this PlanStore plans, CancellationToken cancellation) => plans.QueryAsync(
        all => all.Where(p => p.State == (byte)PlanState.Running || p.Findings.Contains("\"costs\":\"")), cancellation);

    /// <summary>The open resizes and the last ones that ran or were refused, newest first.</summary>
    public static async Task<List<StoredPlan>> ResizesAsync(this PlanStore plans, CancellationToken cancellation)
    {
        byte[] open = [.. PlanStates.Open.Select(state => (byte)state)];
        var found = await plans.QueryAsync(
            all => all.Where(p => p.Moves.Count == 0 && p.State != (byte)PlanState.Expired && p.Body.Contains("\"resize\":{"))
                .OrderByDescending(p => open.Contains(p.State)).ThenByDescending(p => p.MadeAt).ThenBy(p => p.Hash).Take(MaxResizes),
            cancellation);
        return [.. found.Where(plan => plan.Plan.Resize is not null).OrderByDescending(plan => plan.Plan.MadeAt)];
    }

    /// <inheritdoc cref="PolicyFacts.SpentBytes"/>
    public static async Task<IReadOnlyDictionary<string, long>?> SpentByPoliciesAsync(
        this PlanStore plans, SettingsValues settings, DateTimeOffset now, CancellationToken cancellation)
    {
        var budgeted = settings.Policies.Where(policy => policy.MaxBytesPerDay is not null).Select(policy => policy.Name).ToList();
        return budgeted.Count == 0 ? null : await plans.SpentByAsync(budgeted, now, cancellation);
    }

    /// <summary>The bytes that each of some policies has approved in the last 24 hours.</summary>
    public static async Task<Dictionary<string, long>> SpentByAsync(
        this PlanStore plans, List<string> budgeted, DateTimeOffset now, CancellationToken cancellation)
    {
        var (since, actors) = (now.AddDays(-1), budgeted.ConvertAll(name => StoredPlan.PolicyPrefix + name));
        var approved = await plans.QueryAsync(all => all.Where(p => p.Log.Any(l => l.At > since && actors.Contains(l.By))), cancellation);
        return budgeted.ToDictionary(
            name => name, name => approved.Where(plan => plan.Approval?.By == StoredPlan.PolicyPrefix + name).Sum(BytesOf));
    }

    /// <summary>
    /// The actions that start a cooldown, and ended at or after a time. The completed ones of low-priority plans and of resizes do not,
    /// or they could block the remedy for a hot spot.
    /// </summary>
    public static async Task<(IReadOnlyList<PastMove> Moves, IReadOnlyList<PastTransfer> Transfers)> PastAsync(
        this PlanStore plans, DateTimeOffset since, CancellationToken cancellation)
    {
        var (moves, transfers) = (new List<PastMove>(), new List<PastTransfer>());
        var ended =
            from plan in await plans.QueryAsync(all => all.Where(p => p.Moves.Any(m => m.EndedAt >= since)), cancellation)
            from row in plan.Moves
            let isDone = row.Outcome == MoveOutcome.Done
            where row.EndedAt >= since
            where isDone ? !plan.IsLowPriority && plan.Findings.PartOf is null : row.Outcome is "cancelled" or MoveOutcome.RolledBack
            select (plan, row.Number, row.EndedAt!.Value, isDone);
        foreach (var (plan, number, at, isDone) in ended)
        {
            if (plan.Plan.Moves.ElementAtOrDefault(number - 1) is { } move)
            {
                moves.Add(new PastMove(move.Segment, move.From, move.To, at)
                {
                    WasCancelled = !isDone,
                    AnsweredMeasuredLoad = plan.IsForMeasuredLoad,
                });
            }
            else if (isDone && plan.Plan.TransferOf(number) is { } transfer)
            {
                transfers.Add(new PastTransfer(transfer.Shard, transfer.From, transfer.To, at, CauseOf(plan)));
            }
        }

        return (moves, transfers);
    }

    /// <summary>
    /// When a person last rejected, stopped or reverted a plan of the planner's, or scheduled one for the past that has yet to start.
    /// The default if nobody has.
    /// </summary>
    public static async Task<DateTimeOffset> DismissedAtAsync(this PlanStore plans, CancellationToken cancellation)
    {
        var recent = await plans.ListAsync(cancellation);
        var own = recent.Where(plan => plan.Plan.Kind is Planner.Predictive or Planner.Reactive or RebalancePlanner.Kind).ToList();
        var refused = own.SelectMany(plan => plan.Decisions).Where(entry => entry.State is PlanState.Rejected or PlanState.Halted);
        var reverts = recent.Where(plan => own.Exists(reverted => reverted.Id == plan.Reverts)).Select(plan => plan.Approval);

        // A second plan would rest on a placement that does not exist yet.
        var scheduled = own.Where(plan => plan is { State: PlanState.Scheduled, IsForPast: true, ApprovedByPerson: not null });
        return refused.Concat(reverts.Concat(scheduled.Select(plan => plan.Approval)).OfType<PlanLogEntry>())
            .Select(entry => entry.At).DefaultIfEmpty().Max();
    }

    private static TransferCause CauseOf(StoredPlan plan) => plan switch
    {
        { Plan.Kind: SteeringPlanner.Kind } => TransferCause.Steering,
        { Findings.Basis.IsMeasured: false } => TransferCause.Forecast,
        _ => TransferCause.Measured,
    };

    // A plan that never ran gives its bytes back, and so does a move that was skipped. A resize's fill is part of the resize's bytes.
    private static long BytesOf(StoredPlan plan)
    {
        if (plan.Findings.PartOf is not null || plan.State is PlanState.Proposed or PlanState.Stale or PlanState.Expired)
        {
            return 0;
        }

        var skipped = plan.Moves.Where(row => row is { StartedAt: null, MigrationId: 0, Outcome: not (null or MoveOutcome.Done) });
        return plan.Findings.Bytes - skipped.Sum(row => plan.Plan.Moves.ElementAtOrDefault(row.Number - 1)?.Bytes ?? 0);
    }
}
