using System.Text;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>A <see cref="MoveRequest"/> reduced to slots, so that no key's name is stored.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
internal sealed record MoveSelection(SlotSet Slots, string To, bool Pin, string Reason)
{
    /// <summary>Returns what is wrong with a request, as "field: problem", or null.</summary>
    public static string? Problem(MoveRequest request, SlotLayout layout)
    {
        if (request.Segments.Where(segment => segment < 0 || segment >= layout.SegmentCount).ToList() is [var unknown, ..])
        {
            return $"segments: There is no segment {unknown}. Use 0 to {layout.SegmentCount - 1}.";
        }

        if (request.Slots.Where(slot => slot is < 0 or >= Slot.Count).ToList() is [var outside, ..])
        {
            return $"slots: There is no slot {outside}. Use 0 to {Slot.Count - 1}.";
        }

        if (request.Keys.Any(string.IsNullOrEmpty))
        {
            return "keys: A key is empty. Give its name, or move its slot.";
        }

        if (request.Tags.Where(tag => SlotOfTag(tag) is null).ToList() is [var malformed, ..])
        {
            return $"tags: \"{malformed}\" is not a hash tag. Write it as {{tenant-3}}.";
        }

        return Of(request, layout).Segments(layout).Count switch
        {
            0 => "segments: Nothing is selected. Name a segment, a slot, a key or a hash tag.",
            > ConstraintRules.MaxNamed and var count =>
                $"segments: {count} segments are selected, and a plan takes at most {ConstraintRules.MaxNamed}. Make several plans.",
            _ => null,
        };
    }

    /// <summary>The request must have no <see cref="Problem"/>.</summary>
    public static MoveSelection Of(MoveRequest request, SlotLayout layout)
    {
        var slots = request.Segments.Distinct().SelectMany(segment => layout.SlotsOf(new SegmentId((ushort)segment)).Slots)
            .Concat(request.Slots)
            .Concat(request.Keys.Select(key => Slot.Of(Encoding.UTF8.GetBytes(key))))
            .Concat(request.Tags.Select(SlotOfTag).OfType<int>());
        return new MoveSelection(SlotSet.Of(slots), request.To.Trim(), request.Pin, request.Reason.Trim());
    }

    public static SlotSet SlotsOf(IEnumerable<SegmentId> segments, SlotLayout layout) =>
        SlotSet.Of(segments.SelectMany(segment => layout.SlotsOf(segment).Ranges));

    public IReadOnlyList<SegmentId> Segments(SlotLayout layout) => [.. Slots.Slots.Select(layout.SegmentOf).Distinct().Order()];

    /// <summary>The slots of these segments that were not selected.</summary>
    public SlotSet OtherSlots(IEnumerable<SegmentId> segments, SlotLayout layout) =>
        SlotSet.Of(SlotsOf(segments, layout).Slots.Except(Slots.Slots));

    private static int? SlotOfTag(string? tag) => KeyName.SlotOfTag(tag is ['{', ..] ? tag : $"{{{tag}}}");
}
