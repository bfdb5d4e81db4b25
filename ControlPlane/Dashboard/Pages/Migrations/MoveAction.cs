using System.Text.Json;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Migrations;

/// <summary>What a person may do with a migration, in words: when it is allowed, why not, what happens, how to undo it.</summary>
/// <param name="Verb">"Pause", for "Pause migration".</param>
/// <param name="Done">"Paused".</param>
/// <param name="IsDestructive">It takes something away.</param>
internal sealed record MoveAction(MoveChange Change, string Verb, string Done, string Icon, bool IsDestructive)
{
    private static readonly MoveAction Pause = new(MoveChange.Pause, "Pause", "Paused", Icons.Material.Outlined.Pause, false);
    private static readonly MoveAction Resume = new(MoveChange.Resume, "Resume", "Resumed", Icons.Material.Outlined.PlayArrow, false);
    private static readonly MoveAction Cancel = new(MoveChange.Cancel, "Cancel", "Cancelled", Icons.Material.Outlined.Close, true);
    private static readonly MoveAction Rollback = new(MoveChange.Rollback, "Roll back", "Rolling back", Icons.Material.Outlined.Undo, true);
    private static readonly MoveAction Finish = new(MoveChange.Finish, "Finish", "Finished", Icons.Material.Outlined.Done, true);

    /// <summary>The actions of a migration, the same places in every row: pause or resume, then cancel; once the segment has moved, roll back and finish.</summary>
    public static IReadOnlyList<MoveAction> Of(MigrationStatus status) =>
        status.Phase.IsEnded() ? [] : status.Phase >= MigrationPhase.Retaining ? [Rollback, Finish] : [status.Paused ? Resume : Pause, Cancel];

    /// <summary>The same for the cluster at hand. An atomic migration keeps no copy, and pauses only while it is queued.</summary>
    public static IReadOnlyList<MoveAction> Of(MigrationStatus status, FleetCapabilities can) => can.RetainsCopies ? Of(status)
        : [.. Of(status).Where(a => a == Resume || (a == Cancel && status.Phase.CanCancel()) || (a == Pause && status.Phase == MigrationPhase.Preparing)).Select(a => a with { IsAtomic = true })];

    /// <summary>The servers move the slots themselves.</summary>
    public bool IsAtomic { get; private init; }

    /// <summary>What happens to atomic migrations.</summary>
    public static string AtomicEffect(MoveChange change) => change switch
    {
        MoveChange.Pause => "The migration stays queued until it is resumed. A running copy cannot be paused.",
        MoveChange.Resume => "The migration starts when there is capacity and its checks pass.",
        _ => "The slots stay with the source, unless the servers hand them over first. Slots that are copied in the same job are affected too.",
    };

    /// <summary>Why it is not possible now; null where it is.</summary>
    public string? WhyNot(MigrationStatus m) => Change switch
    {
        MoveChange.Pause => m.Phase.CanPause() ? null : "The cut-over is in progress and cannot be paused.",
        MoveChange.Cancel => m.Phase.CanCancel() ? null : "The migration has committed and can no longer be cancelled.",
        MoveChange.Rollback or MoveChange.Finish => m.Phase.IsRetained() ? null
            : m.Phase == MigrationPhase.Cleaning ? "The rollback window has ended. Revert the plan to move the segment back." : $"The migration is already {m.Phase.Label().ToLowerInvariant()}.",
        _ => null,
    };

    /// <summary>"Pause the migration of segment 427".</summary>
    public string Title(MigrationStatus m) => $"{Verb} the migration of {(m.Slots is { Length: > 0 } slots ? $"slots {Show.Slots(slots, 2)}" : $"segment {m.Segment}")}";

    /// <summary>What happens, in order.</summary>
    public string[] Happens(MigrationStatus m) => IsAtomic ? [AtomicEffect(Change)] : Change switch
    {
        MoveChange.Pause => [$"Copying segment {m.Segment} to {m.To} pauses at {Show.Bytes(m.CopiedBytes)} of {Show.Bytes(m.TotalBytes)}.", "Writes are still replicated to the target, so nothing is copied twice.", "The migration still counts towards the concurrency limit."],
        MoveChange.Resume => [$"Copying segment {m.Segment} continues from {Show.Bytes(m.CopiedBytes)}."],
        MoveChange.Cancel => [$"Copying segment {m.Segment} from {m.From} to {m.To} stops.", $"{m.To} discards the {Show.Bytes(m.CopiedBytes)} that it has received.", $"{m.From} keeps serving the segment. The plan's other moves continue."],
        MoveChange.Rollback => [$"{m.From} receives the writes made since the cut-over, and is verified against {m.To}.", $"A new migration returns segment {m.Segment} to {m.From}.", $"{m.To} deletes its copy."],
        _ => ["The rollback window ends now.", $"{m.From} deletes its copy of segment {m.Segment} ({Show.Bytes(m.TotalBytes)})."],
    };

    /// <summary>What clients notice.</summary>
    public string Clients(MigrationStatus m) => Change switch
    {
        MoveChange.Cancel when m.Phase == MigrationPhase.CuttingOver => "The source serves the commands that are being held.",
        MoveChange.Rollback => "Commands for the segment wait a few milliseconds at the cut-over.",
        _ => "None.",
    };

    /// <summary>How to undo it.</summary>
    public string Undo() => Change switch
    {
        MoveChange.Pause => "Resume it at any time.",
        MoveChange.Resume when IsAtomic => "Pause it again while it is queued.",
        MoveChange.Resume => "Pause it again before its cut-over.",
        MoveChange.Finish => "This cannot be undone. Revert the plan to move the segment back.",
        _ => "Use “Move to…” on the Plans page.",
    };

    /// <summary>The call that does the same.</summary>
    public ApiCall Call(MigrationStatus m) => new("POST", $"/api/v1/migrations/{m.Id}/{Change.ToString().ToLowerInvariant()}", JsonSerializer.Serialize(new { reason = "…" }));
}
