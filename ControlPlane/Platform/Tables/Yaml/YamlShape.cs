using System.Text.Json.Nodes;

namespace ShardConsole.ControlPlane.Platform.Tables.Yaml;

/// <summary>What a YAML value has to look like. One shape drives both <see cref="YamlReader"/> and the published JSON Schema.</summary>
internal abstract record YamlShape
{
    public string? Description { get; init; }

    public bool IsRequired { get; init; }

    /// <summary>The value of a key that is left out.</summary>
    public JsonNode? Default { get; init; }

    public JsonObject ToSchema()
    {
        var schema = Keywords();
        (schema["description"], schema["default"]) = (Description, Default?.DeepClone());
        return new JsonObject(schema.Where(p => p.Value is not null).Select(p => KeyValuePair.Create(p.Key, p.Value?.DeepClone())));
    }

    protected static JsonArray? Array(IEnumerable<string> words) => words.Any() ? [.. words.Select(w => JsonValue.Create(w))] : null;

    protected abstract JsonObject Keywords();
}

internal sealed record YamlMap(IReadOnlyDictionary<string, YamlShape> Keys) : YamlShape
{
    protected override JsonObject Keywords() => new()
    {
        ["type"] = "object",
        ["additionalProperties"] = false,
        ["required"] = Array(Keys.Where(key => key.Value.IsRequired).Select(key => key.Key)),
        ["properties"] = new JsonObject(Keys.Select(key => KeyValuePair.Create(key.Key, (JsonNode?)key.Value.ToSchema()))),
    };
}

internal sealed record YamlList(YamlShape Item, int MaxItems) : YamlShape
{
    protected override JsonObject Keywords() => new() { ["type"] = "array", ["maxItems"] = MaxItems, ["items"] = Item.ToSchema() };
}

internal sealed record YamlText(int MinLength, int MaxLength) : YamlShape
{
    /// <summary>A regular expression, and a value that matches it.</summary>
    public (string Regex, string Example)? Pattern { get; init; }

    /// <summary>Messages never repeat the value.</summary>
    public bool IsSecret { get; init; }

    protected override JsonObject Keywords() => new()
    {
        ["type"] = "string",
        ["minLength"] = MinLength > 0 ? MinLength : null,
        ["maxLength"] = MaxLength,
        ["pattern"] = Pattern?.Regex,
        ["writeOnly"] = IsSecret ? true : null,
    };
}

internal sealed record YamlWord(IReadOnlyList<string> Words) : YamlShape
{
    protected override JsonObject Keywords() => new() { ["enum"] = Array(Words) };
}

internal sealed record YamlNumber(double Min, double Max, bool IsWhole = false) : YamlShape
{
    protected override JsonObject Keywords() => new() { ["type"] = IsWhole ? "integer" : "number", ["minimum"] = Min, ["maximum"] = Max };
}

internal sealed record YamlSwitch : YamlShape
{
    protected override JsonObject Keywords() => new() { ["type"] = "boolean" };
}
