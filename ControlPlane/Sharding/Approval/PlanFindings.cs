using ShardConsole.ControlPlane.Core.Planning;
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
    /// <summary>Whether the cluster is too small or too large for its forecast; null where its size fits.</summary>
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

    /// <inheritdoc cref="PlanFigures.InheritedMinutes"/>
    public double InheritedMinutes { get; init; }

    /// <inheritdoc cref="PolicyFacts.CutFrom"/>
    public PlanSize CutFrom { get; init; }

    /// <summary>The worst shards over the sharding threshold, without the plan or with it; null in plans of versions that did not store them.</summary>
    public IReadOnlyList<ShardFinding>? Shards { get; init; }

    /// <summary>The planner had no usable forecast.</summary>
    public bool WithoutForecast { get; init; }

    /// <summary>When the minutes over the limits were last recomputed because the plan was overdue.</summary>
    public DateTimeOffset? ReassessedAt { get; init; }

    /// <summary>Hash of the plan that this one reverts.</summary>
    public string? Reverts { get; init; }

    /// <summary>The findings of a planner's result.</summary>
    public static PlanFindings Of(PlanningResult result, string policyVerdict)
    {
        var f = result.Figures;
        return new PlanFindings(
            f.Bytes, Known(f.BalanceBefore), Known(f.BalanceAfter), f.MinutesOverBefore + f.NodeMinutesOverBefore,
            f.MinutesOverAfter + f.NodeMinutesOverAfter, double.IsNaN(f.Confidence) ? 0 : f.Confidence, f.CrossesAt, f.SuggestedStart,
            [.. result.Nodes.Select(n => new NodeFinding(n.Node.ToString(), Known(n.Before), Known(n.After)))], result.Refusals, policyVerdict)
        {
            InheritedMinutes = f.InheritedMinutes,
            Sizing = result.Sizing,
            PlannedUntil = result is { PlannedFor: not null, Plan: { } plan } ? plan.MadeAt + result.Basis.Ahead : null,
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
            [.. result.Nodes.Select(n => new NodeFinding(n.Node.ToString(), Known(n.Before), Known(n.After)))], [], "")
        {
            RefusedReplacements = result.Refusals,
        };
    }

    private static double? Known(double value) => double.IsFinite(value) ? value : null;
}

/// <summary>Predicted peak of a shard, and the sharding threshold at that time, in millicores.</summary>
internal sealed record ShardFinding(ShardId Shard, double Before, double? After, double Threshold);

/// <summary>Predicted CPU peak of a node, ratio of capacity; null where unknown.</summary>
internal sealed record NodeFinding(string Node, double? Before, double? After);
