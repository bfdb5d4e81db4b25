using System.Text.Json.Nodes;
using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace ShardConsole.ControlPlane.Api.OpenApi;

/// <summary>Gives every JSON body, asked for or answered, an example made from its schema: the values are those of one story, chosen by the field's name.</summary>
internal sealed class BodyExamples : IDocumentFilter
{
    /// <summary>Deeper than that a schema goes in circles.</summary>
    private const int MostDepth = 7;

    private static readonly Dictionary<string, string> Texts = new(StringComparer.OrdinalIgnoreCase)
    {
        ["id"] = "7c1e94d0", ["name"] = "night", ["reason"] = "the release is over", ["why"] = "sessions must stay on one shard", ["shard"] = "s-07", ["from"] = "n3", ["to"] = "n5", ["node"] = "n3", ["by"] = "ops-1",
        ["host"] = "rack-4", ["zone"] = "Europe/Berlin", ["timeZone"] = "Europe/Berlin", ["rule"] = "weekly friday 18:00", ["scope"] = "all", ["role"] = "operator", ["password"] = "a long password 1", ["code"] = "52b8de37ff011f48",
        ["key"] = "cart:{eu-4471}:items", ["state"] = "proposed", ["url"] = "https://example.org/hook", ["address"] = "https://example.org/hook", ["detail"] = "12 moves, 2.1 GB", ["kind"] = "load", ["when"] = "lowest-load",
        ["cursor"] = "MXxwbGFuc3w2Mzg", ["model"] = "combination", ["window"] = "night", ["title"] = "Segment 427", ["link"] = "/plans/7c1e", ["nodes"] = "n3", ["without"] = "n6", ["scopes"] = "plans", ["action"] = "Review plan 7c1e",
        ["kinds"] = "load", ["actions"] = "move", ["form"] = "json", ["events"] = "plan-proposed", ["forecastModel"] = "auto", ["plan"] = "7c1e94d0",
        ["keys"] = "cart:{eu-4471}:items", ["tags"] = "{tenant-3}", ["selector"] = "{job=\"valkey\"}", ["user"] = "ops-1", ["ca"] = "-----BEGIN CERTIFICATE-----…", ["headers"] = "X-Scope-OrgID: team-a",
        ["server"] = "n3", ["routingKey"] = "0123456789abcdef0123456789abcdef", ["file"] = "settings:\n  comfortZone: 0.7\n",
        ["token"] = "scj_6941c2d07c1e94d0…", ["command"] = "SHARDCONSOLE_JOIN_TOKEN=scj_6941c2d07c1e94d0… shardconsole node --name node-1 --bind ADDRESS --seed 10.0.0.1:7201",
    };

    // Where the others would be out of range.
    private static readonly Dictionary<string, double> Numbers = new(StringComparer.Ordinal)
    {
        ["comfortZone"] = 0.7, ["quantile"] = 0.9, ["horizonHours"] = 24, ["hysteresis"] = 0.05, ["forecastTolerance"] = 0.35, ["factor"] = 1.4, ["traffic"] = 1.2, ["cutOverLimitMs"] = 500, ["lifeSeconds"] = 3600,
        ["maxBytes"] = 8_388_608,
    };

    /// <inheritdoc/>
    public void Apply(OpenApiDocument swaggerDoc, DocumentFilterContext context)
    {
        var known = swaggerDoc.Components!.Schemas!;
        foreach (var operation in swaggerDoc.Paths.Values.SelectMany(p => p.Operations?.Values ?? Enumerable.Empty<OpenApiOperation>()))
        {
            Fill(operation.RequestBody?.Content, known);
            foreach (var (status, response) in operation.Responses ?? [])
            {
                Fill(status.StartsWith('2') ? response.Content : null, known);
            }
        }
    }

    private static void Fill(IDictionary<string, IOpenApiMediaType>? content, IDictionary<string, IOpenApiSchema> known)
    {
        foreach (var media in (content ?? new Dictionary<string, IOpenApiMediaType>()).Where(c => c.Key.Contains("json", StringComparison.Ordinal)).Select(c => c.Value).OfType<OpenApiMediaType>())
        {
            media.Example ??= media.Schema is null ? null : Of("", media.Schema, known, 0);
        }
    }

    private static JsonNode? Of(string name, IOpenApiSchema schema, IDictionary<string, IOpenApiSchema> known, int depth)
    {
        // A reference finds its schema by itself only when the document is done.
        schema = schema is OpenApiSchemaReference { Reference.Id: { } id } && known.TryGetValue(id, out var named) ? named : schema;
        if (depth > MostDepth)
        {
            return null;
        }

        if (schema.Enum is { Count: > 0 } words)
        {
            return words[0]?.DeepClone();
        }

        if ((schema.AllOf ?? schema.OneOf ?? schema.AnyOf) is { Count: > 0 } parts)
        {
            return Of(name, parts[0], known, depth + 1);
        }

        var type = schema.Type ?? (schema.Properties is { Count: > 0 } ? JsonSchemaType.Object : JsonSchemaType.String);
        return type.HasFlag(JsonSchemaType.Array) ? new JsonArray(schema.Items is null ? null : Of(name, schema.Items, known, depth + 1))
            : type.HasFlag(JsonSchemaType.Object) ? new JsonObject((schema.Properties ?? new Dictionary<string, IOpenApiSchema>()).Select(p => KeyValuePair.Create(p.Key, Of(p.Key, p.Value, known, depth + 1))))
            : type.HasFlag(JsonSchemaType.Boolean) ? true
            : type.HasFlag(JsonSchemaType.Integer) ? Numbers.TryGetValue(name, out var whole) ? (long)whole : Whole(name)
            : type.HasFlag(JsonSchemaType.Number) ? Numbers.TryGetValue(name, out var number) ? number : name.EndsWith("Ratio", StringComparison.Ordinal) || name.Contains("onfidence", StringComparison.Ordinal) ? 0.93 : 137.0
            : Text(name, schema.Format);
    }

    private static JsonNode Whole(string name) =>
        name.Contains("ytes", StringComparison.Ordinal) ? 2_100_000_000L : name.Contains("egment", StringComparison.Ordinal) || name == "pinned" ? 427 : name == "epoch" ? 412 : 12;

    private static JsonNode Text(string name, string? format) => format switch
    {
        "date-time" => "2026-11-19T04:05:00Z",
        "date" => "2026-11-19",
        "time-local" => "04:00:00",
        "date-span" or "duration" => "00:04:00",
        _ => Texts.GetValueOrDefault(name, "text"),
    };
}
