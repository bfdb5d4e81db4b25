using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using ShardConsole.Shared.Startup;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace ShardConsole.ControlPlane.Platform.Tables.Yaml;

/// <summary>
/// Reads a user's YAML file against a <see cref="YamlShape"/>. The shape types each scalar, so "off" and "22:00" stay text, and it bounds
/// the depth and what aliases can expand to.
/// </summary>
internal sealed class YamlReader
{
    public const int MaxBytes = 512 << 10;

    private readonly Parser parser;
    private readonly List<ParsingEvent> events = [];
    private readonly Dictionary<AnchorName, int> anchors = [];
    private readonly Dictionary<string, long> lines = [];
    private int position;

    private YamlReader(string text) => parser = new Parser(new StringReader(text));

    /// <exception cref="InputException">The file is unreadable, too large, or not Unicode text.</exception>
    public static string TextOf(string path)
    {
        try
        {
            using var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            return TextOf(stream);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new InputException(0, $"the file cannot be read ({e.Message.TrimEnd('.')}); name a file that this user may read");
        }
    }

    /// <exception cref="InputException">The file is too large, or is not Unicode text.</exception>
    public static string TextOf(Stream source)
    {
        using var file = new InputFile(source, long.MaxValue);
        return file.ReadAll(MaxBytes) ?? throw TooLarge();
    }

    /// <exception cref="InputException">The text is not YAML of that shape.</exception>
    public static YamlContent Read(string text, YamlMap shape)
    {
        var reader = new YamlReader(text.Length <= MaxBytes ? text.TrimStart('\uFEFF') : throw TooLarge());
        try
        {
            return reader.ReadFile(shape);
        }
        catch (Exception e) when (e is YamlException or InvalidOperationException)
        {
            // The scanner throws the latter for some unclosed brackets. For a tab, it names the start of the enclosing mapping.
            var (line, cause) = e is YamlException yaml ? (yaml.Start.Line, e.Message) : (reader.events[^1].End.Line, "unclosed bracket");
            throw Regex.Match(text, @"^ *\t(?>[ \t]*)[^\s#]", RegexOptions.Multiline) is { Success: true } tab
                ? new InputException(text.AsSpan(0, tab.Index).Count('\n') + 1, "the line is indented with a tab; use spaces")
                : new InputException(line, $"this is not valid YAML ({RawText.Excerpt(cause.TrimEnd('.'), 120)}); "
                    + "check the indentation, and put text with special characters in quotes");
        }
    }

    private static InputException TooLarge() => new(0, $"the file holds more than {MaxBytes >> 10} KiB, the limit");

    private static InputException Error(ParsingEvent at, string path, string problem) =>
        new(at.Start.Line, path.Length > 0 ? $"{path}: {problem}" : problem);

    private static bool IsNull(ParsingEvent at) =>
        at is Scalar { Style: ScalarStyle.Plain, Value: "" or "~" or "null" or "Null" or "NULL" };

