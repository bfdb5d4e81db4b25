using System.Globalization;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Incidents.Core;
using ShardConsole.ControlPlane.Sharding.Rollout;
using ShardConsole.ControlPlane.Sharding.Scaling;

namespace ShardConsole.ControlPlane.Api.Webhooks.Core;

/// <summary>What webhooks remember of the past. Kept as JSON, append-only.</summary>
/// <param name="Audit">The last row of the audit that was looked at; -1 before the first look.</param>
/// <param name="Away">Nodes that are away, by name, and since when (real time).</param>
/// <param name="Lost">Nodes that were told as lost.</param>
/// <param name="SkillLost">Whether it was told that the forecast lost its skill.</param>
internal sealed record WebhookMemory(long Audit, IReadOnlyDictionary<string, DateTimeOffset> Away, IReadOnlyList<string> Lost, bool SkillLost)
{
    /// <summary>The status of the cluster that was last sent.</summary>
    public ClusterStatus Status { get; init; }

    /// <summary>The causes that were sent since the status was last ok.</summary>
    public IReadOnlyList<string> Causes { get; init; } = [];

    /// <summary>The primaries that were last announced as needed, and when (real time).</summary>
    public int NeededPrimaries { get; init; }

    public DateTimeOffset NeededAt { get; init; }

    /// <summary>By <see cref="OpenEvents.KeyOf"/>.</summary>
    public IReadOnlyDictionary<string, OpenEvent> Open { get; init; } = new Dictionary<string, OpenEvent>();

    /// <summary>The kinds that each enabled webhook has subscribed to, by its id; null in the record of version 0.4.</summary>
    public IReadOnlyDictionary<long, string>? Subscriptions { get; init; }

    /// <summary>Before the first look.</summary>
    public static readonly WebhookMemory Fresh = new(-1, new Dictionary<string, DateTimeOffset>(), [], false);
}

/// <summary>How the cluster stands.</summary>
/// <param name="Away">Names of members that neither answer nor report.</param>
/// <param name="Skill">1 − error ÷ error of repeating yesterday, one hour ahead; null or NaN while unknown.</param>
internal sealed record WebhookSight(IReadOnlyList<string> Away, double? Skill, CapacityReport? Capacity = null, OverloadVerdict? Overload = null)
{
    /// <inheritdoc cref="IPromises.Missed"/>
    public IReadOnlyDictionary<string, PlanPromise>? Missed { get; init; }

    public IReadOnlyList<Silence> Silences { get; init; } = [];

    /// <summary>A policy is enabled, so a new plan may need no person.</summary>
    public bool HasPolicies { get; init; }

    public bool IsSilenced(string subject) => Silences.Any(silence => silence.Covers(subject));
}

/// <summary>Finds what webhooks tell of: in the rows of the audit, and in how the cluster stands now against what was told before.</summary>
internal static class EventFinder
{
    private const string System = "system";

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
            "move-ended" when BeganAndFailed(row.Detail) => (WebhookKinds.MigrationFailed, $"{Sentence(row.Subject)} of plan {plan} did not complete"),
            _ => ("", ""),
        };
        return kind.Length == 0 ? null
            : new WebhookEvent(kind, row.At, title, row.Detail, row.By, row.Subject, row.Plan, kind == WebhookKinds.MigrationFailed ? $"{Urls.Migrations}?state=failed" : Urls.Plan(row.Plan))
            {
                Severity = row.Action is "plan-failed" or "move-ended" ? EventSeverity.Warning : EventSeverity.Info,
            };
    }

    /// <summary>Whether the condition of an open incident holds; null if that is unknown.</summary>
    /// <param name="waiting">The plans that await approval.</param>
    public static bool? Holds(WebhookEvent e, WebhookMemory memory, WebhookSight? sight, IReadOnlyCollection<string> waiting) => e.Kind switch
    {
        WebhookKinds.PlanProposed => waiting.Contains(e.Plan),
        WebhookKinds.ClusterStatus => memory.Status != ClusterStatus.Ok,
        WebhookKinds.NodeLost => memory.Lost.Contains(e.Subject),
        WebhookKinds.SkillLost => memory.SkillLost,
        WebhookKinds.PromiseMissed => sight?.Missed?.ContainsKey(e.Plan),
        WebhookKinds.CapacityShort => sight?.Capacity?.IsShort,
        _ => sight is null ? null : LoadEvents.Holds(e, sight),
    };

    /// <summary>What has come to be since <paramref name="before"/>, and what is to be remembered. A node counts as lost when it was away for as long as the options say.</summary>
    public static (IReadOnlyList<WebhookEvent> Events, WebhookMemory After) Of(WebhookSight sight, WebhookMemory before, DateTimeOffset now, WebhookOptions options)
    {
        var events = new List<WebhookEvent>();
        var away = sight.Away.Distinct().Order(StringComparer.Ordinal).ToDictionary(n => n, n => before.Away.TryGetValue(n, out var since) ? since : now);
        var lost = away.Keys.Where(node => before.Lost.Contains(node)
            || (now - away[node] >= TimeSpan.FromSeconds(options.NodeLostSeconds) && !sight.IsSilenced(node))).ToList();
        foreach (var node in lost.Except(before.Lost))
        {
            events.Add(new WebhookEvent(
                WebhookKinds.NodeLost, now, $"Node {node} is down", $"The node has not responded since {away[node]:u}.", System, node, "", Urls.Node(node)));
        }

        var skillLost = before.SkillLost;
        if (sight.Skill is { } skill && double.IsFinite(skill) && !sight.IsSilenced(""))
        {
            // Told again only after it was really better in between: a skill that hovers around the limit is one event.
            skillLost = before.SkillLost ? skill <= 0 : AdvisoryConditions.IsSkillLost(skill, options.SkillMargin);
            if (skillLost && !before.SkillLost)
            {
                events.Add(new WebhookEvent(
                    WebhookKinds.SkillLost, now, "The forecast is worse than the baseline",
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"One hour ahead, its error exceeds that of the previous-day baseline (skill {skill:0.00})."),
                    System, "forecast", "", Urls.Quality));
            }
        }

        // A lasting shortage is repeated daily, and at once if it grows.
        if (sight.Capacity is { } capacity && PlanConditions.OfShortage(capacity) is { } shortage && !sight.IsSilenced("")
            && (capacity.PeakNeed > before.NeededPrimaries || now >= before.NeededAt.AddDays(1)))
        {
            events.Add(new WebhookEvent(
                WebhookKinds.CapacityShort, now, shortage.Title, shortage.Cause, System, $"{capacity.PeakNeed}", "", Urls.Capacity));
            before = before with { NeededPrimaries = capacity.PeakNeed, NeededAt = now };
        }

        events = [.. events.Select(e => e with { Severity = EventSeverity.Warning }), .. LoadEvents.New(sight, before.Open, now)];
        return (events, before with { Away = away, Lost = lost, SkillLost = skillLost });
    }

    // A plan that the cluster refuses ends all its moves at once, and none of them has failed: a node lost right then would be told behind dozens of messages.
    private static bool BeganAndFailed(string detail) =>
        !detail.EndsWith(": done", StringComparison.Ordinal) && !detail.StartsWith("migration 0: ", StringComparison.Ordinal)
        && !detail[(detail.IndexOf(": ", StringComparison.Ordinal) + 1)..].StartsWith(" refused: ", StringComparison.Ordinal);

    private static string Sentence(string text) => text.Length == 0 ? text : char.ToUpperInvariant(text[0]) + text[1..];
}
