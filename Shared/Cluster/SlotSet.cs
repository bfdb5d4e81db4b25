using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace ShardConsole.Shared.Cluster;

/// <summary>Consecutive slots, both ends included.</summary>
public readonly record struct SlotRange(int First, int Last)
{
    /// <summary>"5-9", or "5" for a single slot.</summary>
    public override string ToString() => First == Last
        ? First.ToString(CultureInfo.InvariantCulture)
        : string.Create(CultureInfo.InvariantCulture, $"{First}-{Last}");

    /// <summary>Reads "5-9" or "5". False for anything else, and for slots outside 0..16383.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out SlotRange range)
    {
        var dash = text.IndexOf('-');
        var hasFirst = int.TryParse(dash < 0 ? text : text[..dash], NumberStyles.None, CultureInfo.InvariantCulture, out var first);
        var hasLast = int.TryParse(text[(dash + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var last);
        range = new SlotRange(first, last);
        return hasFirst && hasLast && first <= last && last < Slot.Count;
    }
}

/// <summary>An immutable set of slots. Its text and JSON form is that of CLUSTER NODES: "0-15 20 32-47".</summary>
[JsonConverter(typeof(Converter))]
public sealed record SlotSet
{
    /// <summary>No slot.</summary>
    public static readonly SlotSet Empty = new([]);

    private SlotSet(ImmutableArray<SlotRange> ranges) => (Ranges, Count) = (ranges, ranges.Sum(r => r.Last - r.First + 1));

    /// <summary>Ascending; no two overlap or touch.</summary>
    public ImmutableArray<SlotRange> Ranges { get; }

    /// <summary>Number of slots.</summary>
    public int Count { get; }

    /// <summary>Every slot, ascending.</summary>
    public IEnumerable<int> Slots => Ranges.SelectMany(r => Enumerable.Range(r.First, r.Last - r.First + 1));

    /// <summary>The set of the given slots, in any order.</summary>
    public static SlotSet Of(IEnumerable<int> slots) => Of(slots.Select(s => new SlotRange(s, s)));

    /// <summary>The union of the given ranges, in any order.</summary>
    public static SlotSet Of(IEnumerable<SlotRange> ranges)
    {
        var merged = ImmutableArray.CreateBuilder<SlotRange>();
        foreach (var range in ranges.OrderBy(r => r.First))
        {
            if (merged.Count > 0 && range.First <= merged[^1].Last + 1)
            {
                merged[^1] = merged[^1] with { Last = Math.Max(merged[^1].Last, range.Last) };
            }
            else
            {
                merged.Add(range);
            }
        }

        return new SlotSet(merged.ToImmutable());
    }

    /// <summary>Reads the text form.</summary>
    /// <exception cref="FormatException">A part is no slot or range.</exception>
    public static SlotSet Parse(string text) => Of(text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(part =>
        SlotRange.TryParse(part, out var range) ? range : throw new FormatException($"\"{part}\" is not a slot or a range of slots.")));

    /// <summary>Whether the sets share a slot.</summary>
    public bool Overlaps(SlotSet other) => Ranges.Any(a => other.Ranges.Any(b => a.First <= b.Last && b.First <= a.Last));

    /// <summary>The text form, cut after four ranges, for messages.</summary>
    public string Brief() => Ranges.Length <= 4
        ? ToString()
        : string.Create(CultureInfo.InvariantCulture, $"{string.Join(' ', Ranges.Take(4))} … ({Count} in all)");

    /// <inheritdoc/>
    public bool Equals(SlotSet? other) => other is not null && Ranges.SequenceEqual(other.Ranges);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Count, Ranges.FirstOrDefault());

    /// <inheritdoc/>
    public override string ToString() => string.Join(' ', Ranges);

    /// <summary>Writes a set as one JSON string.</summary>
    public sealed class Converter : JsonConverter<SlotSet>
    {
        /// <inheritdoc/>
        public override SlotSet Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Parse(reader.GetString() ?? "");

        /// <inheritdoc/>
        public override void Write(Utf8JsonWriter writer, SlotSet value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToString());
    }
}
