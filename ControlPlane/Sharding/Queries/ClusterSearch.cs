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
    public static IEnumerable<SearchHit> Find(string text, FleetState state)
    {
        var map = state.Map;
        if (text.Length == 0)
        {
            yield break;
        }

        foreach (var page in SiteMap.For(administrator: false).Where(p => p.Title.Split(' ').Any(w => w.StartsWith(text, StringComparison.OrdinalIgnoreCase))))
        {
            yield return new SearchHit("page", page.Title, "Page", page.Url);
        }

        foreach (var node in state.Nodes.Where(n => WithoutNoughts(n.Member.Name).Equals(WithoutNoughts(text), StringComparison.OrdinalIgnoreCase) || (text.Length >= 4 && n.Id.ToString().StartsWith(text, StringComparison.Ordinal))))
        {
            yield return new SearchHit("node", $"Node {node.Member.Name}", Show.Word(node.Health), Urls.Node(node.Member.Name));
        }

        if (map.SegmentCount == 0)
        {
            yield break;
        }

        if (ShardId.TryParse(text, out var shard) && map.Find(shard) is { } info)
        {
            yield return new SearchHit("shard", $"Shard {shard}", $"{map.Owners.Count(o => o == shard)} segments, {info.Replicas.Length} replicas", Urls.HeatmapOf(shard));
        }

        var isSlot = text.StartsWith(SlotPrefix, StringComparison.OrdinalIgnoreCase);
        if (int.TryParse(isSlot ? text[SlotPrefix.Length..] : text, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            if (!isSlot && number < map.SegmentCount)
            {
                yield return Segment("segment", $"Segment {number}", new SegmentId((ushort)number), map);
            }

            if (number < Slot.Count)
            {
                yield return Segment("slot", $"Slot {number}", map.SegmentOf(number), map);
            }
        }

        // A key may be called so too.
        var none = isSlot && number >= Slot.Count ? $"there is no slot {number}, the last one is {Slot.Count - 1}; as a key " : "";
        var slot = Slot.Of(Encoding.UTF8.GetBytes(text));
        yield return Segment("key", $"Key {text}", map.SegmentOf(slot), map, $"{none}slot {slot.ToString(CultureInfo.InvariantCulture)}, ");
    }

    // "n3" is "n003".
    private static string WithoutNoughts(string name) => LeadingNoughts().Replace(name, "");

    [GeneratedRegex(@"(?<!\d)0+(?=\d)")]
    private static partial Regex LeadingNoughts();

    private static SearchHit Segment(string kind, string title, SegmentId segment, ShardMap map, string before = "") =>
        new(kind, title, $"{before}segment {segment} of shard {map.OwnerOf(segment)}", Urls.Segment(segment));
}
