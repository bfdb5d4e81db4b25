using System.Globalization;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Commands.Keys;

/// <summary>
/// Where a SCAN goes on: a segment, and a bound inside its table. Shown to clients as one number below 2^53, because some of them keep it in a double; so only
/// the upper 39 bits of the bound are kept, and a walk stops only at a bound whose lower bits are 0.
/// </summary>
/// <param name="Segment">The segment.</param>
/// <param name="Bound">Cursor of its table; 0 begins.</param>
internal readonly record struct ScanCursor(SegmentId Segment, ulong Bound)
{
    private const int BoundBits = 39;
    private const int DroppedBits = 64 - BoundBits;

    /// <summary>The first bound at or above the given one that the number can tell; 0 where that is the end of all hashes.</summary>
    public static ulong RoundUp(ulong bound) => unchecked(bound + ((1UL << DroppedBits) - 1)) >> DroppedBits << DroppedBits;

    /// <summary>0 for the default value: the walk is over, or begins.</summary>
    public long ToNumber() => (long)(((ulong)Segment.Value << BoundBits) | (Bound >> DroppedBits));

    /// <summary>Reads what a client sent back: any 64-bit number, with a sign too, or nothing for 0, as Redis does. One that this node never gave may name a segment behind the last one; there the walk is over.</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out ScanCursor cursor)
    {
        var isNumber = TryParseNumber(text, out var number);
        cursor = new ScanCursor(new SegmentId((ushort)Math.Min(number >> BoundBits, ushort.MaxValue)), number << DroppedBits);
        return isNumber;
    }

    /// <summary>Parses the cursor of any command of the SCAN family.</summary>
    public static bool TryParseNumber(ReadOnlySpan<byte> text, out ulong number)
    {
        number = 0;
        if (text.IsEmpty)
        {
            return true;
        }

        var isNegative = text[0] == '-';
        if (!ulong.TryParse(isNegative || text[0] == '+' ? text[1..] : text, NumberStyles.None, CultureInfo.InvariantCulture, out number))
        {
            return false;
        }

        number = isNegative ? unchecked(0 - number) : number;
        return true;
    }
}
