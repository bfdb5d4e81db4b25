using ShardConsole.NodeAgent.Redis.Commands.Keys;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Collections;

/// <summary>HSCAN, SSCAN and ZSCAN: "key cursor [MATCH pattern] [COUNT count]".</summary>
internal static class ElementScan
{
    private const long DefaultCount = 10;

    /// <summary>Selects the elements of one step. The next cursor is 0 at the end.</summary>
    public delegate ElementCursor Step(Collection collection, ulong cursor, long count, out ulong next);

    /// <summary>Writes the reply that follows an element's name.</summary>
    public delegate void ValueWriter(Collection collection, in Element element, RespWriter reply);

    /// <param name="writeValue">Null if only names are returned.</param>
    /// <param name="step">Null scans <see cref="Collection.Fields"/>.</param>
    /// <param name="nameOffset">Of a collection, where the name starts in the keys that the step returns; null for 0.</param>
    public static void Run(
        ReadContext context, CommandArgs args, RespWriter reply, ValueKind kind, ValueWriter? writeValue = null, Step? step = null,
        Func<Collection, int>? nameOffset = null)
    {
        if (!ScanCursor.TryParseNumber(args[2], out var cursor))
        {
            reply.Error("ERR invalid cursor");
            return;
        }

        using var collection = context.Open(args[1], kind, reply);
        if (collection is null)
        {
            return;
        }

        // Redis does not check the options for an absent key.
        if (ParseOptions(args, out var pattern, out var count) is { } error && collection.Exists)
        {
            reply.Error(error);
            return;
        }

        var elements = (step ?? ScanFields)(collection, cursor, Math.Max(1, count), out var next);
        if (!context.TryCharge(collection, elements.Count))
        {
            return;
        }

        var offset = nameOffset?.Invoke(collection) ?? 0;
        var matches = new List<bool>();
        foreach (var element in elements)
        {
            matches.Add(pattern.SequenceEqual("*"u8) || GlobPattern.Matches(pattern, element.Key[offset..]));
        }

        reply.Array(2);
        reply.BulkInteger((long)next);
        reply.Array(matches.Count(match => match) * (writeValue is null ? 1 : 2));
        for (var i = 0; elements.MoveNext(); i++)
        {
            if (matches[i])
            {
                reply.Bulk(elements.Current.Key[offset..]);
                writeValue?.Invoke(collection, elements.Current, reply);
            }
        }
    }

    private static ElementCursor ScanFields(Collection collection, ulong cursor, long count, out ulong next) =>
        collection.Fields.Scan(cursor, count, out next);

    private static string? ParseOptions(CommandArgs args, out ReadOnlySpan<byte> pattern, out long count)
    {
        pattern = "*"u8;
        count = DefaultCount;
        for (var i = 3; i < args.Count; i += 2)
        {
            if (i + 1 < args.Count && args.Is(i, "MATCH"u8))
            {
                pattern = args[i + 1];
            }
            else if (i + 1 == args.Count || !args.Is(i, "COUNT"u8))
            {
                return Errors.Syntax;
            }
            else if (!RespNumber.TryParseInteger(args[i + 1], out count))
            {
                return Errors.NotInteger;
            }
            else if (count < 1)
            {
                return Errors.Syntax;
            }
        }

        return null;
    }
}
