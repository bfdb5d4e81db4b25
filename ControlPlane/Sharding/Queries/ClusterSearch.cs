using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Queries;

/// <summary>Finds what a text may mean: a key (always), a slot or segment by number ("slot:6832" for the slot alone), a shard, a node, a page.</summary>
internal static partial class ClusterSearch
{
    private const string SlotPrefix = "slot:";

    /// <summary>The hits, the likeliest first; empty for an empty text or before the cluster is known.</summary>
    public static IEnumerable<SearchHit> Find(string text, FleetState state, FleetCapabilities capabilities, FleetControls controls, ClusterTerms? terms = null)
    {
        var map = state.Map;
        terms ??= ClusterTerms.OwnNodes;
        if (text.Length == 0)
        {
            yield break;
        }

        foreach (var page in SiteMap.For(administrator: false, controls).Where(p => !p.IsExternal && p.Matches(text)))
        {
            yield return new SearchHit("page", page.Title, "Page", page.Url);
        }

        foreach (var node in state.Nodes.Where(n => WithoutNoughts(n.Member.Name).Equals(WithoutNoughts(text), StringComparison.OrdinalIgnoreCase) || (text.Length >= 4 && IsPartOf(text, n, capabilities))))
        {
            yield return new SearchHit("node", $"Node {node.Member.Name}", Show.Word(node.Health), Urls.Node(node.Member.Name));
        }

        if (map.SegmentCount == 0)
        {
            yield break;
        }

        if (ShardId.TryParse(text, out var shard) && map.Find(shard) is { } info)
        {
            yield return new SearchHit("shard", $"Shard {shard}", capabilities.HasPrimaries
                ? $"{SegmentSlots.CountByShard(state).GetValueOrDefault(shard)} slots, primary {state.Find(state.LeaderOf(shard))?.Member.Name}"
                : $"{map.Owners.Count(o => o == shard)} segments, {info.Replicas.Length} replicas", Urls.HeatmapOf(shard));
        }

        foreach (var group in terms.KeyGroups().Groups.Where(g => g.Name.Contains(text, StringComparison.OrdinalIgnoreCase)).OrderBy(g => g.Name.Length).Take(5))
        {
            var load = group.Slot is null ? $"{Show.Percent(group.ShareOfLoad)} of the cluster's load"
                : $"slot {group.Slot}, {Show.Percent(group.Utilisation ?? double.NaN)} of {group.Node}";
            yield return new SearchHit(
                group.Kind, group.Name, $"{load}, {Show.Bytes(group.Bytes)}",
                group.Segment is { } segment ? Urls.Segment(new SegmentId((ushort)segment)) : Urls.Patterns);
        }

        var isSlot = text.StartsWith(SlotPrefix, StringComparison.OrdinalIgnoreCase);
        if (int.TryParse(isSlot ? text[SlotPrefix.Length..] : text, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            if (!isSlot && number < map.SegmentCount && !terms.HasPrimaries)
            {
                yield return Segment("segment", $"Segment {number}", new SegmentId((ushort)number), state, terms);
            }

            if (number < Slot.Count)
            {
                yield return Segment("slot", $"Slot {number}", state.Layout.SegmentOf(number), state, terms);
            }
        }

        // A key may be called so too.
        var none = isSlot && number >= Slot.Count ? $"slot {number} is out of range (0–{Slot.Count - 1}); as a key: " : "";
        var slot = Slot.Of(Encoding.UTF8.GetBytes(text));
        yield return Segment("key", $"Key {text}", state.Layout.SegmentOf(slot), state, terms, $"{none}slot {slot.ToString(CultureInfo.InvariantCulture)}, ");
    }

    // "n3" is "n003".
    private static string WithoutNoughts(string name) => LeadingNoughts().Replace(name, "");

    [GeneratedRegex(@"(?<!\d)0+(?=\d)")]
    private static partial Regex LeadingNoughts();

    private static SearchHit Segment(string kind, string title, SegmentId segment, FleetState state, ClusterTerms terms, string before = "")
    {
        var shard = state.Map.OwnerOf(segment);
        if (terms.HasPrimaries)
        {
            return new(kind, title, $"{before}on {terms.Shard(shard)}", Urls.Segment(segment));
        }

        var slots = state.OwnLayout is null ? "" : $" (slots {Show.Slots(SegmentSlots.Of(state, segment).Text, 3)})";
        return new(kind, title, $"{before}segment {segment}{slots} of shard {shard}", Urls.Segment(segment));
    }

    // A server is also found by its host, its port or its own node id.
    private static bool IsPartOf(string text, FleetNode node, FleetCapabilities capabilities) =>
        node.Id.ToString().StartsWith(text, StringComparison.Ordinal) || node.ServerId.StartsWith(text, StringComparison.Ordinal)
        || (capabilities.HasPrimaries && node.Member.Name.Contains(text, StringComparison.OrdinalIgnoreCase));
}
