using ShardConsole.ControlPlane.Contracts.Incidents;

namespace ShardConsole.ControlPlane.Api.Webhooks.Core;

/// <summary>The kinds of events that a webhook can ask for. Persisted and sent, append-only, never rename.</summary>
internal static class WebhookKinds
{
    public const string PlanProposed = "plan-proposed";
    public const string PlanStale = "plan-stale";
    public const string PlanApproved = "plan-approved";
    public const string MigrationFailed = "migration-failed";
    public const string NodeLost = "node-lost";
    public const string SkillLost = "skill-lost";
    public const string ClusterStatus = "cluster-status";
    public const string CapacityShort = "capacity-short";
    public const string ResizeFailed = "resize-failed";
    public const string PlanFinished = "plan-finished";
    public const string Overload = "overload";
    public const string CapacityRunsOut = "capacity-runs-out";
    public const string PromiseMissed = "promise-missed";
    public const string Incident = "incident";

    /// <summary>The end of any other event that the webhook receives. Only the JSON format has to ask for it.</summary>
    public const string Resolved = "resolved";

    /// <summary>Sent by hand only; every webhook gets it.</summary>
    public const string Test = "test";

    /// <summary>All that can be asked for, with words for people.</summary>
    public static readonly IReadOnlyList<(string Kind, string Words)> All =
    [
        (Incident, "An incident opens or worsens"),
        (PlanProposed, "A plan is proposed"), (PlanStale, "A plan becomes stale"), (PlanApproved, "A plan is approved or scheduled"),
        (MigrationFailed, "A migration fails or is cancelled"), (NodeLost, "A node is down"), (SkillLost, "The forecast is worse than the "
            + "baseline"),
        (ClusterStatus, "The cluster's status changes"), (CapacityShort, "More primaries are needed within a day"),
        (ResizeFailed, "A resize fails"), (PlanFinished, "A plan finishes or fails"), (Overload, "No plan relieves an overload"),
        (CapacityRunsOut, "CPU or memory runs out within four weeks"), (PromiseMissed, "A plan misses its promise"),
        (Resolved, "One of these conditions ends"),
    ];

    /// <summary>What the console selects for a new webhook.</summary>
    public static readonly IReadOnlyList<string> Default = [Incident, Resolved];

    /// <summary>The condition of an event that ends only when that has stayed away; null for the others.</summary>
    public static ConditionRule? RuleOf(string kind) => kind switch
    {
        Overload => ConditionTable.Unrelieved,
        CapacityShort => ConditionTable.CapacityShort,
        CapacityRunsOut => ConditionTable.CapacityRunsOut,
        SkillLost => ConditionTable.SkillLost,
        _ => null,
    };

    /// <summary>Words of a kind; the kind itself where it is not known.</summary>
    public static string WordsOf(string kind) => kind == Test ? "Test event" : All.FirstOrDefault(k => k.Kind == kind).Words ?? kind;

    /// <summary>Whether a webhook can ask for it.</summary>
    public static bool IsKind(string kind) => All.Any(k => k.Kind == kind);
}
