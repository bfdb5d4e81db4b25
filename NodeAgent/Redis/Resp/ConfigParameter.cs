using System.Globalization;
using System.Text;

namespace ShardConsole.NodeAgent.Redis.Resp;

/// <summary>Checks a new value of a parameter. Returns the value as CONFIG GET shows it, or Redis's reason for refusing it.</summary>
internal delegate (string? Value, string? Refusal) ConfigCheck(string text);

/// <summary>One parameter of CONFIG, under Redis's name.</summary>
/// <param name="Default">The value at the start.</param>
/// <param name="Alias">Redis's older name for it; null if it has none.</param>
internal sealed record ConfigParameter(string Name, string Default, ConfigCheck Check, string? Alias = null)
{
    private static readonly (string Suffix, long Factor)[] Units =
    [
        ("kb", 1L << 10), ("mb", 1L << 20), ("gb", 1L << 30), ("k", 1000), ("m", 1_000_000), ("g", 1_000_000_000), ("b", 1), ("", 1),
    ];

    /// <summary>A parameter that accepts only the value that it has.</summary>
    /// <param name="remedy">Added to the refusal: why the value is fixed, or where to set it.</param>
    public static ConfigParameter Fixed(string name, string value, string? remedy = null, string? alias = null) => new(
        name,
        value,
        text => text == value ? (value, null) : (null, "can't set immutable config" + (remedy is null ? "" : $" ({remedy})")),
        alias);

    public static ConfigParameter Integer(string name, long value, long least, long most, string? alias = null) => new(
        name,
        Text(value),
        text => !RespNumber.TryParseInteger(Encoding.UTF8.GetBytes(text), out var number)
            ? (null, "argument couldn't be parsed into an integer")
            : number < least || number > most ? (null, $"argument must be between {least} and {most} inclusive") : (text, null),
        alias);

    /// <summary>A number of bytes, with an optional unit: 100mb is 100 × 2^20, 100m is 100 × 10^6.</summary>
    public static ConfigParameter Bytes(string name, long value, string? alias = null) => new(name, Text(value), CheckBytes, alias);

    public static ConfigParameter YesOrNo(string name, string value) =>
        new(name, value, text => Match(text, ["yes", "no"]) is { } word ? (word, null) : (null, "argument must be 'yes' or 'no'"));

    public static ConfigParameter OneOf(string name, string value, params string[] words) => new(
        name,
        value,
        text => Match(text, words) is { } word
            ? (word, null)
            : (null, $"argument(s) must be one of the following: {string.Join(", ", words)}"));

    public static string Text(long value) => value.ToString(CultureInfo.InvariantCulture);

    private static string? Match(string text, string[] words) => Array.Find(words, w => w.Equals(text, StringComparison.OrdinalIgnoreCase));

    private static (string? Value, string? Refusal) CheckBytes(string text)
    {
        var (suffix, factor) = Array.Find(Units, unit => text.EndsWith(unit.Suffix, StringComparison.OrdinalIgnoreCase));
        return long.TryParse(text.AsSpan(0, text.Length - suffix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number <= long.MaxValue / factor
                ? (Text(number * factor), null)
                : (null, "argument must be a memory value");
    }
}
