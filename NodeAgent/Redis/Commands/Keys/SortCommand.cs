using System.Globalization;
using System.Text;
using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Commands.Sets;
using ShardConsole.NodeAgent.Redis.Commands.Strings;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Keys;

/// <summary>SORT and SORT_RO, as in Redis Cluster: without patterns that name other keys. Only SORT with STORE is a write.</summary>
internal sealed class SortCommand : ICommandFamily
{
    // Sorting an element costs about as much as visiting this many.
    private const int SortWork = 8;

    private static readonly CommandSpec SortWithoutStore = Row("sort", "1.0.0", writes: false);

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands => [Row("sort", "1.0.0", writes: true), Row("sort_ro", "7.0.0", writes: false)];

    private static CommandSpec Row(string name, string since, bool writes) => new()
    {
        Name = name,
        Arity = -2,
        Flags = CommandFlags.Dangerous | (writes ? CommandFlags.Write | CommandFlags.DenyOom : CommandFlags.ReadOnly),
        FirstKey = 1,
        LastKey = 1,
        KeyStep = 1,
        MovableKeys = name == "sort" ? FindDestination : FindNoKeys,
        Level = writes ? CollectionRows.Level : 1,
        Group = "generic",
        Since = since,
        Summary = "Sorts the elements of a list, a set or a sorted set.",
        Complexity = "O(N log N)",
        Read = writes ? null : Reply,
        Write = writes ? Store : null,
        Prepare = writes ? CollectionRows.ReserveForCopy : null,
        ReadRow = writes ? args => SortOptions.Parse(args) is { Error: null, Destination: > 0 } ? null : SortWithoutStore : null,
    };

    private static string? FindDestination(CommandArgs args, out int first, out int end)
    {
        first = SortOptions.Parse(args).Destination;
        end = first == 0 ? 0 : first + 1;
        return null;
    }

    private static string? FindNoKeys(CommandArgs args, out int first, out int end)
    {
        (first, end) = (0, 0);
        return null;
    }

    private static void Reply(ReadContext context, CommandArgs args, RespWriter reply)
    {
        if (Sort(context, args[1], SortOptions.Parse(args), reply) is { } sorted)
        {
            reply.Array(sorted.Count);
            foreach (var element in sorted)
            {
                reply.Bulk(element);
            }
        }
    }

    private static void Store(WriteContext context, CommandArgs args, RespWriter reply)
    {
        var options = SortOptions.Parse(args);
        if (Sort(context, args[1], options, reply) is { } sorted)
        {
            using var list = context.Create(args[options.Destination], ValueKind.List);
            sorted.ForEach(element => list.Items.Insert(list.Count, element));
            list.Save();
            reply.Integer(sorted.Count);
        }
    }

    /// <summary>Null if the command must return.</summary>
    private static List<byte[]>? Sort<TContext>(TContext context, ReadOnlySpan<byte> key, SortOptions options, RespWriter reply)
        where TContext : IKeyContext, allows ref struct
    {
        if (options.Error is not null)
        {
            reply.Error(options.Error);
            return null;
        }

        var kind = context.TryGet(key, out var value) && value.Kind is ValueKind.Set or ValueKind.SortedSet ? value.Kind : ValueKind.List;
        using var source = context.Open(key, kind, reply);
        if (source is null || !context.TryCharge(source, SortWork * source.Count))
        {
            return null;
        }

        // A stored set is always sorted, because a set has no order of its own.
        var isStoredSet = options is { KeepsOrder: true, Destination: > 0 } && kind == ValueKind.Set;
        var elements = ElementsOf(source);
        if (isStoredSet || options is { KeepsOrder: false, IsAlphabetic: true })
        {
            elements.Sort(static (a, b) => a.AsSpan().SequenceCompareTo(b));
        }
        else if (!options.KeepsOrder && !TrySortByNumber(ref elements))
        {
            reply.Error("ERR One or more scores can't be converted into double");
            return null;
        }

        if (options.IsDescending && (isStoredSet || !options.KeepsOrder || kind != ValueKind.Set))
        {
            elements.Reverse();
        }

        var first = (int)Math.Clamp(options.Offset, 0, elements.Count);
        return elements.GetRange(first, (int)Math.Min(options.Count < 0 ? long.MaxValue : options.Count, elements.Count - first));
    }

    private static List<byte[]> ElementsOf(Collection source)
    {
        if (source.Kind == ValueKind.Set && IntegerSet.Sorted(source.Fields) is { } numbers)
        {
            return [.. numbers.Select(number => Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture)))];
        }

        var elements = new List<byte[]>();
        foreach (var element in source.Elements(0))
        {
            var text = source.Kind == ValueKind.List ? element.Value : element.Key[(source.Kind == ValueKind.Set ? 0 : ScoreKey.Bytes)..];
            elements.Add(text.ToArray());
        }

        return elements;
    }

    private static bool TrySortByNumber(ref List<byte[]> elements)
    {
        var scored = elements.ConvertAll(element => (Score: NumberOf(element), Text: element));
        scored.Sort(static (a, b) => a.Score.CompareTo(b.Score) is not 0 and var order ? order : a.Text.AsSpan().SequenceCompareTo(b.Text));
        elements = scored.ConvertAll(element => element.Text);
        return !scored.Exists(element => double.IsNaN(element.Score));
    }

    /// <summary>NaN if the text is no number. Like C's strtod, it stops at a zero byte, and reads an empty text as 0.</summary>
    private static double NumberOf(ReadOnlySpan<byte> text)
    {
        const NumberStyles Decimal = NumberStyles.Float & ~NumberStyles.AllowTrailingWhite;
        text = text.IndexOf((byte)0) is >= 0 and var end ? text[..end] : text;
        return text.IsEmpty ? 0
            : FloatSum.IsInfinite(text) ? (text[0] == '-' ? double.NegativeInfinity : double.PositiveInfinity)
            : double.TryParse(text, Decimal, CultureInfo.InvariantCulture, out var number) && double.IsFinite(number) ? number
            : double.NaN;
    }
}
