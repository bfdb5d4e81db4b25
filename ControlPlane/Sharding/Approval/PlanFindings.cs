using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Balancing;
using ShardConsole.ControlPlane.Core.Planning.Replacement;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>What was found out when a plan was made. Persisted with it as JSON: fields are added, and the name of one that went never means anything else. Numbers that are unknown are null.</summary>
internal sealed record PlanFindings(
    long Bytes, double? BalanceBefore, double? BalanceAfter, double MinutesOverBefore, double MinutesOverAfter, double Confidence,
    DateTimeOffset? CrossesAt, DateTimeOffset? SuggestedStart, IReadOnlyList<NodeFinding> Nodes, IReadOnlyList<Refusal> Refused, string PolicyVerdict)
{
    /// <summary>Why the cluster is too small; null if it is not.</summary>
    public string? Sizing { get; init; }

    /// <summary>Until when it was planned, where no placement holds for the whole horizon: balance, minutes and nodes are of that time. Null: the whole horizon.</summary>
    public DateTimeOffset? PlannedUntil { get; init; }

    /// <summary>What later looks judge the plan by; null in plans of versions that did not say it.</summary>
    public PlanBasis? Basis { get; init; }

    /// <summary>Transfers of leadership that were looked at and not taken.</summary>
    public IReadOnlyList<TransferRefusal> RefusedTransfers { get; init; } = [];

    /// <summary>Replacements of replicas that were looked at and not taken.</summary>
    public IReadOnlyList<ReplacementRefusal> RefusedReplacements { get; init; } = [];

    /// <summary>Segments that alone were allowed to move; null: all.</summary>
    public IReadOnlyList<int>? Only { get; init; }

    /// <summary>When the forecast was made that it was planned for, model time; null where it was planned for measured load, or for none.</summary>
    public DateTimeOffset? ForecastAt { get; init; }

    /// <summary>Hash of the plan that this one was made from by an edit or a refresh; null for one that stands for itself.</summary>
    public string? MadeFrom { get; init; }

    /// <summary>The slots of each move, in the moves' order; null where the slots of a segment never change.</summary>
    public IReadOnlyList<SlotSet>? Slots { get; init; }

    /// <summary>What the planner found, the main one first; empty in plans of versions that stored only sentences.</summary>
    public IReadOnlyList<PlanFinding> Causes { get; init; } = [];

    /// <summary>The first sentence of the reason; null if it was not written separately.</summary>
    public string? Headline { get; init; }

    /// <summary>Null while the plan's own reason holds.</summary>
    public Restatement? Restated { get; init; }

    /// <summary>Hash of the plan that replaced this one while it was proposed.</summary>
    public string? ReplacedBy { get; init; }

    /// <summary>The minutes of overload that the plan ends or eases; null in plans of versions that did not store them.</summary>
    public double? GainMinutes { get; init; }

    /// <summary>Only in plans without <see cref="GainMinutes"/>: the part of the minutes over a limit that does not count against them.</summary>
    public double InheritedMinutes { get; init; }

    /// <inheritdoc cref="PolicyFacts.CutFrom"/>
    public PlanSize CutFrom { get; init; }

    /// <summary>The worst shards over the sharding threshold, without the plan or with it; null in plans of versions that did not store them.</summary>
    public IReadOnlyList<ShardFinding>? Shards { get; init; }

    /// <summary>The planner had no usable forecast.</summary>
    public bool WithoutForecast { get; init; }

    /// <summary>When the minutes over the limits were last recomputed because the plan was overdue.</summary>
    public DateTimeOffset? ReassessedAt { get; init; }

    /// <summary>What the operator asked for; set exactly in manual plans.</summary>
    public MoveSelection? Manual { get; init; }

    /// <summary>Set exactly in plans of the kind "balance".</summary>
    public Balance? Balance { get; init; }

    /// <summary>What it moves is still to be pinned.</summary>
    public bool IsPinPending { get; init; }

    /// <summary>Hash of the plan that this one reverts.</summary>
    public string? Reverts { get; init; }

    /// <summary>Hash of the resize whose primaries this plan fills or drains.</summary>
    public string? PartOf { get; init; }

    /// <summary>Of its latest approval; null before the first, and in plans that version 0.5 or older approved.</summary>
    public ApprovalTerms? Terms { get; init; }

    /// <summary>What the rollout or the resize last waited for; null if it was making progress.</summary>
    public PlanWait? Wait { get; init; }

    /// <summary>The numbers of the actions that an operator cancelled.</summary>
    public IReadOnlyList<int> CancelledByOperator { get; init; } = [];

    /// <summary>What the clients of its nodes saw around its moves; empty until it runs.</summary>
    public IReadOnlyList<ClientEffect> Clients { get; init; } = [];

    /// <summary>The redirects or errors that began with its moves and did not fade; otherwise null.</summary>
    public ClientTrouble? ClientTrouble { get; init; }

    /// <summary>It rests on history whose split among the slots was estimated.</summary>
    public bool IsEstimated { get; init; }

    /// <inheritdoc cref="PolicyFacts.HeldBy"/>
    public Restraint? HeldBy { get; init; }

    /// <inheritdoc cref="PolicyFacts.FollowsFailure"/>
    public bool FollowsFailure { get; init; }

    /// <inheritdoc cref="PolicyFacts.SpentBytes"/>
    public IReadOnlyDictionary<string, long>? SpentBytes { get; init; }

    /// <summary>Null if nothing was in doubt when it was made.</summary>
    public PlanDoubts? Doubts { get; init; }

    /// <summary>The longest stall that was expected when the plan was made; null for our nodes, and if it was unknown.</summary>
    public MoveStall? Stall { get; init; }

    /// <summary>The stall or failover with which one of its moves paused rebalancing; otherwise null.</summary>
    public string? Harm { get; init; }

    /// <summary>Null if the plan separates no segments that were used together when it was made.</summary>
    public SeparatedPairs? Separated { get; init; }

    /// <summary>Null until the plan starts, and if it promises no CPU load.</summary>
    public PromiseState? Promise { get; init; }

    /// <summary>The main finding is an overload that no forecast showed, or a saturated node.</summary>
    internal bool IsMeasured => Causes is [{ Basis: FindingBasis.Measured } or { Kind: FindingKind.Saturation }, ..];

    /// <summary>The same with what the cluster says about a plan's slots and servers. CPU figures from key counts are left out.</summary>
    public PlanFindings In(FleetState state, Plan plan)
    {
        // A resize has no moves of its own, and keeps the stall of its trial.
        var found = this with
        {
            Slots = PlanSlots.Of(plan, state),
            Doubts = PlanDoubts.Of(plan, state),
            Stall = plan.Resize is null ? PlanStalls.Longest(plan, state) : Stall,
        };
        return found.Doubts is { IsLoadGuessed: true }
            ? found with { BalanceAfter = null, Nodes = [.. Nodes.Select(n => n with { After = null })] } : found;
    }

    /// <summary>The same with the newer reason and effect of a waiting plan. Its start and what policies judge it by stay.</summary>
    public PlanFindings RestatedAs(PlanningResult current, DateTimeOffset now)
    {
        var found = Of(current, PolicyVerdict, now);
        return Doubts is { IsLoadGuessed: true } ? this : this with
        {
            Restated = new(now, current.Reason) { WasMeasured = Restated?.WasMeasured ?? IsMeasured },
            Headline = found.Headline,
            Causes = found.Causes,
            CrossesAt = found.CrossesAt,
            PlannedUntil = found.PlannedUntil,
            Sizing = found.Sizing,
            BalanceBefore = found.BalanceBefore,
            BalanceAfter = found.BalanceAfter,
            MinutesOverBefore = found.MinutesOverBefore,
            MinutesOverAfter = found.MinutesOverAfter,
            Nodes = found.Nodes,
            Shards = found.Shards,
        };
    }

    /// <summary>The findings of a planner's result.</summary>
    public static PlanFindings Of(PlanningResult result, string policyVerdict, DateTimeOffset now)
    {
        var f = result.Figures;
        return new PlanFindings(
            f.Bytes, Known(f.BalanceBefore), Known(f.BalanceAfter), f.MinutesOverBefore,
            f.MinutesOverAfter, double.IsNaN(f.Confidence) ? 0 : f.Confidence, f.CrossesAt, f.SuggestedStart,
            [.. result.Nodes.Select(Of)], result.Refusals, policyVerdict)
        {
            Causes = result.Findings,
            Headline = result.Headline,
            GainMinutes = f.GainMinutes,
            Sizing = result.Shortage is { } shortage ? FindingText.Of(shortage, now) : null,
            PlannedUntil = result.PlannedUntil,
            Basis = result.Basis,
            RefusedTransfers = result.TransferRefusals,
            Shards = result.Plan is { } made ? PlanHotSpots.Shards(result.Shards, made.Preconditions.ThresholdMillicores) : [],
            WithoutForecast = result.Reactive is not null,
        };
    }

    /// <summary>The findings of a plan that replaces replicas.</summary>
    public static PlanFindings Of(ReplacementResult result)
    {
        var known = result.Nodes.Where(n => double.IsFinite(n.Before) && double.IsFinite(n.After)).ToList();
        double? Balance(Func<NodeRatioEffect, double> of) => known.Count > 0 && known.Average(of) > 0 ? known.Max(of) / known.Average(of) : null;
        return new PlanFindings(
            result.Replacements.Sum(r => r.Bytes), Balance(n => n.Before), Balance(n => n.After), 0, 0, 1, null, null,
            [.. result.Nodes.Select(Of)], [], "")
        {
            RefusedReplacements = result.Refusals,
        };
    }

    private static NodeFinding Of(NodeRatioEffect effect) => new(effect.Node.ToString(), Known(effect.Before), Known(effect.After))
    {
        MemoryBefore = Known(effect.Memory?.Before ?? double.NaN),
        MemoryAfter = Known(effect.Memory?.After ?? double.NaN),
        Capacity = effect.Capacity,
    };

    private static double? Known(double value) => double.IsFinite(value) ? value : null;
}

/// <summary>A newer reason for a plan's unchanged moves.</summary>
internal sealed record Restatement(DateTimeOffset At, string Reason)
{
    /// <summary>The plan was made for measured load, so the peaks in its preconditions are no forecast.</summary>
    public bool WasMeasured { get; init; }
}

/// <summary>Predicted peak of a shard, and the sharding threshold at that time, in millicores.</summary>
internal sealed record ShardFinding(ShardId Shard, double Before, double? After, double Threshold);

/// <summary>Predicted CPU peak of a node, ratio of capacity; null where unknown.</summary>
internal sealed record NodeFinding(string Node, double? Before, double? After)
{
    /// <summary>The same for its memory; null unless some node was running short of memory.</summary>
    public double? MemoryBefore { get; init; }

    public double? MemoryAfter { get; init; }

    /// <inheritdoc cref="NodeRatioEffect.Capacity"/>
    public double Capacity { get; init; }
}
