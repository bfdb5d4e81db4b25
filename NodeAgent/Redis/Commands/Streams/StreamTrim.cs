using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Streams;

/// <summary>The trimming options of XADD and XTRIM. The default value trims nothing.</summary>
internal struct StreamTrim
{
    // With "~", Redis removes only whole nodes of 100 entries, and by default at most 100 nodes.
    private const int BlockEntries = 100;
    private const int DefaultLimit = 100 * BlockEntries;

    private long? maxLength;
    private StreamId? minId;
    private long? limit;
    private bool isApproximate;

    public readonly bool HasThreshold => maxLength is not null || minId is not null;

    /// <summary>The error of the options as a whole, or null.</summary>
    public readonly string? Problem(bool needsThreshold) =>
        limit > 0 && !HasThreshold ? "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy"
        : needsThreshold && !HasThreshold ? "ERR syntax error, XTRIM must be called with a trimming strategy"
        : limit is not null && !isApproximate ? "ERR syntax error, LIMIT cannot be used without the special ~ option"
        : null;

    /// <summary>Reads the option at <paramref name="at"/> and moves past it. False if there is no trimming option.</summary>
    public bool TryRead(CommandArgs args, ref int at, out string? error)
    {
        error = null;
        var isLength = args.Is(at, "MAXLEN"u8);
        if (at + 1 == args.Count || !(isLength || args.Is(at, "MINID"u8) || args.Is(at, "LIMIT"u8)))
        {
            return false;
        }

        if (args.Is(at++, "LIMIT"u8))
        {
            error = ReadCount(args[at++], "LIMIT", out limit);
            return true;
        }

        if (HasThreshold)
        {
            error = "ERR syntax error, MAXLEN and MINID options at the same time are not compatible";
            return true;
        }

        if (at + 1 < args.Count && args[at] is [(byte)'~' or (byte)'='])
        {
            isApproximate = args[at++][0] == '~';
        }

        if (isLength)
        {
            error = ReadCount(args[at++], "MAXLEN", out maxLength);
            return true;
        }

        error = StreamId.TryParse(args[at++], out var id) ? null : StreamId.Invalid;
        minId = id;
        return true;
    }

    /// <summary>Removes the oldest entries and returns their number.</summary>
    public readonly long Apply(Collection stream)
    {
        var excess = minId is { } id ? StreamEntries.CountBelow(stream, id) : Math.Max(0, stream.Count - (maxLength ?? long.MaxValue));
        if (isApproximate)
        {
            excess = limit == 0 ? excess : Math.Min(excess, limit ?? DefaultLimit);
            excess -= excess == stream.Count ? 0 : excess % BlockEntries;
        }

        stream.Items.RemoveRange(0, excess);
        return excess;
    }

    private static string? ReadCount(ReadOnlySpan<byte> text, string option, out long? count)
    {
        count = RespNumber.TryParseInteger(text, out var number) ? number : null;
        return count is null ? Errors.NotInteger : count < 0 ? $"ERR The {option} argument must be >= 0." : null;
    }
}
