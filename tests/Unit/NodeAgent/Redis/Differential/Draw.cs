using System.Globalization;

namespace ShardConsole.Unit.NodeAgent.Redis.Differential;

/// <summary>Seeded arguments for commands. All keys share a slot.</summary>
internal sealed class Draw(int seed)
{
    private const int KeysPerType = 3;

    private static readonly string[] Types = ["string", "hash", "set", "list", "zset", "stream"];

    public Random Random { get; } = new(seed);

    public T OneOf<T>(params T[] choices) => choices[Random.Next(choices.Length)];

    public bool Chance(int percent) => Random.Next(100) < percent;

    /// <summary>Usually a key that is named after the type and holds it, if anything; sometimes any key.</summary>
    public string Key(string type) => $"{{t}}{(Chance(4) ? OneOf(Types) : type)}{Random.Next(KeysPerType)}";

    public string AnyKey() => Key(OneOf(Types));

    /// <summary>A field or member. Some recur often, and a few are empty, binary or larger than a page.</summary>
    public string Name() => Random.Next(100) switch
    {
        < 40 => $"n{Random.Next(12)}",
        < 55 => Random.Next(-20, 300).ToString(CultureInfo.InvariantCulture),
        < 97 => $"member:{Random.Next(2000)}",
        < 99 => OneOf("", "\0", "a\r\nb", "\u00ff\u0080", "01", "-0"),
        _ => new string('x', OneOf(130, 1100, 5000)) + Random.Next(4),
    };

    public string Value() => Random.Next(200) switch
    {
        < 70 => Integer(),
        < 90 => Float(),
        < 199 => Name(),
        _ => new string('v', 70_000),
    };

    /// <summary>Usually a small integer; sometimes an extreme one, or none.</summary>
    public string Integer() => Chance(90)
        ? Random.Next(-6, 12).ToString(CultureInfo.InvariantCulture)
        : OneOf("300", "-300", "9223372036854775807", "-9223372036854775808", "9223372036854775808", "", "x", "1.5", " 1", "+1");

    public string Float() => Chance(90)
        ? (Random.Next(-500, 500) / 10.0).ToString(CultureInfo.InvariantCulture)
        : OneOf("inf", "-inf", "nan", "1e3", "1e-5", "", "x", " 1", ".5");

    /// <summary>Usually a few words; sometimes enough to fill several pages.</summary>
    public List<object> Many(Func<object> word) =>
        [.. Enumerable.Range(0, Chance(6) ? Random.Next(100, 400) : Random.Next(1, 5)).Select(_ => word())];

    /// <summary>The words, or none.</summary>
    public object[] Maybe(int percent, params object[] words) => Chance(percent) ? words : [];

    /// <summary>MATCH and COUNT, sometimes malformed.</summary>
    public object[] ScanOptions() =>
    [
        Maybe(40, "MATCH", OneOf("*", "n*", "*1", "[mn]*[2-5]")), Maybe(80, "COUNT", OneOf("40", "40", "100", "1000", "0", "x")),
        Maybe(3, OneOf("MATCH", "TYPE")),
    ];
}
