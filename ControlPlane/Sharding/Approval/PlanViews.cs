using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Plans as console and REST show them.</summary>
internal static class PlanViews
{
    /// <summary>A plan in a list, as it stands under the settings and limits in force.</summary>
    public static PlanSummary Summary(StoredPlan plan, FleetState fleet, SettingsSnapshot settings, DateTimeOffset now)
    {
        var f = plan.Findings;
        var last = plan.Log.FirstOrDefault(l => l.State == plan.State);
        var comfortZone = settings.Scoring.ComfortZone;
        var hotNodes = Nodes(f.Nodes.Where(n => n.Before > comfortZone || n.After > comfortZone), fleet);
        var hotSpots = PlanHotSpots.Of(plan, hotNodes, comfortZone, fleet);
        var wait = PlanWaits.Of(plan, fleet, settings, now);
        return new PlanSummary(
            plan.Id, plan.State, plan.Plan.MadeAt, plan.Reason, plan.Plan.Moves.Length, f.Bytes,
            PlanStalls.Seconds(plan.Plan, fleet, settings.Planning),
            f.BalanceBefore ?? double.NaN,
            f.BalanceAfter ?? double.NaN, f.MinutesOverBefore, f.MinutesOverAfter, f.Confidence, plan.StartAt, f.CrossesAt,
            plan.State == PlanState.Proposed ? PolicyVerdict(plan, fleet, settings, now) : f.PolicyVerdict,
            plan.Moves.Count(m => m.Outcome == "done"), plan.Moves.Count(plan.HasFailed),
            plan.State is PlanState.Stale or PlanState.Expired or PlanState.Failed or PlanState.Halted ? last?.Reason : null)
        {
            PlannedUntil = f.PlannedUntil,
            Findings = f.Causes,
            Headline = f.Headline ?? plan.Plan.Reason,
            ReplacedBy = f.ReplacedBy,
            Transfers = plan.Plan.Transfers.Length,
            Replacements = plan.Plan.Replacements.Length,
            Resize = plan.Plan.Resize,
            PartOf = f.PartOf,
            Held = wait is { IsHold: true } || (plan.Held is not null && wait == f.Wait) ? wait?.Detail ?? plan.Held : null,
            Wait = wait,
            MovesCancelled = plan.Moves.Count(plan.IsCancelled),
            DecidedBy = plan.State != PlanState.Proposed && plan.Decisions.LastOrDefault(l => l.State is PlanState.Proposed or PlanState.Approved or PlanState.Scheduled or PlanState.Rejected) is { State: not PlanState.Proposed } decided ? decided.By : null,
            RequestedBy = plan.RequestedBy,
            MadeFrom = f.MadeFrom,
            Kind = plan.Plan.Kind,
            Sizing = f.Sizing,
            ExpectedStallMs = f.Stall?.LongestMs,
            Harm = f.Harm,
            ClientTrouble = f.ClientTrouble,
            LeftToPolicy = PolicyOutlook.IsLeftToPolicy(plan, fleet, settings, now),
            Warnings =
            [
                .. PlanStalls.Warnings(f.Stall),
                .. plan.IsManual ? ManualText.Warnings(hotSpots, new ClusterTerms(null, fleet.LargestCpu)) : [],
                .. plan.State.IsEnded() ? [] : NodeLimits.Warnings(plan.Plan, f.Nodes, fleet),
                .. Doubts(plan, fleet)?.Warnings() ?? [],
                .. plan.State.IsEnded() ? [] : ClientWarnings.Of(plan.Plan, fleet),
                .. f.Separated is { } pairs ? [pairs.Warning()] : Array.Empty<string>(),
            ],
            PeakAfter = f.Nodes.Max(n => n.After),
            Came = plan.Aftermath is { } came && came.Until > came.From ? came : null,
            FourEyes = plan.State is PlanState.Proposed or PlanState.Scheduled ? AutoApply.WhyFourEyes(settings.Values, plan.Facts) : null,
            MovesRolledBack = plan.Moves.Count(m => m.Outcome == MoveOutcome.RolledBack),
            Eta = plan.Eta,
            Overdue = plan.IsOverdue(now),
            ReassessedAt = f.ReassessedAt,
            RestatedAt = f.Restated?.At,
            Reverts = plan.Reverts,
            RetainedCopies = plan.Reverts is null || plan.State.IsEnded() ? 0 : plan.Plan.Moves.Count(m => ClusterMoves.Reversible(fleet.Migrations, m.Segment, m.To) is not null),
            Promise = f.Promise?.Promise,
            Purpose = plan.Reverts is not null ? PlanKinds.Revert : plan.Plan.Kind == PlanKinds.Membership && f.Only is not null ? PlanKinds.CoLocate : plan.Plan.Kind,
            HotSpots = hotSpots,
        };
    }

