using System.Text;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Forecasting.Events;

/// <summary>Which segments an event concerns: "all", "segments 3,7-9", a hash tag such as "{sale}", or "keys {sale}*".</summary>
/// <param name="Text">As it was given.</param>
/// <param name="Segments">Null: all.</param>
internal sealed record EventScope(string Text, IReadOnlyList<SegmentId>? Segments)
{
    /// <summary>Everything.</summary>
    public static readonly EventScope All = new("all", null);

    /// <summary>The slot, if the scope is a hash tag or a key.</summary>
    public int? TaggedSlot { get; init; }

    /// <summary>The scope of some segments, in which neighbours are written as a range.</summary>
    /// <param name="segments">Ascending.</param>
    public static EventScope Of(IReadOnlyList<SegmentId> segments)
    {
        var runs = segments.Select((segment, i) => (segment.Value, Run: segment.Value - i)).GroupBy(one => one.Run, one => one.Value);
        return new($"segments {string.Join(',', runs.Select(run => run.Count() == 1 ? $"{run.First()}" : $"{run.First()}-{run.Last()}"))}", segments);
    }

    public bool Overlaps(EventScope other) => Segments is null || other.Segments is null || Segments.Intersect(other.Segments).Any();

    /// <summary>Reads a scope; what is wrong with it otherwise.</summary>
    /// <param name="segmentCount">Segments of the cluster.</param>
    /// <param name="layout">The segment of each slot; null where segments are equal runs of slots.</param>
    public static (EventScope? Scope, string Problem) Parse(string text, int segmentCount, SlotLayout? layout = null)
    {
        var words = text.Trim().Split(' ', 2, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return words switch
        {
            _ when KeyName.SlotOfTag(text.Trim()) is { } slot => (OfSlot(text.Trim(), slot, segmentCount, layout), ""),
            ["all"] => (All, ""),
            ["segments", var list] => OfList(text.Trim(), list, segmentCount),
            ["keys", var pattern] => OfPattern(text.Trim(), pattern, segmentCount, layout),
            _ => (null, $"the scope '{text}' is invalid; use 'all', 'segments 3,7-9' or 'keys {{sale}}*'"),
        };
    }

    private static (EventScope? Scope, string Problem) OfList(string text, string list, int segmentCount)
    {
        var found = new SortedSet<ushort>();
        foreach (var part in list.Split(',', StringSplitOptions.TrimEntries))
        {
            var ends = part.Split('-');
            if (ends.Length > 2 || !ushort.TryParse(ends[0], out var from) || !ushort.TryParse(ends[^1], out var to) || from > to || to >= segmentCount)
            {
                return (null, $"'{part}' is not a segment or a range of segments; use 0..{segmentCount - 1}, as in 'segments 3,7-9'");
            }

            for (var s = from; s <= to; s++)
            {
                found.Add(s);
            }
        }

        return (new EventScope(text, [.. found.Select(s => new SegmentId(s))]), "");
    }

    // Only the hash tag, or the whole key where there is none, says where a key lies.
    private static (EventScope? Scope, string Problem) OfPattern(string text, string pattern, int segmentCount, SlotLayout? layout)
    {
        var open = pattern.IndexOf('{', StringComparison.Ordinal);
        var close = open < 0 ? -1 : pattern.IndexOf('}', open + 1);
        var decisive = close > open + 1 ? pattern[open..(close + 1)] : pattern;
        if (decisive.AsSpan().IndexOfAny("*?[]\\") >= 0 || (close > open + 1 && pattern.AsSpan(0, open).Contains('[')))
        {
            return (null, $"keys like '{pattern}' lie in every segment; fix the hash tag, as in 'keys {{sale}}*', or give the scope 'all'");
        }

        return (OfSlot(text, Slot.Of(Encoding.UTF8.GetBytes(decisive)), segmentCount, layout), "");
    }

    private static EventScope OfSlot(string text, int slot, int segmentCount, SlotLayout? layout) =>
        new(text, [layout?.SegmentOf(slot) ?? new SegmentId((ushort)(slot / (Slot.Count / segmentCount)))]) { TaggedSlot = slot };
}
