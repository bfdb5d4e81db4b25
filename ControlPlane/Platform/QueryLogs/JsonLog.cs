using System.Text.Json;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Platform.QueryLogs;

/// <summary>A log in JSON Lines. Its fields have the names that a header would have; a key may be an array of keys.</summary>
internal static class JsonLog
{
    private const int SampleLines = 200;

    private static readonly JsonDocumentOptions Lenient = new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };

    public static bool Matches(string line) => line.AsSpan().TrimStart().TrimStart('[').TrimStart() is ['{', .. var rest]
        && rest.TrimStart() is [] or ['"', ..];

    public static ILogFormat Open(InputLines lines, ReadOptions options, InputWarnings warnings)
    {
        var sample = lines.Ahead().Take(SampleLines).ToList();
        var names = sample.SelectMany(line => With<string[]>(line, json => [.. json.EnumerateObject().Select(p => p.Name)]) ?? [])
            .Distinct().ToList();
        if (names.Count == 0)
        {
            RawText.RequireUtf8(sample[0].Text, sample[0].Number);
            throw new InputException(sample[0].Number, "JSON needs one object per line; convert an array with jq -c '.[]'");
        }

        Array.ForEach(LogColumns.Roles, role => role.Require(names, sample[0].Number, options));
        var fields = Array.ConvertAll(LogColumns.Roles, role => names.ElementAtOrDefault(role.Find(names, options.Columns)));
        if (fields is not [{ } time, { } key, var op, var client])
        {
            throw new InputException(
                sample[0].Number,
                $"no timestamp or no key among the fields {RawText.Excerpt(string.Join(", ", names), 200)}; "
                + $"name them with {options.Option("--columns")}, such as timestamp=FIELD,key=FIELD,op=FIELD");
        }

        if (op is null)
        {
            warnings.Add(0, $"no field names the operation, so all requests count as reads; name one with {options.Option("--columns")}");
        }

        var named = LogColumns.Roles.Zip(fields).Where(pair => pair.Second is not null)
            .Select(pair => $"{pair.First.Name}={RawText.Excerpt(pair.Second!)}");
        return new LineLog(lines, $"JSON Lines ({string.Join(", ", named)})", line => Parse(line, time, key, op, client));
    }

    private static LogEntry? Parse(TextLine line, string time, string key, string? op, string? client)
    {
        if (line.Text.AsSpan().Trim() is "[" or "]")
        {
            return null;
        }

        var entry = new LogEntry(line.Number, line.Text);
        if (line.IsTooLong || !RawText.IsUtf8(line.Text))
        {
            return entry with { Problem = line.IsTooLong ? InputLines.TooLong : RawText.NotUtf8 };
        }

        return With<LogEntry?>(line, json =>
        {
            JsonElement Field(string name) => json.TryGetProperty(name, out var value) ? value : default;

            var operation = op is null ? Operations.Read : Text(Field(op)).Trim();
            var isWrite = Operations.IsWrite(operation);
            return entry with
            {
                Time = Text(Field(time)).Trim(),
                Operation = operation,
                Client = client is null ? null : Text(Field(client)),
                Keys = Field(key) is { ValueKind: JsonValueKind.Array } keys
                    ? [.. keys.EnumerateArray().Select(one => new KeyAccess(Text(one), isWrite))]
                    : [new KeyAccess(Text(Field(key)), isWrite)],
            };
        }) ?? entry with { Problem = "not a JSON object" };
    }

    private static string Text(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString()!,
        JsonValueKind.Number => value.GetRawText(),
        _ => "",
    };

    // Returns the default if the line is no JSON object.
    private static T? With<T>(TextLine line, Func<JsonElement, T> read)
    {
        var text = line.Text.AsMemory().Trim().TrimEnd(',');
        if (line.IsTooLong || text.Span is not ['{', .., '}'] || !RawText.IsUtf8(line.Text))
        {
            return default;
        }

        try
        {
            using var json = JsonDocument.Parse(text, Lenient);
            return read(json.RootElement);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // The second is an escaped lone surrogate.
            return default;
        }
    }
}
