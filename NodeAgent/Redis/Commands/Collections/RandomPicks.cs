using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.Collections;

/// <summary>The ranks that HRANDFIELD, SRANDMEMBER, ZRANDMEMBER and SPOP pick. Equal seeds give equal picks on every replica.</summary>
internal static class RandomPicks
{
    /// <summary>A negative count repeats elements, so nothing else limits how long the segment stays locked.</summary>
    public const int MaxRepeated = 1 << 20;

    /// <summary>Parses "count [WITHVALUES]" from argument 2 on. Returns the error, or null.</summary>
    /// <param name="option">The option's name; empty if the command has none.</param>
    public static string? Parse(CommandArgs args, ReadOnlySpan<byte> option, out long count, out bool withValues)
    {
        withValues = args.Count == 4 && !option.IsEmpty && args.Is(3, option);
        var isInteger = RespNumber.TryParseInteger(args[2], out count);
        return option.IsEmpty && args.Count > 3 ? Errors.Syntax
            : !isInteger ? Errors.NotInteger
            : count == long.MinValue ? $"ERR value is out of range, value must between {-long.MaxValue} and {long.MaxValue}"
            : args.Count > 3 && !withValues ? Errors.Syntax
            : withValues && Math.Abs(count) > long.MaxValue / 2 ? "ERR value is out of range"
            : count < -MaxRepeated ? $"ERR value is out of range, a negative count must be at least {-MaxRepeated}"
            : null;
    }

    /// <summary>Replies with one random field of a hash or member of a set, or with nil.</summary>
    public static void ReplyOneField(ReadContext context, ReadOnlySpan<byte> key, ValueKind kind, RespWriter reply)
    {
        using var collection = context.Open(key, kind, reply);
        var seed = context.NextSeed();
        if (collection is { Exists: true })
        {
            reply.Bulk(collection.Fields.At(One(collection.Count, ref seed)).Key);
        }
        else if (collection is not null)
        {
            reply.Null();
        }
    }

    /// <summary>How many ranks <see cref="Many"/> returns.</summary>
    public static long CountOf(long size, long count) => count >= 0 ? Math.Min(size, count) : size == 0 ? 0 : -count;

    public static long One(long size, ref ulong seed) => (long)Math.BigMul(TableHash.Next(ref seed), (ulong)size, out _);

    /// <summary>Distinct ranks for a positive count; independent picks for a negative one.</summary>
    public static long[] Many(long size, long count, ulong seed)
    {
        var ranks = new long[CountOf(size, count)];
        var taken = new HashSet<long>();
        for (var i = 0; i < ranks.Length; i++)
        {
            if (count < 0 || count >= size)
            {
                ranks[i] = count < 0 ? One(size, ref seed) : i;
                continue;
            }

            // Floyd's sampling, then one step of a shuffle, because it picks high ranks late.
            var highest = size - count + i;
            var rank = One(highest + 1, ref seed) is var pick && taken.Contains(pick) ? highest : pick;
            taken.Add(rank);
            var other = One(i + 1, ref seed);
            ranks[i] = ranks[other];
            ranks[other] = rank;
        }

        return ranks;
    }
}