    private static JsonNode ReadScalar(Scalar at, YamlShape shape, string path)
    {
        // Text that was copied from a web page can hold no-break spaces, which would silently make another name.
        var text = at.Style == ScalarStyle.Plain ? at.Value.Replace('\u00A0', ' ').Trim() : at.Value;
        var shown = $"\"{RawText.Excerpt(text)}\"";
        switch (shape)
        {
            case YamlSwitch:
                return bool.TryParse(text, out var isOn) ? isOn : throw Error(at, path, $"{shown} is not true or false");
            case YamlWord word:
                return word.Words.Contains(text) ? text : throw Error(at, path, $"{shown} is not one of {string.Join(", ", word.Words)}");
            case YamlNumber number:
                var isNumber = double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out _);
                return ReadNumber(text, number) ?? throw Error(at, path, string.Create(
                    CultureInfo.InvariantCulture,
                    $"{shown} is not a {(number.IsWhole ? "whole " : "")}number in {number.Min}..{number.Max}; "
                    + $"{(isNumber ? "write one in that range" : "write it without a unit or a comma")}"));
            case YamlText rule when text.Length < rule.MinLength || text.Length > rule.MaxLength:
                throw Error(at, path, $"the text has {text.Length} characters; use {rule.MinLength} to {rule.MaxLength}");
            case YamlText { Pattern: var (regex, example) } when !Regex.IsMatch(text, regex, RegexOptions.ECMAScript):
                throw Error(at, path, $"{shown} is not of the form {example}");
            default:
                return text.Contains('\0', StringComparison.Ordinal) ? throw Error(at, path, "remove the NUL character") : text;
        }
    }

    private static JsonValue? ReadNumber(string text, YamlNumber shape) =>
        !double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
            || !(value >= shape.Min && value <= shape.Max) ? null
        : !shape.IsWhole ? JsonValue.Create(value)
        : long.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var whole) ? JsonValue.Create(whole) : null;

    private static string Expected(YamlShape shape) => shape switch
    {
        YamlMap map => $"expected keys with values, such as \"{map.Keys.Keys.First()}: ...\"",
        YamlList => "expected a list; start each item with \"- \", or write [a, b]",
        _ => "expected a single value; put it in quotes if it starts with { or [",
    };

    private YamlContent ReadFile(YamlMap shape)
    {
        JsonObject? root = null;
        Next();
        while (Next() is DocumentStart)
        {
            if (IsNull(Peek()))
            {
                Next();
            }
            else
            {
                root = root is null ? (JsonObject)ReadNode(shape, "")!
                    : throw Error(Peek(), "", "a second document begins here; remove the line \"---\" above it");
            }

            Next();
        }

        return new YamlContent(root ?? throw new InputException(0, $"the file is empty; {Expected(shape)}"), lines);
    }

    private JsonNode? ReadNode(YamlShape shape, string path)
    {
        var at = Next();
        lines.TryAdd(path, at.Start.Line);
        if (at is AnchorAlias alias)
        {
            var resume = position;
            position = anchors.TryGetValue(alias.Value, out var start) ? start
                : throw Error(at, path, "the alias has no anchor above it; put text that starts with * in quotes");
            var value = ReadNode(shape, path);
            position = resume;
            return value;
        }

        return (at, shape) switch
        {
            (NodeEvent { Tag.IsEmpty: false } tagged, _) when !tagged.Tag.Value.StartsWith("tag:yaml.org,", StringComparison.Ordinal) =>
                throw Error(at, path, "YAML tags are not supported; put text that starts with ! in quotes"),
            (MappingStart, YamlMap map) => ReadMap(at, map, path),
            (SequenceStart, YamlList list) => ReadList(list, path),
            _ when IsNull(at) => null,
            (Scalar scalar, not (YamlMap or YamlList)) => ReadScalar(scalar, shape, path),
            _ => throw Error(at, path, Expected(shape)),
        };
    }

    private JsonObject ReadMap(ParsingEvent start, YamlMap shape, string path)
    {
        var (map, prefix) = (new JsonObject(), path.Length > 0 ? $"{path}." : "");
        for (var at = Next(); at is not MappingEnd; at = Next())
        {
            var name = (at as Scalar ?? throw Error(at, path, Expected(shape))).Value;
            if (!shape.Keys.TryGetValue(name, out var inner))
            {
                var nearest = new KnownKeys([.. shape.Keys.Keys]).Nearest(RawText.Excerpt(name));
                throw Error(at, prefix + RawText.Excerpt(name), $"unknown key; the nearest known one is {nearest}");
            }

            if (!lines.TryAdd(prefix + name, at.Start.Line))
            {
                throw Error(at, prefix + name, $"the key is already set in line {lines[prefix + name]}; remove one of them");
            }

            // An empty section is what remains when its last entry is deleted. An empty value is usually a template's mistake.
            map[name] = ReadNode(inner, prefix + name) ?? inner switch
            {
                YamlList => new JsonArray(),
                YamlMap => new JsonObject(),
                _ => throw Error(at, prefix + name, "the value is missing; write one, or remove the key"),
            };
        }

        var needed = shape.Keys.Where(key => key.Value.IsRequired || key.Value.Default is not null);
        foreach (var (name, inner) in needed.Where(key => !map.ContainsKey(key.Key)))
        {
            map[name] = inner.Default?.DeepClone() ?? throw Error(start, prefix + name, "the key is required; add it");
        }

        return map;
    }

    private JsonArray ReadList(YamlList shape, string path)
    {
        var list = new JsonArray();
        while (Peek() is var at and not SequenceEnd)
        {
            var inner = list.Count < shape.MaxItems ? $"{path}[{list.Count}]"
                : throw Error(at, path, $"the limit is {shape.MaxItems} items");
            list.Add(ReadNode(shape.Item, inner) ?? throw Error(at, inner, "the item is empty; remove it"));
        }

        Next();
        return list;
    }

    private ParsingEvent Peek()
    {
        if (position == events.Count && parser.MoveNext())
        {
            events.Add(parser.Current!);
            if (parser.Current is NodeEvent { Anchor.IsEmpty: false } anchored)
            {
                anchors[anchored.Anchor] = position;
            }
        }

        return events[position];
    }

    private ParsingEvent Next()
    {
        var next = Peek();
        position++;
        return next;
    }
}
