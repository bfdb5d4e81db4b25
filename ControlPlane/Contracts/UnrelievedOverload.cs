using ShardConsole.ControlPlane.Core.Planning;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>What the last planner run found about overload.</summary>
/// <param name="Unrelieved">Null if nothing is overloaded, or if a plan helps.</param>
internal sealed record OverloadVerdict(UnrelievedOverload? Unrelieved);

/// <summary>An overload for which the planner has no plan.</summary>
/// <param name="IsSevere">A node is saturated, or is predicted to be.</param>
internal sealed record UnrelievedOverload(string Subject, string Reason, bool IsSevere)
{
    // A load that is barely above its limit is left alone on purpose.
    public static UnrelievedOverload? Of(PlanningResult result, ClusterTerms terms) =>
        result is { Plan: null, NoPlan: NoPlan.NoMoveHelps or NoPlan.BenefitTooSmall or NoPlan.Unpaid, Findings: [var main, ..] }
        && main.Kind != FindingKind.Risk && main.Before > (1 + PlanLimits.Far) * main.Limit
            ? new(
                FindingText.Subject(main, terms), result.Reason,
                result.Findings.Any(f => f is { Kind: FindingKind.Saturation }
                    or { SubjectKind: SubjectKind.Node, Kind: not FindingKind.Risk, Before: >= 1 }))
            : null;
}
