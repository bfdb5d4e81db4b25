using System.Globalization;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Sharding.Queries;

/// <summary>What of the cluster itself waits for a person.</summary>
internal static class Needs
{
    private const string NoPlan = "No plan is proposed for it; the latest planner run gives the reason.";

    /// <summary>Events that were learnt and wait to be confirmed, as one thing to do; none where there are none.</summary>
    /// <param name="newest">The newest of them.</param>
    public static IEnumerable<NeedsYou> OfEvents(int count, EventProposalRow? newest) => newest is null ? [] :
    [
        new NeedsYou(
            "event", count == 1 ? "Confirm a learned event" : string.Create(CultureInfo.InvariantCulture, $"Confirm {count} learned events"),
            string.Create(CultureInfo.InvariantCulture, $"{(count == 1 ? "" : "Latest: ")}{newest.Rule} ({newest.Zone}), load × {newest.Factor:0.0}, seen {newest.Seen} times."), Urls.Events, "View events", null),
    ];

    /// <summary>The fleet's own alerts. They exist even if no node has ever answered.</summary>
    public static IEnumerable<NeedsYou> OfAlerts(FleetState state, bool hasDoctor) => state.Alerts.Distinct().Select(alert =>
        new NeedsYou("alert", alert.Title, alert.Detail, hasDoctor ? Urls.Doctor : Urls.Fleet, hasDoctor ? "Run the doctor" : "View nodes", null));

    /// <summary>The plans that missed their promise and hold back policies.</summary>
    public static IEnumerable<NeedsYou> OfPromises(IPromises? promises) => promises?.Missed?.Select(plan => new NeedsYou(
        "promise", PromiseText.Title(plan.Key), PromiseText.Of(plan.Value), Urls.Plan(plan.Key[..4]), $"Review plan {plan.Key[..4]}", null)) ?? [];

    /// <summary>A key that is in use and expires soon.</summary>
    public static NeedsYou OfKey(ApiKeyRow key) => new(
        "key", $"API key {key.Name} expires soon", string.Create(CultureInfo.InvariantCulture, $"The key is in use and expires on {key.ExpiresAt:yyyy-MM-dd HH:mm} UTC."), Urls.Access + "?tab=keys", "View API keys", null);

