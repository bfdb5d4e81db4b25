using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Pins what a manual plan has moved, if its author asked for that. One caller at a time.</summary>
internal sealed class MovePins(PlanStore plans, SettingsStore settings)
{
    private int? seenVersion;

    public static string NameOf(string plan) => $"plan {plan[..8]}";

    /// <summary>A plan's completed moves whose segments are still on their targets.</summary>
    public static List<Move> Arrived(PlanDetail plan, IReadOnlyList<ShardId> owners) =>
    [
        .. plan.Moves.Where(row => MoveOutcome.HasMoved(row.Outcome)).Select(row => row.Move)
            .Where(move => owners.ElementAtOrDefault(move.Segment.Value) == move.To),
    ];

    /// <summary>The settings with a plan's pin on exactly these moves; without the pin if there are none.</summary>
    public static SettingsValues With(SettingsValues values, string plan, IReadOnlyList<Move> moved)
    {
        var others = values.Constraints.Where(rule => rule.Name != NameOf(plan));
        var pin = new ConstraintRule(
            NameOf(plan), ConstraintKind.Pin, true, [.. moved.Select(m => (int)m.Segment.Value)], [], "manual move");
        return values with { Constraints = moved.Count == 0 ? [.. others] : [.. others, pin] };
    }

    /// <summary>Pins the moves of plans that have ended without their pin, as after a stop.</summary>
    public async Task PollAsync(DateTimeOffset now, CancellationToken cancellation)
    {
        var version = plans.Version;
        if (version == seenVersion)
        {
            return;
        }

        foreach (var plan in await plans.AwaitingPinAsync(cancellation))
        {
            await PinAsync(plan, now, cancellation);
        }

        seenVersion = version;
    }

    /// <summary>The pin is saved before the plan's mark is cleared, so a crash between the two only repeats it.</summary>
    public async Task PinAsync(StoredPlan plan, DateTimeOffset now, CancellationToken cancellation)
    {
        var moved = plan.Moves.Where(row => MoveOutcome.HasMoved(row.Outcome)).Select(row => plan.Plan.Moves[row.Number - 1]).ToList();
        if (moved.Count > 0)
        {
            var (by, reason) = (plan.Log[0].By, $"pins what plan {plan.Id[..4]} moved");
            var saved = await settings.ChangeAsync(current => (With(current.Values, plan.Id, moved), null), by, reason, null, cancellation);
            var note = saved.Done ? $"is pinned by the constraint “{NameOf(plan.Id)}”" : $"could not be pinned: {saved.Detail}";
            await plans.NoteAsync(plan.Id, now, by, $"what has moved {note}", cancellation, "plan-pin");
        }

        await plans.UpdateFindingsAsync(plan.Id, findings => findings with { IsPinPending = false }, null, cancellation);
    }
}
