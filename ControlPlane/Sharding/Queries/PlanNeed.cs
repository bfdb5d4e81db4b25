using System.Globalization;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Queries;

/// <summary>A plan that waits for a person, with what it does and what it is good for in one line.</summary>
internal static class PlanNeed
{
    /// <summary>What is asked of a person.</summary>
    public static NeedsYou Of(PlanRow row, FleetState state, PlanningOptions planning)
    {
        var (plan, findings, damage) = PlanRecord.Contents(row);
        if (damage is not null)
        {
            return new NeedsYou("plan", $"Reject plan {row.Hash[..4]}", Show.Sentence(damage), Urls.Plan(row.Hash[..4]), $"Review plan {row.Hash[..4]}", null);
        }

        var work = Actions(plan);
        var size = findings.Bytes > 0 ? $", {Show.Bytes(findings.Bytes)}, {Show.Seconds(PlanDuration.Seconds(plan, state.Map, state.Limits, planning))}" : "";
        return new NeedsYou("plan", $"Approve plan {row.Hash[..4]}", $"{work}{size}.{Gain(findings, state)}", Urls.Plan(row.Hash[..4]), $"Review plan {row.Hash[..4]}", row.UsefulUntil)
        {
            Plan = row.Hash,
            StartAt = row.StartAt,
            PlannedUntil = findings.PlannedUntil,
        };
    }

    private static string Actions(Plan plan)
    {
        string[] parts =
        [
            plan.Transfers.Length > 0 ? Show.Of(plan.Transfers.Length, "new leader") : "",
            plan.Replacements.Length > 0 ? Show.Of(plan.Replacements.Length, "new replica") : "",
            plan.Moves.Length > 0 ? Show.Of(plan.Moves.Length, "move") : "",
        ];
        return string.Join(", ", parts.Where(p => p.Length > 0));
    }

    // The busiest node's peak where the plan lowers it; else what it saves over the limits.
    private static string Gain(PlanFindings findings, FleetState state)
    {
        if (findings.Nodes.Where(n => n is { Before: not null, After: not null }).MaxBy(n => n.Before) is { } busiest && busiest.Before - busiest.After >= 0.01)
        {
            var name = NodeId.TryParse(busiest.Node, out var id) ? state.Find(id)?.Member.Name ?? busiest.Node : busiest.Node;
            return $" {name} peaks at {Show.Percent(busiest.After!.Value)} instead of {Show.Percent(busiest.Before!.Value)}.";
        }

        return findings.MinutesOverBefore > findings.MinutesOverAfter
            ? string.Create(CultureInfo.InvariantCulture, $" {Show.Number(findings.MinutesOverBefore)} → {Show.Number(findings.MinutesOverAfter)} minutes over the limits.")
            : "";
    }
}
