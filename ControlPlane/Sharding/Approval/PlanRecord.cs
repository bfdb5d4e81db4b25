using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text.Json;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>
/// Rows of the database as the plans that they hold. A row that cannot be read (damaged, or of another version) is a plan without actions that says so: it must keep no other
/// plan from being listed, replaced or carried out.
/// </summary>
internal static class PlanRecord
{
    /// <summary>How plans and their findings are written.</summary>
    public static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    /// <summary>Kind of the plan that stands for one that cannot be read.</summary>
    private const string Unreadable = "unreadable";

    /// <summary>The plan with all that is kept of it.</summary>
    /// <param name="earlier">An earlier reading of the row. Its parsed JSON is reused if the text is the same.</param>
    public static StoredPlan Read(PlanRow row, StoredPlan? earlier = null)
    {
        var digest = (Digest(row.Body), Digest(row.Findings));
        var (plan, findings, damage) = earlier is not null && earlier.Digest == digest && earlier.State == (PlanState)row.State
            ? (earlier.Plan, earlier.Findings, earlier.Damage)
            : Contents(row);
        return new StoredPlan(
            row.Hash, (PlanState)row.State, row.Version, plan, findings, row.StartAt, [.. row.Log.OrderBy(l => l.Id).Select(l => new PlanLogEntry(l.At, (PlanState)l.State, l.By, l.Reason))],
            [.. row.Moves.OrderBy(m => m.Number)], row.RequestedBy, row.Held, AftermathOf(row))
        {
            Damage = damage,
            Digest = digest,
        };
    }

    /// <summary>What the row says, and why that cannot be read, in words; null where it can.</summary>
    public static (Plan Plan, PlanFindings Findings, string? Damage) Contents(PlanRow row)
    {
        try
        {
            var plan = JsonSerializer.Deserialize<Plan>(row.Body, Json) ?? throw new JsonException("the plan is missing");
            var findings = JsonSerializer.Deserialize<PlanFindings>(row.Findings, Json) ?? throw new JsonException("the findings are missing");

            // What is approved is the hash. Of what is over, what can be read is shown.
            return plan.Hash == row.Hash || ((PlanState)row.State).IsEnded() ? (plan, findings, null)
                : StandIn(row, $"its content was altered and now has the hash {plan.Hash[..8]}");
        }
        catch (Exception e) when (OwnFault.Is(e, CancellationToken.None))
        {
            return StandIn(row, OwnFault.Words(e));
        }
    }

    private static ulong Digest(string json) => XxHash3.HashToUInt64(MemoryMarshal.AsBytes(json.AsSpan()));

    private static (Plan Plan, PlanFindings Findings, string Damage) StandIn(PlanRow row, string fault)
    {
        var damage = $"its database record cannot be read ({fault}); make a new plan";
        return (
            new Plan(Unreadable, row.MadeAt, 0, $"Plan {row.Hash[..4]}: {damage}", [], new PlanPreconditions([], [], 0, [])),
            new PlanFindings(0, null, null, 0, 0, 0, null, null, [], [], ""), damage);
    }

    // Only shown beside the plan.
    private static PlanAftermath? AftermathOf(PlanRow row)
    {
        try
        {
            return row.Aftermath is null ? null : JsonSerializer.Deserialize<PlanAftermath>(row.Aftermath, Json);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
