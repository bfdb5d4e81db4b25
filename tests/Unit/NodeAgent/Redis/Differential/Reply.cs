using System.Globalization;

namespace ShardConsole.Unit.NodeAgent.Redis.Differential;

/// <summary>One parsed RESP2 or RESP3 reply. Text has one character for each byte.</summary>
/// <param name="Text">A scalar's content; "-1" for a RESP2 nil.</param>
/// <param name="Items">An aggregate's parts; a map's keys and values alternate.</param>
internal sealed record Reply(char Type, string Text, IReadOnlyList<Reply> Items, bool IsNil = false)
{
    public bool IsError => Type == '-';

    public long Integer => long.Parse(Text, CultureInfo.InvariantCulture);

    /// <summary>The texts of all scalars, in order, without nils.</summary>
    public IEnumerable<string> Texts => IsNil ? [] : IsAggregate(Type) ? Items.SelectMany(item => item.Texts) : [Text];

    public static Reply Read(TextReader input)
    {
        var line = input.ReadLine() ?? throw new EndOfStreamException("The reply is incomplete.");
        var (type, text) = (line[0], line[1..]);
        if (type == '_' || (type is '$' or '*' && text == "-1"))
        {
            return new Reply(type, text, [], IsNil: true);
        }

        if (IsAggregate(type))
        {
            var count = int.Parse(text, CultureInfo.InvariantCulture) * (type == '%' ? 2 : 1);
            return new Reply(type, "", [.. Enumerable.Range(0, count).Select(_ => Read(input))]);
        }

        if (type is '$' or '=')
        {
            var bulk = new char[int.Parse(text, CultureInfo.InvariantCulture) + 2];
            input.ReadBlock(bulk);
            text = new string(bulk.AsSpan(..^2));
        }

        return new Reply(type, text, []);
    }

    /// <summary>The same aggregate with its parts sorted, in groups that stay together.</summary>
    public Reply Sorted(int group = 1) => this with
    {
        Items = [.. Items.Chunk(group).OrderBy(parts => string.Join<Reply>(' ', parts), StringComparer.Ordinal).SelectMany(parts => parts)],
    };

    public override string ToString() =>
        IsNil ? $"{Type}nil" : IsAggregate(Type) ? $"{Type}[{string.Join(' ', Items)}]" : $"{Type}'{Text}'";

    private static bool IsAggregate(char type) => type is '*' or '~' or '%' or '>';
}