    /// <summary>Nodes that are away, replicas that differ and orphans, what is over a limit and no plan answers, and segments heated by one key.</summary>
    /// <param name="isPlanned">A plan waits, or the planner has yet to look for the first time: what is over a limit is its to answer, and not a person's.</param>
    public static IEnumerable<NeedsYou> Of(FleetState state, LiveLoad? live, ScoreBoard? board, bool isPlanned, ClusterTerms? terms = null)
    {
        var c = CultureInfo.InvariantCulture;
        terms ??= ClusterTerms.OwnNodes;
        foreach (var node in state.Nodes.Where(n => n.Health is NodeHealth.Dead or NodeHealth.Unknown))
        {
            yield return new NeedsYou("node", $"Node {node.Member.Name} is down", node.HeardAt is { } seen ? string.Create(c, $"Last seen {seen.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC.") : "It has not responded since the control plane started.", Urls.Node(node.Member.Name), "View node", null);
        }

        foreach (var shard in state.Integrity.Shards.Where(s => s.Last?.Outcome == CheckOutcome.Unrepaired))
        {
            yield return new NeedsYou(
                "integrity", $"The replicas of {shard.Shard} are inconsistent", string.Create(c, $"Mismatched buckets: {shard.Last!.Differences}, repaired: {shard.Last.Repaired}. {shard.Last.Detail}"),
                $"{Urls.Integrity}?state=differs&shard={shard.Shard}", "View check", null);
        }

        foreach (var shard in state.Integrity.Shards.Where(s => s.Last?.Outcome == CheckOutcome.Repaired))
        {
            // All is well again, but memory or a disk that was wrong once will be again.
            var wrong = shard.Last!.Listed.IsDefault ? [] : shard.Last.Listed.SelectMany(d => d.Wrong).Distinct().Select(n => state.Find(n)?.Member.Name ?? n.ToString()).Order(StringComparer.Ordinal).ToList();
            yield return new NeedsYou(
                "integrity", $"A replica of {shard.Shard} was inconsistent and has been repaired",
                string.Create(c, $"{shard.Last.Differences} {(shard.Last.Differences == 1 ? "bucket" : "buckets")} on {(wrong.Count > 0 ? string.Join(", ", wrong) : "one of its nodes")} differed from the majority. If this recurs, check that machine's memory and disk."),
                $"{Urls.Integrity}?state=differs&shard={shard.Shard}", "View check", null);
        }

        if (state.Integrity.Orphans.Count > 0)
        {
            yield return new NeedsYou(
                "integrity", state.Integrity.Orphans.Count == 1 ? "1 orphan segment found" : $"{state.Integrity.Orphans.Count} orphan segments found", "A shard holds data that it does not own, outside any migration.", Urls.Integrity, "View orphans", null);
        }

        if (board is null)
        {
            yield break;
        }

        var hot = isPlanned ? [] : HotSpots(board);
        foreach (var shard in board.Shards.Where(s => s.CrossesAt is not null && hot.Contains(s.Shard.ToString())).OrderBy(s => s.CrossesAt).ThenByDescending(s => s.Peak).Take(3))
        {
            yield return new NeedsYou(
                "threshold", $"{(terms.HasPrimaries ? "Primary" : "Shard")} {terms.Shard(shard.Shard)} {Exceeds(board, shard.Now > board.ThresholdMillicores)} its {terms.Say("sharding threshold")}",
                NoPlan + Hottest(terms, state.Find(state.LeaderOf(shard.Shard))?.Member.Name), Urls.Plans, "View plans", shard.CrossesAt);
        }

        foreach (var (node, member) in board.Nodes.Zip(board.Members).Where(n => n.First.CrossesAt is not null && hot.Contains(n.Second.Member.Name)).OrderBy(n => n.First.CrossesAt).Take(3))
        {
            var isOver = node.Now > board.ComfortZone * member.Member.Capacity.CpuMillicores;
            yield return new NeedsYou(
                "comfort", $"Node {member.Member.Name} {Exceeds(board, isOver)} its CPU comfort zone", NoPlan + Hottest(terms, member.Member.Name), Urls.Plans, "View plans", node.CrossesAt);
        }

        foreach (var course in board.Resources.Where(r => r.FullAt is not null).OrderBy(r => r.FullAt).Take(3))
        {
            var name = state.Find(course.Node)?.Member.Name ?? course.Node.ToString();
            yield return new NeedsYou(
                "memory", $"Node {name} is running out of memory",
                $"At its current growth, it is full at about {Words.Time(course.FullAt!.Value, board.MadeAt)} UTC. "
                + (isPlanned ? "Check whether the open plan relieves it." : "Raise its memory limit, add a node, or stop the growth.") + Largest(terms, name),
                Urls.Node(name), "View node", course.FullAt);
        }

        foreach (var (member, resource, ratio) in OutsideComfort(board).Take(isPlanned ? 0 : 3))
        {
            yield return new NeedsYou(
                "comfort", $"Node {member.Member.Name} exceeds its {Words.Of(resource)} comfort zone",
                string.Create(c, $"Utilisation is {ratio:0 %} (limit {board.ComfortZone:0 %}). {NoPlan} You may need to add a node.") + (resource == NodeResource.Memory ? Largest(terms, member.Member.Name) : ""), Urls.Node(member.Member.Name), "View node", null);
        }

        foreach (var segment in board.Segments.Where(s => s.Now > board.ThresholdMillicores / 2).OrderByDescending(s => s.Now).Take(3))
        {
            if (state.HotKeys?.FirstOrDefault(k => k.Segment == segment.Segment.Value) is { ShareOfSegment: > HotKeySketch.HotShare } measured)
            {
                yield return new NeedsYou(
                    "hot-key", $"Hot key in {terms.Segment(segment.Segment.Value)}",
                    string.Create(c, $"{measured.Key} (slot {measured.Slot}) causes about {measured.ShareOfSegment:0 %} of {terms.Say("the segment's load")}. A migration cannot split that load."),
                    Urls.Segment(segment.Segment), "View hot keys", null);
            }
            else if (live?.HotKeys(segment.Segment, 1) is [{ Share: > HotKeySketch.HotShare } key])
            {
                yield return new NeedsYou(
                    "hot-key", $"Hot key in {terms.Segment(segment.Segment.Value)}", string.Create(c, $"{key.Key} receives {key.Share:0 %} of {terms.Say("the segment's requests")}. A migration cannot split that load."),
                    Urls.Segment(segment.Segment), "View hot keys", null);
            }
        }
    }

    private static string Hottest(ClusterTerms terms, string? node) => terms.HasPrimaries ? HeatText.MainCause(terms.Explain(node ?? ""), withRemedy: true)
        : terms.KeyGroups().HotSlots.FirstOrDefault(slot => slot.Node == node) is { Slot: not null } hot ? $" Hottest: {hot.Description}." : "";

    private static string Largest(ClusterTerms terms, string node) =>
        terms.KeyGroups().Largest.FirstOrDefault(slot => slot.Node == node) is { Slot: not null } large ? $" Largest: {large.Label}, {Show.Bytes(large.Bytes)}." : "";

    // An overload that is too unlikely for a plan is no reason for an alert either.
    private static HashSet<string> HotSpots(ScoreBoard board) =>
        board.Shards.Any(shard => shard.CrossesAt is not null) || board.Nodes.Any(node => node.CrossesAt is not null)
            ? [.. Evaluation.Of(new PlanningInput(board.MadeAt, board, [])).HotSpots(board.Field.StepCount)
                .Where(subject => subject.Resource is null).Select(subject => subject.Name)]
            : [];

    private static string Exceeds(ScoreBoard board, bool isOverNow) => isOverNow || board.Reactive is not null ? "exceeds" : "is predicted to exceed";

    // Nodes that use more of their memory, disk or network than they should, the fullest first.
    private static IEnumerable<(MemberLoad Member, NodeResource Resource, double Ratio)> OutsideComfort(ScoreBoard board) => board.Members.Where(m => m.Alive && m.Use is not null).SelectMany(m => new (MemberLoad Member, NodeResource Resource, double Ratio)[]
    {
        (m, NodeResource.Memory, m.Evicts ? 0 : m.Use!.MemoryBytes / (double)m.Member.Capacity.MemoryBytes),
        (m, NodeResource.Disk, m.Use!.DiskBytesPerSecond / m.Member.Capacity.DiskBytesPerSecond),
        (m, NodeResource.Network, m.Use.NetworkBytesPerSecond / m.Member.Capacity.NetworkBytesPerSecond),
    }).Where(m => double.IsFinite(m.Ratio) && m.Ratio > board.ComfortZone).OrderByDescending(m => m.Ratio);
}
