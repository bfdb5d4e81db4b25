using System.Text.Json;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Calls;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Nodes;

/// <summary>What a person may ask of a member.</summary>
internal enum MemberVerb
{
    Drain,
    DrainAndLeave,
    EndDrain,
    Leave,
    Remove,
    Fill,
}

/// <summary>An action on a member in words: when it is offered, what happens, how to undo it.</summary>
/// <param name="Label">Of the button: "Decommission".</param>
/// <param name="Done">"Draining".</param>
/// <param name="IsDestructive">It takes something away.</param>
internal sealed record MemberAction(MemberVerb Verb, string Label, string Done, bool IsDestructive)
{
    private static readonly MemberAction Drain = new(MemberVerb.Drain, "Drain", "Draining", false);
    private static readonly MemberAction DrainAndLeave = new(MemberVerb.DrainAndLeave, "Decommission", "Decommissioning", true);
    private static readonly MemberAction EndDrain = new(MemberVerb.EndDrain, "Cancel drain", "Cancelled the drain of", false);
    private static readonly MemberAction Leave = new(MemberVerb.Leave, "Remove", "Removed", true);
    private static readonly MemberAction Remove = new(MemberVerb.Remove, "Force remove", "Removing", true);
    private static readonly MemberAction Fill = new(MemberVerb.Fill, "Fill", "Filling", false);

    /// <summary>The actions that a member's stage and state allow, the likely one first.</summary>
    public static IReadOnlyList<MemberAction> Of(MemberRow member) => member switch
    {
        { Stage: MemberStage.Joining or MemberStage.Left } => [],
        { Stage: MemberStage.Drained } => [Leave, EndDrain],
        { Stage: MemberStage.Draining } => [EndDrain],
        { State: NodeHealth.Dead or NodeHealth.Unknown } => [Remove],
        { Stage: MemberStage.Empty } => [Fill, Leave, Drain],
        { Stage: MemberStage.Filling } => [Drain, DrainAndLeave],
        _ => member.ShardReplicas < member.Share ? [Fill, Drain, DrainAndLeave] : [Drain, DrainAndLeave],
    };

    /// <summary>"Drain n3".</summary>
    public string Title(MemberRow m) => Verb switch
    {
        MemberVerb.DrainAndLeave => $"Decommission {m.Name}",
        MemberVerb.EndDrain => $"Cancel the drain of {m.Name}",
        MemberVerb.Leave => $"Remove {m.Name}",
        MemberVerb.Remove => $"Force remove {m.Name}",
        MemberVerb.Fill => $"Fill {m.Name} with replicas",
        _ => $"Drain {m.Name}",
    };

    /// <summary>What happens, in order.</summary>
    /// <param name="plan">Of a filling: what moves.</param>
    public string[] Happens(MemberRow m, MembershipPlan? plan) => Verb switch
    {
        MemberVerb.Drain or MemberVerb.DrainAndLeave =>
        [
            $"A plan is proposed that empties the {Show.Of(m.Leads, "shard")} led by {m.Name}. Each shard is removed once it is empty.",
            $"{m.Name} gets no new replicas. Its follower replicas{(m.InMetaGroup ? " and its meta group replica" : "")} move to other nodes, at most 8 at a time, preferring other zones and nodes with the fewest replicas.",
            Verb == MemberVerb.Drain ? $"{m.Name} stays in the cluster until you remove it." : $"{m.Name} is removed from the cluster once it is empty.",
        ],
        MemberVerb.EndDrain => ["Running replica changes are rolled back.", "Replicas that have already moved stay where they are.", $"{m.Name} can receive replicas again."],
        MemberVerb.Leave => [$"{m.Name} has no replicas and is removed from the cluster.", "You can then stop its process. Nodes of a local cluster are stopped automatically."],
        MemberVerb.Remove =>
        [
            $"The {Show.Of(m.Replicas, "replica")} of {m.Name} are rebuilt on other nodes from the surviving replicas, without waiting for the grace period.",
            $"{m.Name} is then removed from the cluster. If it comes back, it discards its data.",
        ],
        _ => plan is null || plan.Moves.Count == 0 ? [$"{m.Name} already has its share of replicas."] :
        [
            $"{m.Name} receives {Show.Of(plan.Moves.Count, "replica")} ({Show.Bytes(plan.Bytes)}) and becomes leader of {plan.Moves.Count(x => x.TakesLead)}.",
            .. plan.Moves.Take(6).Select(x => $"{x.Shard}: {x.From} → {x.To}{(x.TakesLead ? ", as leader" : "")}. {x.Reason}"),
            .. plan.Moves.Count > 6 ? new[] { $"And {plan.Moves.Count - 6} more." } : [],
        ],
    };

    /// <summary>What clients notice.</summary>
    public string Clients(MemberRow m) => Verb is MemberVerb.Leave or MemberVerb.Remove
        ? "No impact."
        : "During a leader change, commands wait a few milliseconds and clients are redirected (MOVED). No acknowledged write is lost.";

    /// <summary>How to undo it.</summary>
    public string Undo(MemberRow m) => Verb switch
    {
        MemberVerb.Drain => "Cancel the drain at any time. To move segments back, revert the plan.",
        MemberVerb.DrainAndLeave => $"Cancel the drain before {m.Name} is empty. After that it can only rejoin with an empty data folder.",
        MemberVerb.EndDrain => "Drain the node again.",
        MemberVerb.Fill => "Cancel the running replica changes, or move the replicas back.",
        MemberVerb.Remove => $"Cancel the drain before {m.Name} is empty.",
        _ => "The node can only rejoin with an empty data folder.",
    };

    /// <summary>The call that does the same.</summary>
    public ApiCall Call(MemberRow m)
    {
        var path = $"/api/v1/members/{Uri.EscapeDataString(m.Name)}";
        return Verb switch
        {
            MemberVerb.EndDrain => new ApiCall("DELETE", $"{path}/drain?reason=why"),
            MemberVerb.Drain or MemberVerb.DrainAndLeave => new ApiCall("POST", $"{path}/drain", JsonSerializer.Serialize(new { reason = "…", thenLeave = Verb == MemberVerb.DrainAndLeave })),
            _ => new ApiCall("POST", $"{path}/{Verb.ToString().ToLowerInvariant()}", JsonSerializer.Serialize(new { reason = "…" })),
        };
    }

    /// <summary>Does it; answers how it went.</summary>
    public Task<Outcome> DoAsync(IMemberDesk desk, MemberRow m, string by, string reason, CancellationToken cancellation) => Verb switch
    {
        MemberVerb.Drain or MemberVerb.DrainAndLeave => desk.DrainAsync(m.Id, Verb == MemberVerb.DrainAndLeave, by, reason, cancellation),
        MemberVerb.EndDrain => desk.CancelDrainAsync(m.Id, by, reason, cancellation),
        MemberVerb.Leave => desk.LeaveAsync(m.Id, by, reason, cancellation),
        MemberVerb.Remove => desk.RemoveAsync(m.Id, by, reason, cancellation),
        _ => desk.FillAsync(m.Id, by, reason, cancellation),
    };
}
