using System.Globalization;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Sharding.Queries;

/// <summary>What of the cluster itself waits for a person.</summary>
internal static class Needs
{
    /// <summary>Events that were learnt and wait to be confirmed, as one thing to do; none where there are none.</summary>
    /// <param name="newest">The newest of them.</param>
    public static IEnumerable<NeedsYou> OfEvents(int count, EventProposalRow? newest) => newest is null ? [] :
    [
        new NeedsYou(
            "event", count == 1 ? "Confirm a learned event" : string.Create(CultureInfo.InvariantCulture, $"Confirm {count} learned events"),
            string.Create(CultureInfo.InvariantCulture, $"{(count == 1 ? "" : "The newest: ")}{newest.Rule} ({newest.Zone}), load × {newest.Factor:0.0}, seen {newest.Seen} times."), Urls.Events, count == 1 ? "Look at it" : "Look at them", null),
    ];

    /// <summary>The fleet's own alerts. They exist even if no node has ever answered.</summary>
    public static IEnumerable<NeedsYou> OfAlerts(FleetState state, bool hasDoctor) => state.Alerts.Distinct().Select(alert =>
        new NeedsYou("alert", alert.Title, alert.Detail, hasDoctor ? Urls.Doctor : Urls.Fleet, hasDoctor ? "Run the doctor" : "See the nodes", null));

    /// <summary>A key that is in use and expires soon.</summary>
    public static NeedsYou OfKey(ApiKeyRow key) => new(
        "key", $"The key {key.Name} expires", string.Create(CultureInfo.InvariantCulture, $"It is in use, and refused from {key.ExpiresAt:yyyy-MM-dd HH:mm} UTC on."), Urls.Access + "?tab=keys", "See the keys", null);

    /// <summary>Nodes that are away, replicas that differ and orphans, what is over a limit and no plan answers, and segments heated by one key.</summary>
    /// <param name="isPlanned">A plan waits, or the planner has yet to look for the first time: what is over a limit is its to answer, and not a person's.</param>
    public static IEnumerable<NeedsYou> Of(FleetState state, LiveLoad? live, ScoreBoard? board, bool isPlanned)
    {
        var c = CultureInfo.InvariantCulture;
        foreach (var node in state.Nodes.Where(n => n.Health is NodeHealth.Dead or NodeHealth.Unknown))
        {
            yield return new NeedsYou("node", $"Node {node.Member.Name} is down", node.HeardAt is { } seen ? string.Create(c, $"Last seen {seen.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC.") : "It has not responded since the control plane started.", Urls.Node(node.Member.Name), "See the node", null);
        }

        foreach (var shard in state.Integrity.Shards.Where(s => s.Last?.Outcome == CheckOutcome.Unrepaired))
        {
            yield return new NeedsYou(
                "integrity", $"The replicas of {shard.Shard} differ", string.Create(c, $"{shard.Last!.Differences} buckets differed, {shard.Last.Repaired} were repaired. {shard.Last.Detail}"),
                $"{Urls.Integrity}?state=differs&shard={shard.Shard}", "Look at it", null);
        }

        foreach (var shard in state.Integrity.Shards.Where(s => s.Last?.Outcome == CheckOutcome.Repaired))
        {
            // All is well again, but memory or a disk that was wrong once will be again.
            var wrong = shard.Last!.Listed.IsDefault ? [] : shard.Last.Listed.SelectMany(d => d.Wrong).Distinct().Select(n => state.Find(n)?.Member.Name ?? n.ToString()).Order(StringComparer.Ordinal).ToList();
            yield return new NeedsYou(
                "integrity", $"A replica of {shard.Shard} was wrong and is repaired",
                string.Create(c, $"{shard.Last.Differences} {(shard.Last.Differences == 1 ? "bucket" : "buckets")} at {(wrong.Count > 0 ? string.Join(", ", wrong) : "one of its nodes")} held something else than the majority. If it happens again, look at that machine's memory and disk."),
                $"{Urls.Integrity}?state=differs&shard={shard.Shard}", "Look at it", null);
        }

        if (state.Integrity.Orphans.Count > 0)
        {
            yield return new NeedsYou(
                "integrity", state.Integrity.Orphans.Count == 1 ? "One orphan segment is held" : $"{state.Integrity.Orphans.Count} orphan segments are held", "Another shard owns them and no migration explains the copies.", Urls.Integrity, "Look at them", null);
        }

        if (board is null)
        {
            yield break;
        }

        foreach (var shard in board.Shards.Where(s => s.CrossesAt is not null && !isPlanned).OrderBy(s => s.CrossesAt).ThenByDescending(s => s.Peak).Take(3))
        {
            yield return new NeedsYou(
                "threshold", $"Shard {shard.Shard} passes the sharding threshold",
                string.Create(c, $"No plan waits that would relieve it: see the last plan's reasons. It is predicted to reach {shard.Peak:0} mcore; the threshold is {board.ThresholdMillicores:0}."), Urls.Plans, "See the plans", shard.CrossesAt);
        }

        foreach (var (member, resource, ratio) in OutsideComfort(board).Take(isPlanned ? 0 : 3))
        {
            yield return new NeedsYou(
                "comfort", $"Node {member.Member.Name} is outside its comfort zone in {Words.Of(resource)}",
                string.Create(c, $"It uses {ratio:0 %}, its comfort zone is {board.ComfortZone:0 %}. No plan waits that would relieve it: see the last plan's reasons, or add a node."), Urls.Node(member.Member.Name), "Look at it", null);
        }

        foreach (var segment in board.Segments.Where(s => s.Now > board.ThresholdMillicores / 2).OrderByDescending(s => s.Now).Take(3))
        {
            if (state.HotKeys?.FirstOrDefault(k => k.Segment == segment.Segment.Value) is { ShareOfSegment: > HotKeySketch.HotShare } measured)
            {
                yield return new NeedsYou(
                    "hot-key", $"One key makes segment {segment.Segment} hot",
                    string.Create(c, $"{measured.Key} (slot {measured.Slot}): about {measured.ShareOfSegment:0 %} of its load. Moving the slot moves that load with it."),
                    Urls.Segment(segment.Segment), "See the keys", null);
            }
            else if (live?.HotKeys(segment.Segment, 1) is [{ Share: > HotKeySketch.HotShare } key])
            {
                yield return new NeedsYou(
                    "hot-key", $"One key makes segment {segment.Segment} hot", string.Create(c, $"{key.Key}: {key.Share:0 %} of its requests. Moving the segment moves the heat with it."),
                    Urls.Segment(segment.Segment), "See the keys", null);
            }
        }
    }

    // Nodes that use more of their memory, disk or network than they should, the fullest first.
    private static IEnumerable<(MemberLoad Member, NodeResource Resource, double Ratio)> OutsideComfort(ScoreBoard board) => board.Members.Where(m => m.Alive && m.Use is not null).SelectMany(m => new (MemberLoad Member, NodeResource Resource, double Ratio)[]
    {
        (m, NodeResource.Memory, m.Use!.MemoryBytes / (double)m.Member.Capacity.MemoryBytes),
        (m, NodeResource.Disk, m.Use.DiskBytesPerSecond / m.Member.Capacity.DiskBytesPerSecond),
        (m, NodeResource.Network, m.Use.NetworkBytesPerSecond / m.Member.Capacity.NetworkBytesPerSecond),
    }).Where(m => double.IsFinite(m.Ratio) && m.Ratio > board.ComfortZone).OrderByDescending(m => m.Ratio);
}