    /// <summary>A whole plan with its migrations.</summary>
    public static PlanDetail Detail(StoredPlan plan, FleetState fleet, SettingsSnapshot settings, DateTimeOffset now)
    {
        var running = fleet.Migrations.Where(m => m.PlanHash == plan.Id).Select(m => KeyValuePair.Create(m.MoveNumber, m))
            .Concat(plan.MigrationsIn(fleet)).DistinctBy(m => m.Value.Id).ToLookup(m => m.Key, m => m.Value);
        var moves = plan.Plan.Moves.Select(move =>
        {
            var row = plan.Moves.FirstOrDefault(m => m.Number == move.Number);
            var attempts = running[move.Number].OrderBy(m => m.Id).Select(m => new PlanAttempt(m.Id, m.Phase, ClusterMoves.WhyCancelled(m))).ToList();
            var slots = plan.Findings.Slots?[move.Number - 1] ?? (move.Segment.Value < fleet.Map.SegmentCount ? fleet.Layout.SlotsOf(move.Segment) : null);
            var phase = attempts.Count > 0 ? attempts[^1].Phase : (MigrationPhase?)row?.Phase;
            return new PlanMove(move, fleet.LeaderOf(move.From), fleet.LeaderOf(move.To), (ulong)(row?.MigrationId ?? 0), phase, row?.Outcome) { Attempts = attempts, BeginsAt = row?.StartedAt ?? plan.DueOf(move.StartAt), Slots = slots?.ToString() ?? "" };
        });
        string NameOf(NodeId node) => fleet.Find(node)?.Member.Name ?? node.ToString();
        return new PlanDetail(Summary(plan, fleet, settings, now), plan.Plan, plan.Etag, [.. moves], [.. Nodes(plan.Findings.Nodes, fleet)], plan.Findings.Refused, plan.Log)
        {
            Clients = plan.Findings.Clients,
            Balance = plan.Findings.Balance,
            Transfers = [.. plan.Plan.Transfers.Select(t => (Transfer: t, Row: plan.Moves.FirstOrDefault(m => m.Number == t.Number)))
                .Select(t => new PlanTransfer(t.Transfer, NameOf(t.Transfer.From), NameOf(t.Transfer.To), t.Row?.StartedAt is not null, t.Row?.Outcome) { BeginsAt = t.Row?.StartedAt ?? plan.DueOf(t.Transfer.StartAt) })],
            Replacements = [.. plan.Plan.Replacements.Select(r => (Replacement: r, Row: plan.Moves.FirstOrDefault(m => m.Number == r.Number)))
                .Select(r => new PlanReplacement(r.Replacement, NameOf(r.Replacement.From), NameOf(r.Replacement.To), r.Row?.StartedAt is not null, r.Row?.Outcome))],
            RefusedReplacements = [.. plan.Findings.RefusedReplacements.Select(r => new RefusedReplacement(r.Shard, NameOf(r.From), r.To is { } to ? NameOf(to) : null, r.Reason))],
            RefusedTransfers = [.. plan.Findings.RefusedTransfers.Select(r => new RefusedTransfer(r.Shard, NameOf(r.From), NameOf(r.To), r.Reason))],
        };
    }

    // A policy approves only what the planner proposes by itself, and does not overrule an operator who has unscheduled a plan.
    private static string PolicyVerdict(StoredPlan plan, FleetState fleet, SettingsSnapshot settings, DateTimeOffset now)
    {
        var verdict = AutoApply.Decide(settings.Values, plan.Facts with { Hold = settings.FirstHold }, now);
        if (verdict.Approves && plan.Approval is null && PolicyOutlook.IsLeftToPolicy(plan, fleet, settings, now))
        {
            return $"{verdict.Verdict} when its moves are due";
        }

        if (!verdict.Approves || (plan.RequestedBy is null && plan.Approval is null))
        {
            return verdict.Verdict;
        }

        var cause = plan.Approval is null ? "a person requested it" : "its earlier approval was withdrawn or has lapsed";
        return $"the plan is within the bounds of policy \"{verdict.Policy}\", but {cause}, so a person must approve";
    }

    // A warning ends once its remedy is applied. A guessed load stays one, since the plan was made on it.
    private static PlanDoubts? Doubts(StoredPlan plan, FleetState fleet) =>
        plan is { State: PlanState.Proposed, Findings.Doubts.IsLoadGuessed: false } ? PlanDoubts.Of(plan.Plan, fleet) : plan.Findings.Doubts;

    private static IEnumerable<NodeEffect> Nodes(IEnumerable<NodeFinding> nodes, FleetState fleet) => nodes.Select(n =>
    {
        _ = NodeId.TryParse(n.Node, out var id);
        return new NodeEffect(id, fleet.Find(id)?.Member.Name ?? n.Node, n.Before ?? double.NaN, n.After ?? double.NaN)
            {
                MemoryBefore = n.MemoryBefore,
                MemoryAfter = n.MemoryAfter,
            };
    });
}
