using System.Text.Json;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Cli.Series;

/// <summary>Reads the response of Prometheus's /api/v1/query_range, or its result array alone, as promtool prints it.</summary>
internal static class PrometheusSeries
{
    public const string Description = "Prometheus query_range JSON, Unix time";

    /// <summary>The document is parsed whole.</summary>
    public const int MaxMegabytes = 32;

    public static bool Matches(ReadOnlySpan<char> start) =>
        start is ['{' or '[', .. var rest] && rest.TrimStart() is ['"' or '{' or ']', ..];

    public static IEnumerable<SeriesValue> Read(InputFile file)
    {
        using var json = Parse(file);
        var root = json.RootElement;
        if (Field(root, "error") is { ValueKind: JsonValueKind.String } error)
        {
            throw new InputException(0, $"the file holds an error of Prometheus: {RawText.Excerpt(error.GetRawText(), 200)}");
        }

        var data = Field(root, "data") is { ValueKind: JsonValueKind.Object } inner ? inner : root;
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var series in Items(data.ValueKind == JsonValueKind.Array ? data : Field(data, "result")))
        {
            var name = Name(Field(series, "metric"));
            if (!seen.Add(name))
            {
                throw new InputException(0, $"two series have the name '{RawText.Excerpt(name)}'; keep a label that tells them apart");
            }

            foreach (var sample in Items(Field(series, "values")))
            {
                if (sample is not { ValueKind: JsonValueKind.Array } || sample.GetArrayLength() != 2
                    || !TimeText.TryParse(sample[0].GetRawText().Trim('"'), TimeFormat.Unix, out var at)
                    || !NumberText.TryParse(sample[1].GetRawText().Trim('"'), DecimalMark.Point, out var number))
                {
                    throw new InputException(
                        0, $"series '{RawText.Excerpt(name)}' has {RawText.Excerpt(sample.GetRawText())} instead of [time, \"value\"]");
                }

                yield return new SeriesValue(name, 0, new Timestamp(new DateTimeOffset(at.Ticks, TimeSpan.Zero)), number);
            }
        }
    }

    private static JsonDocument Parse(InputFile file)
    {
        var text = file.ReadAll(MaxMegabytes << 20)
            ?? throw new InputException(0, $"the JSON holds more than {MaxMegabytes} MiB, the limit; query fewer series, or use CSV");
        try
        {
            return JsonDocument.Parse(text, new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip });
        }
        catch (JsonException e)
        {
            throw new InputException((e.LineNumber ?? 0) + 1, $"invalid JSON at column {e.BytePositionInLine + 1}");
        }
    }

    // One label gives its value. Several give Prometheus's own notation.
    private static string Name(JsonElement metric)
    {
        try
        {
            var labels = metric.ValueKind != JsonValueKind.Object ? []
                : metric.EnumerateObject().OrderBy(label => label.Name, StringComparer.Ordinal).ToList();
            var pairs = labels.Where(label => label.Name != "__name__").Select(label => $"{label.Name}=\"{label.Value}\"");
            return labels switch
            {
                [] => "value",
                [var only] => only.Value.ToString(),
                _ => $"{Field(metric, "__name__")}{{{string.Join(',', pairs)}}}",
            };
        }
        catch (InvalidOperationException)
        {
            throw new InputException(0, $"the labels {RawText.Excerpt(metric.GetRawText())} are not valid Unicode");
        }
    }

    private static JsonElement Field(JsonElement json, string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var value) ? value : default;

    private static JsonElement.ArrayEnumerator Items(JsonElement json) => json.ValueKind == JsonValueKind.Array ? json.EnumerateArray()
        : throw new InputException(0, "the JSON is not a response of Prometheus's /api/v1/query_range: it lacks data.result[].values");
}
