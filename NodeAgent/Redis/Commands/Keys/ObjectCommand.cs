using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Keys;

/// <summary>OBJECT ENCODING, FREQ, IDLETIME, REFCOUNT; MEMORY USAGE.</summary>
internal sealed class ObjectCommand : ICommandFamily
{
    /// <summary>Bytes that a key costs beside its own and its value's, an estimate.</summary>
    public const int OverheadBytes = 56;

    private const int LongestEmbedded = 44;

    /// <summary>Redis holds each number below this once for all keys, and says so by the largest count.</summary>
    private const int SharedIntegers = 10_000;

    private const string NotLfu = "ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust.";

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        new()
        {
            Name = "object", Arity = -2, Since = "2.2.3", Summary = "A container for object introspection commands.", Group = "generic",
            Subcommands =
            [
                Row("object|encoding", 3, "2.2.3", "Returns the internal encoding of a Redis object.", Encoding),
                Row("object|freq", 3, "4.0.0", "Returns the logarithmic access frequency counter of a Redis object.", Frequency),
                Row("object|idletime", 3, "2.2.3", "Returns the time since the last access to a Redis object.", Idle),
                Row("object|refcount", 3, "2.2.3", "Returns the reference count of a value of a key.", CountReferences),
                Help.Row("object", "generic", "6.2.0",
                    "ENCODING <key>", "    Return the kind of internal representation used in order to store the value", "    associated with a <key>.",
                    "FREQ <key>", "    Return the access frequency index of the <key>. The returned integer is", "    proportional to the logarithm of the recent access frequency of the key.",
                    "IDLETIME <key>", "    Return the idle time of the <key>, that is the approximated number of", "    seconds elapsed since the last access to the key.",
                    "REFCOUNT <key>", "    Return the number of references of the value associated with the specified", "    <key>."),
            ],
        },
        new()
        {
            Name = "memory", Arity = -2, Since = "4.0.0", Summary = "A container for memory diagnostics commands.", Group = "server",
            Subcommands =
            [
                Row("memory|usage", -3, "4.0.0", "Estimates the memory usage of a key.", Usage),
                Server.MemoryStatsRow.Row,
                Help.Row("memory", "server", "4.0.0",
                    "STATS", "    Return details of the node's memory use.",
                    "USAGE <key> [SAMPLES <count>]", "    Return memory in bytes used by <key> and its value."),
            ],
        },
    ];

    private static CommandSpec Row(string name, int arity, string since, string summary, ReadCommand read) => new()
    {
        Name = name, Arity = arity, Since = since, Summary = summary, Group = "generic", Flags = CommandFlags.ReadOnly,
        FirstKey = 2, LastKey = 2, KeyStep = 1, Read = read,
    };

    private static void Encoding(ReadContext context, CommandArgs args, RespWriter reply)
    {
        if (!context.TryPeek(args[2], out var value))
        {
            reply.Null();
            return;
        }

        reply.Bulk(value.Kind != ValueKind.String ? EncodingOf(context, value)
            : RespNumber.TryParseInteger(value.Bytes, out _) ? "int"u8
            : value.Bytes.Length <= LongestEmbedded ? "embstr"u8 : "raw"u8);
    }

    /// <summary>The name of the Redis 7.0 encoding that is closest to how the collection is stored.</summary>
    private static ReadOnlySpan<byte> EncodingOf(ReadContext context, in StoredValue value)
    {
        using var collection = context.Open(value, value.Kind);
        return value.Kind switch
        {
            ValueKind.Hash => collection.Fields.IsPacked ? "listpack"u8 : "hashtable"u8,
            ValueKind.Set => Sets.IntegerSet.Sorted(collection.Fields) is null ? "hashtable"u8 : "intset"u8,
            ValueKind.SortedSet => collection.Fields.Count == 0 ? "listpack"u8 : "skiplist"u8,
            ValueKind.List => "quicklist"u8,
            _ => "stream"u8,
        };
    }

    /// <summary>Counted for all keys of a segment together: a key may have been idle for longer, not for less.</summary>
    private static void Idle(ReadContext context, CommandArgs args, RespWriter reply)
    {
        if (!context.TryPeek(args[2], out _))
        {
            reply.Null();
            return;
        }

        reply.Integer(context.Usage?.IdleSeconds(args[2]) ?? (long)context.Idle().TotalSeconds);
    }

    private static void Frequency(ReadContext context, CommandArgs args, RespWriter reply)
    {
        if (!context.TryPeek(args[2], out _))
        {
            reply.Null();
            return;
        }

        if (context.Usage is { ByFrequency: true } usage)
        {
            reply.Integer(usage.Frequency(args[2]));
            return;
        }

        reply.Error(NotLfu);
    }

    private static void CountReferences(ReadContext context, CommandArgs args, RespWriter reply)
    {
        if (!context.TryPeek(args[2], out var value))
        {
            reply.Null();
            return;
        }

        reply.Integer(value.Kind == ValueKind.String && RespNumber.TryParseInteger(value.Bytes, out var number) && number is >= 0 and < SharedIntegers ? int.MaxValue : 1);
    }

    private static void Usage(ReadContext context, CommandArgs args, RespWriter reply)
    {
        for (var i = 3; i < args.Count; i++)
        {
            if (!args.Is(i, "SAMPLES"u8) || i + 1 == args.Count)
            {
                reply.Error(Errors.Syntax);
                return;
            }

            if (!RespNumber.TryParseInteger(args[++i], out var samples) || samples < 0)
            {
                reply.Error(samples < 0 ? Errors.Syntax : Errors.NotInteger);
                return;
            }
        }

        if (!context.TryPeek(args[2], out var value))
        {
            reply.Null();
            return;
        }

        var pageBytes = CollectionValue.HasPages(value) ? CollectionValue.Read(value.Bytes).PageBytes : 0;
        reply.Integer(args[2].Length + value.Bytes.Length + pageBytes + OverheadBytes);
    }
}
