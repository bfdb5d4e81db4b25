using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>A plan as it is kept.</summary>
internal sealed record StoredPlan(
    string Id, PlanState State, long Version, Plan Plan, PlanFindings Findings, DateTimeOffset? StartAt, IReadOnlyList<PlanLogEntry> Log,
    IReadOnlyList<PlanMoveRow> Moves, string? RequestedBy = null, string? Held = null, PlanAftermath? Aftermath = null)
{
    /// <summary>Begins the name under which a policy approves plans.</summary>
    public const string PolicyPrefix = "policy ";

    /// <summary>The name under which the rollout writes to a plan's history.</summary>
    public const string RolloutActor = "rollout";

    /// <summary>Hashes of the stored JSON.</summary>
    public (ulong Plan, ulong Findings) Digest { get; init; }

    /// <summary>Set by <see cref="CurrentFindings"/> while the plan is open.</summary>
    public PlanEta? Eta { get; init; }

    public string Reason => Findings.Restated?.Reason ?? Plan.Reason;

    public bool IsLowPriority => Plan.Kind == RebalancePlanner.Kind;

    /// <inheritdoc cref="PlanFindings.IsMeasured"/>
    public bool IsForMeasuredLoad => Plan.Kind is Planner.Predictive or Planner.Reactive && Findings.IsMeasured;

    /// <summary>It guards against overloads of the last days or against a risk, and none is predicted.</summary>
    public bool IsPrecaution => PlanFinding.IsPrecaution(Findings.Causes);

    public bool IsForPast => Findings.Causes is [{ Basis: FindingBasis.History }, ..];

    /// <summary>The scores that its figures are of. A risk shows only in the load scores.</summary>
    public ScoreBoard Shown(ScoreBoard board) => Findings.Causes is [{ Kind: FindingKind.Risk }, ..] ? board : board.Likely();

    public bool IsManual => Plan.Kind == PlanKinds.Manual;

    public bool IsBalance => Plan.Kind == PlanKinds.Balance;

    /// <summary>It answers no overload, so it has no start of its own, and no planner would replace it.</summary>
    public bool IsChosenByOperator => IsManual || IsBalance;

    /// <summary>Its history without the rollout's entries. A hold repeats the plan's state, but decides nothing.</summary>
    public IEnumerable<PlanLogEntry> Decisions => Log.Where(entry => entry.By != RolloutActor);

    /// <summary>The entry that last set its start; null if it was never approved.</summary>
    public PlanLogEntry? Approval => Decisions.LastOrDefault(entry => entry.State is PlanState.Approved or PlanState.Scheduled);

    /// <summary>The user who approved or scheduled it; null if a policy or a resize did, or if it was not approved.</summary>
    public string? ApprovedByPerson =>
        Findings.PartOf is null && Approval?.By is { } by
        && !by.StartsWith(PolicyPrefix, StringComparison.Ordinal) ? by : null;

    /// <summary>The name of the policy that approved it; null if none did.</summary>
    public string? ApprovedByPolicy => PolicyOf(Approval?.By);

    /// <summary>What the gate judges. The resize that it may be a part of is taken to stand; <see cref="PlanGates"/> reads that.</summary>
    public Mandate Mandate => new(Plan, State, StartAt, Terms, Facts)
    {
        Resize = Findings.PartOf is null ? null : Mandate.Direct(),
        Outcomes = Moves.Where(row => row.Outcome is not null).ToDictionary(row => row.Number, row => row.Outcome!),
    };

    /// <summary>Earlier versions stored only who approved.</summary>
    public ApprovalTerms Terms => Findings.Terms ?? new ApprovalTerms
    {
        Policy = ApprovedByPolicy is { } name && Plan.Kind != SteeringPlanner.Kind ? new(name, Findings.Confidence, GainMinutes, 0) : null,
    };

    /// <summary>What policies decide by.</summary>
    public PolicyFacts Facts =>
        PolicyFacts.Of(
            Plan, Findings.Bytes, Findings.Confidence, GainMinutes) with
        {
            CutFrom = Findings.CutFrom,
            IsEstimated = Findings.IsEstimated,
            HeldBy = Findings.HeldBy,
            MayOverfill = Findings.Doubts?.Exceeds,
            Stall = Findings.Stall,
            FollowsFailure = Findings.FollowsFailure,
            SpentBytes = Findings.SpentBytes,
        };

    private double GainMinutes =>
        Findings.GainMinutes ?? Findings.MinutesOverBefore - Findings.MinutesOverAfter + Findings.InheritedMinutes;

    /// <summary>Its size, or that of the largest plan that it was cut out of: what an edit of it is a part of.</summary>
    public PlanSize Largest =>
        new(Math.Max(Plan.ActionCount, Findings.CutFrom.Actions), Math.Max(Findings.Bytes, Findings.CutFrom.Bytes));

    /// <summary>Why the record cannot be read; null if it can. A damaged plan has no actions and never runs.</summary>
    public string? Damage { get; init; }

    /// <summary>Hash of the plan that this one reverts. Earlier versions said so only in the reason.</summary>
    public string? Reverts =>
        Findings.Reverts ?? (Plan.Reason.StartsWith("Takes back plan ", StringComparison.Ordinal) ? Findings.MadeFrom : null);

    /// <summary>The policy that acts under a name; null if the name is a person's.</summary>
    public static string? PolicyOf(string? actor) =>
        actor?.StartsWith(PolicyPrefix, StringComparison.Ordinal) == true ? actor[PolicyPrefix.Length..] : null;

    /// <inheritdoc cref="PlanSummary.Overdue"/>
    public bool IsOverdue(DateTimeOffset now)
    {
        if (Plan.Kind is not (Planner.Predictive or Planner.Reactive) || Findings.CrossesAt is not { } crossing)
        {
            return false;
        }

        // A plan for an overload that had already begun is late only after the time that it was planned for.
        var statedAt = Findings.Restated?.At ?? Plan.MadeAt;
        var due = crossing > statedAt ? crossing : statedAt + (Findings.Basis ?? PlanBasis.Forecast).Ahead;
        return (Log.FirstOrDefault(l => l.State == PlanState.Running)?.At ?? (State.IsEnded() ? null : now)) >= due;
    }

    public bool IsScheduledByPolicy(DateTimeOffset now) => State == PlanState.Scheduled && StartAt > now && ApprovedByPolicy is not null;

    public OpenPlan AsOpen(DateTimeOffset now) => new(Id, State, Plan, IsScheduledByPolicy(now))
    {
        Basis = Findings.Basis ?? PlanBasis.Forecast,
        IsPrecaution = IsPrecaution,
        ObservedPeak = Findings.Causes is [{ Basis: not FindingBasis.Forecast } main, ..] ? main.Before : null,
        RestatedAt = Findings.Restated?.At,
        Capacities = [.. Findings.Nodes.Where(node => node.Capacity > 0).Select(node => (node.Node, node.Capacity))],
    };

    /// <summary>Changes with every change of state.</summary>
    public string Etag => $"\"{Id[..8]}-{Version}\"";

    /// <summary>When an action that has not started is due; null if that is on approval, or as soon as there is capacity.</summary>
    public DateTimeOffset? DueOf(DateTimeOffset? planned) =>
        State == PlanState.Scheduled && !(OwnStartOf(planned) > StartAt) ? StartAt : OwnStartOf(planned);

    /// <summary>An action's own start; null if it starts with the plan.</summary>
    public DateTimeOffset? OwnStartOf(PlanMoveRow row) =>
        OwnStartOf(Plan.TransferOf(row.Number)?.StartAt ?? Plan.Moves.ElementAtOrDefault(row.Number - 1)?.StartAt);

    /// <summary>
    /// An action's own start; null if it starts with the plan. Actions keep their planned starts while the plan is proposed, and if it was
    /// scheduled for its suggested time. If a person or a window set the time, they start with the plan.
    /// </summary>
    /// <param name="planned">Start of a move or of a transfer of leadership, as planned.</param>
    public DateTimeOffset? OwnStartOf(DateTimeOffset? planned)
    {
        if (State == PlanState.Proposed || planned is null)
        {
            return planned;
        }

        if (Approval is not { State: PlanState.Scheduled } scheduled)
        {
            return null;
        }

        var own = Findings.SuggestedStart is { } suggested && suggested > scheduled.At ? suggested : scheduled.At;
        return StartAt is { } at && (at - own).Duration() <= TimeSpan.FromSeconds(1) ? planned : null;
    }
}
