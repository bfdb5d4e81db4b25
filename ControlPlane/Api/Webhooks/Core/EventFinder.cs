using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Rollout;
using ShardConsole.ControlPlane.Sharding.Scaling;

namespace ShardConsole.ControlPlane.Api.Webhooks.Core;

/// <summary>What webhooks remember of the past. Kept as JSON, append-only.</summary>
/// <param name="Audit">The last row of the audit that was looked at; -1 before the first look.</param>
internal sealed record WebhookMemory(long Audit)
{
    /// <summary>The status of the cluster that was last sent.</summary>
    public ClusterStatus Status { get; init; }

    /// <summary>The causes that were sent since the status was last ok.</summary>
    public IReadOnlyList<string> Causes { get; init; } = [];

    /// <summary>By <see cref="OpenEvents.KeyOf"/>.</summary>
    public IReadOnlyDictionary<string, OpenEvent> Open { get; init; } = new Dictionary<string, OpenEvent>();

    /// <summary>The kinds that each enabled webhook has subscribed to, by its id; null in the record of version 0.4.</summary>
    public IReadOnlyDictionary<long, string>? Subscriptions { get; init; }

    /// <summary>Before the first look.</summary>
    public static readonly WebhookMemory Fresh = new(-1);
}

/// <summary>How the cluster stands.</summary>
/// <param name="Away">Names of members that neither answer nor report.</param>
/// <param name="Skill">1 − error ÷ error of repeating yesterday, one hour ahead; null or NaN while unknown.</param>
internal sealed record WebhookSight(IReadOnlyList<string> Away, double? Skill, CapacityReport? Capacity = null, OverloadVerdict? Overload = null)
{
    /// <inheritdoc cref="IPromises.Missed"/>
    public IReadOnlyDictionary<string, PlanPromise>? Missed { get; init; }

    /// <summary>How long the condition of a server that is down has held.</summary>
    public Func<string, TimeSpan> DownFor { get; init; } = static _ => TimeSpan.Zero;

    public IReadOnlyList<Silence> Silences { get; init; } = [];

    /// <summary>A policy is enabled, so a new plan may need no person.</summary>
    public bool HasPolicies { get; init; }

    public bool IsSilenced(string subject) => Silences.Any(silence => silence.Covers(subject));
}

/// <summary>Finds the events that the audit log records.</summary>
internal static class EventFinder
{
    /// <summary>What a row of the audit tells of; null where webhooks do not tell it.</summary>
    public static WebhookEvent? Of(AuditRow row)
    {
        var plan = row.Plan.Length >= 4 ? row.Plan[..4] : row.Plan;
        var (kind, title) = row.Action switch
        {
            "plan-proposed" => (WebhookKinds.PlanProposed, $"Plan {plan} needs approval"),
            "plan-stale" => (WebhookKinds.PlanStale, $"Plan {plan} is stale"),
            "plan-approved" => (WebhookKinds.PlanApproved, $"Plan {plan} was approved"),
            "plan-scheduled" => (WebhookKinds.PlanApproved, $"Plan {plan} was scheduled"),
            "plan-failed" when row.By == ResizeDriver.By => (WebhookKinds.ResizeFailed, $"Resize {plan} failed"),
            "plan-done" => (WebhookKinds.PlanFinished, $"Plan {plan} is done"),
            "plan-failed" => (WebhookKinds.PlanFinished, $"Plan {plan} failed"),
            "plan-halted" when row.By == RolloutDriver.By => (WebhookKinds.PlanFinished, $"Plan {plan} was cancelled"),
            "move-failed" => (WebhookKinds.MigrationFailed, $"{Show.Sentence(row.Subject)} of plan {plan} did not complete"),
            _ => ("", ""),
        };
        return kind.Length == 0 ? null
            : new WebhookEvent(kind, row.At, title, row.Detail, row.By, row.Subject, row.Plan, kind == WebhookKinds.MigrationFailed ? $"{Urls.Migrations}?state=failed" : Urls.Plan(row.Plan))
            {
                Severity = row.Action is "plan-failed" or "move-failed" ? EventSeverity.Warning : EventSeverity.Info,
            };
    }
}
