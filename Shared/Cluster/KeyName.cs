using System.Buffers;
using System.Globalization;
using System.Text;

namespace ShardConsole.Shared.Cluster;

/// <summary>What a key's name says about its owner. Every text is printable, and at most <see cref="MaxLength"/> characters long.</summary>
/// <param name="Tag">The hash tag with its braces; null without one.</param>
/// <param name="Prefix">The name up to its first separator, with "{*}" for a hash tag; null without a separator.</param>
/// <param name="Key">The whole name; null where it is not kept.</param>
public readonly record struct KeyName(int Slot, string? Tag, string? Prefix, string? Key)
{
    /// <summary>The length at which a text is cut, before its ellipsis and closing brace.</summary>
    public const int MaxLength = 64;

    private static readonly SearchValues<byte> Separators = SearchValues.Create(":/|"u8);

    /// <summary>Reads a name of any length and encoding.</summary>
    public static KeyName Of(ReadOnlySpan<byte> key)
    {
        var tag = Cluster.Slot.HashTag(key);
        var hasTag = tag.Length < key.Length;
        var open = hasTag ? key.IndexOf((byte)'{') : key.Length;
        var prefix = key[..open].IndexOfAny(Separators) is >= 0 and var end ? Printable(key[..(end + 1)])
            : hasTag && PrefixAfterTag(key[(open + tag.Length + 2)..]) is { } rest ? $"{Printable(key[..open])}{{*}}{rest}" : null;
        return new KeyName(Cluster.Slot.Of(key), hasTag ? $"{{{Printable(tag)}}}" : null, prefix, key.IsEmpty ? "\"\"" : Printable(key));
    }

    /// <summary>The slot of a hash tag such as "{tenant-3}"; null for any other text.</summary>
    public static int? SlotOfTag(string? text) =>
        text is ['{', _, .., '}'] && text.IndexOf('}', StringComparison.Ordinal) == text.Length - 1
            ? Cluster.Slot.Of(Encoding.UTF8.GetBytes(text)) : null;

    // "{tenant-3}:cart:17" belongs to "{*}:cart:". The separator that follows the tag tells nothing by itself.
    private static string? PrefixAfterTag(ReadOnlySpan<byte> rest) =>
        rest.Length > 1 && rest[1..].IndexOfAny(Separators) is >= 0 and var end ? Printable(rest[..(end + 2)])
        : rest.Length > 0 && Separators.Contains(rest[0]) ? Printable(rest[..1]) : null;

    // Invalid bytes, and characters that could steer a terminal or reorder a line, become \xNN.
    private static string Printable(ReadOnlySpan<byte> bytes)
    {
        var text = new StringBuilder();
        while (!bytes.IsEmpty)
        {
            var isText = Rune.DecodeFromUtf8(bytes, out var rune, out var length) == OperationStatus.Done
                && Rune.GetUnicodeCategory(rune) is not (UnicodeCategory.Control or UnicodeCategory.Format
                    or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator);
            var next = isText ? rune.ToString() : string.Concat(bytes[..length].ToArray().Select(b => $"\\x{b:x2}"));
            if (text.Length + next.Length > MaxLength)
            {
                return text.Append('…').ToString();
            }

            text.Append(next);
            bytes = bytes[length..];
        }

        return text.ToString();
    }
}
