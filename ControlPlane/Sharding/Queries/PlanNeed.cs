using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Queries;

/// <summary>A plan that waits for a person, with what it does and what it is good for in one line.</summary>
internal static class PlanNeed
{
    /// <summary>The kind of item for an approved plan that will not relieve its overload in time.</summary>
    public const string LateKind = "late-plan";

    /// <summary>What is asked of a person.</summary>
    public static NeedsYou Of(StoredPlan stored, FleetState state, PlanningOptions planning, DateTimeOffset now)
    {
        var (plan, findings, damage) = (stored.Plan, stored.Findings, stored.Damage);
        if (damage is not null)
        {
            return new NeedsYou("plan", $"Reject plan {stored.Id[..4]}", Show.Sentence(damage), Urls.Plan(stored.Id[..4]), $"Review plan {stored.Id[..4]}", null);
        }

        var work = plan.Resize is { } resize ? Show.Sentence(CapacityText.Of(resize)) : Actions(plan);
        var size = findings.Bytes > 0 && plan.Resize is null ? $", {Show.Bytes(findings.Bytes)}, about {Show.Seconds(PlanStalls.Seconds(plan, state, planning))}" : "";
        var advice = plan.Resize is null ? state.AdviceOnly : null;
        var title = advice is null ? "Approve plan" : state.NeedsAllowMoves ? "Allow moves to run plan" : "Review the advice of plan";

        // No hot spot beside the item shows what such a plan is for.
        var why = stored.IsForPast ? findings.Headline : null;
        var detail = $"{why} {work}{size}.{(findings.CrossesAt <= now ? "" : Gain(findings))} {advice}".Trim();
        return new NeedsYou("plan", $"{title} {stored.Id[..4]}", detail, Urls.Plan(stored.Id[..4]), $"Review plan {stored.Id[..4]}", findings.CrossesAt)
        {
            Plan = stored.Id,
            IsAdvice = advice is not null,
            IsUnpredicted = findings.CrossesAt <= plan.MadeAt,
            StartAt = stored.StartAt,
            PlannedUntil = findings.PlannedUntil,
        };
    }

    private static string Actions(Plan plan)
    {
        string[] parts =
        [
            plan.Transfers.Length > 0 ? Show.Of(plan.Transfers.Length, "leader transfer") : "",
            plan.Replacements.Length > 0 ? Show.Of(plan.Replacements.Length, "replica move") : "",
            plan.Moves.Length > 0 ? Show.Of(plan.Moves.Length, "move") : "",
        ];
        return string.Join(", ", parts.Where(p => p.Length > 0));
    }

    private static string Gain(PlanFindings findings) =>
        findings.MinutesOverBefore > findings.MinutesOverAfter ? $" Time over limit: {Minutes(findings.MinutesOverBefore)}\u00A0→\u00A0{Minutes(findings.MinutesOverAfter)}." : "";

    private static string Minutes(double minutes) => minutes > 0 ? Show.Seconds(60 * minutes) : "0";
}
