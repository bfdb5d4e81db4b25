using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Nodes;

/// <summary>Members in words.</summary>
internal static class MemberWords
{
    /// <summary>The answer line: what is wrong first, then what is under way.</summary>
    public static string Answer(IReadOnlyList<MemberRow> members)
    {
        var all = members.Where(m => m.Stage is not (MemberStage.Joining or MemberStage.Left)).ToList();
        List<string> parts = [];
        Add(all.Where(m => m.State is NodeHealth.Dead or NodeHealth.Unknown), "is down", "are down");
        Add(all.Where(m => m.State == NodeHealth.Suspect || (m.State == NodeHealth.Alive && m.SuspectedBy.Count > 0)), "is suspected", "are suspected");
        parts.AddRange(all.Where(m => m.Progress is not null).Select(m => m.Stage == MemberStage.Drained ? $"{m.Name} is drained and can be removed" : Progress(m)));
        Add(all.Where(m => m.Stage == MemberStage.Empty), "has no replicas yet", "have no replicas yet");
        Add(members.Where(m => m.Stage == MemberStage.Joining), "is joining", "are joining");
        return parts.Count > 0 ? string.Join("; ", parts)
            : all.Count == 0 ? "" : all.Count == 1 ? "The node is healthy" : $"All {all.Count} nodes are healthy";

        void Add(IEnumerable<MemberRow> some, string one, string many)
        {
            var names = some.Select(m => m.Name).ToList();
            if (names.Count > 0)
            {
                parts.Add($"{(names.Count > 4 ? $"{names.Count} nodes" : string.Join(", ", names))} {(names.Count == 1 ? one : many)}");
            }
        }
    }

    /// <summary>"n3 is draining: 4 of 9 replicas moved".</summary>
    public static string Progress(MemberRow m) => m.Progress is { } p
        ? $"{m.Name} is {(p.What != "drain" ? "filling" : p.ThenLeave ? "being decommissioned" : "draining")}: {p.Done} of {Show.Of(p.Groups, "replica")} moved"
        : "";

    /// <summary>Word and tone of a chip.</summary>
    public static (string Text, string Tone) Chip(MemberRow m) => m switch
    {
        { Stage: MemberStage.Joining } => ("joining", "accent"),
        { Stage: MemberStage.Left } => ("removed", "plain"),
        { State: NodeHealth.Dead } => ("down", "err"),
        { State: NodeHealth.Unknown } => ("unreachable", "warn"),
        { State: NodeHealth.Suspect } => ("suspect", "warn"),
        { Stage: MemberStage.Drained } => ("drained", "accent"),
        { Stage: MemberStage.Draining, Progress.ThenLeave: true } => ("decommissioning", "accent"),
        { Stage: MemberStage.Draining } => ("draining", "accent"),
        { Stage: MemberStage.Filling } => ("filling", "accent"),
        { Stage: MemberStage.Empty } => ("empty", "warn"),
        _ => ("up", "ok"),
    };

    /// <summary>The same for a node without a member row, such as a primary.</summary>
    public static (string Text, string Tone) Chip(NodeRow node) => node switch
    {
        { State: NodeHealth.Dead } => ("down", "err"),
        { State: NodeHealth.Unknown } => ("unreachable", "warn"),
        { State: NodeHealth.Suspect } => ("suspect", "warn"),
        { Draining: true } => (node.SlotCount == 0 ? "drained" : "draining", "accent"),
        _ => ("up", "ok"),
    };

    /// <summary>The phase of a replica change.</summary>
    public static string Phase(ReplicaChangeRow change) => change switch
    {
        { IsCancelled: true, EndedAt: null } => "Rolling back",
        { Phase: ReplicaPhase.CatchingUp } => "Catching up",
        _ => change.Phase.ToString(),
    };

    /// <summary>"n1 → n4", "+ n4", "− n1".</summary>
    public static string FromTo(ReplicaChangeRow c) =>
        c.From.Count == 0 ? $"+ {string.Join(", ", c.To)}" : c.To.Count == 0 ? $"− {string.Join(", ", c.From)}" : $"{string.Join(", ", c.From)} → {string.Join(", ", c.To)}";
}
