using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using Json.Schema;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.Swagger;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>The OpenAPI document, and a validator of responses. Safe for concurrent use.</summary>
internal sealed class ApiContract
{
    private static readonly string[] Headers = ["Link", "Location"];

    private readonly ConcurrentDictionary<string, JsonSchema> schemas = [];

    public ApiContract(IServiceProvider services)
    {
        using var text = new StringWriter();
        services.GetRequiredService<ISwaggerProvider>().GetSwagger("v1").SerializeAsV3(new OpenApiJsonWriter(text));
        Document = JsonElement.Parse(text.ToString());
        Operations =
        [
            .. from path in Document.GetProperty("paths").EnumerateObject()
               from method in path.Value.EnumerateObject()
               orderby path.Name.Count('{')
               select new Operation(method.Name.ToUpperInvariant(), path.Name, method.Value),
        ];
    }

    public JsonElement Document { get; }

    /// <summary>Literal paths come first, as in routing.</summary>
    public IReadOnlyList<Operation> Operations { get; }

    public JsonElement Component(string name) => Document.GetProperty("components").GetProperty("schemas").GetProperty(name);

    /// <summary>Wraps a handler, and fails the test on a response that the document does not describe.</summary>
    public HttpMessageHandler Checking(HttpMessageHandler inner, string pathBase) => new Checker(this, inner, pathBase);

    /// <summary>Validates a value. It is stricter than a client: a field that the schema does not list is an error.</summary>
    public IReadOnlyList<string> Errors(JsonElement schema, JsonElement value)
    {
        var compiled = schemas.GetOrAdd(schema.GetRawText(), Compile);
        if (compiled.Evaluate(value, new EvaluationOptions { RequireFormatValidation = true }).IsValid)
        {
            return [];
        }

        var result = compiled.Evaluate(value, new EvaluationOptions { RequireFormatValidation = true, OutputFormat = OutputFormat.List });
        return
        [
            .. from part in (result.Details ?? []).Prepend(result)
               from error in part.Errors ?? []
               select $"{part.InstanceLocation}: {error.Value}",
        ];
    }

    private async Task<IReadOnlyList<string>> ErrorsAsync(Operation operation, HttpResponseMessage response)
    {
        var responses = operation.Definition.GetProperty("responses");
        if (!responses.TryGetProperty($"{(int)response.StatusCode}", out var described))
        {
            return ["the status is not documented"];
        }

        var headers = operation.Method == "GET" ? Headers.Append("ETag") : Headers;
        if (headers.FirstOrDefault(name => response.Headers.Contains(name) && Find(described, "headers", name) is null) is { } header)
        {
            return [$"the header {header} is not documented"];
        }

        if (response.Content.Headers.ContentType?.MediaType is not { } type)
        {
            return described.TryGetProperty("content", out _) ? ["the body is missing"] : [];
        }

        if (Find(described, "content", type) is not { } body)
        {
            return [$"the media type {type} is not documented"];
        }

        var isJson = type is "application/json" or "application/problem+json" && response.Content.Headers.ContentEncoding.Count == 0;
        return isJson ? Errors(body.GetProperty("schema"), JsonElement.Parse(await response.Content.ReadAsByteArrayAsync())) : [];
    }

    private static JsonElement? Find(JsonElement owner, string map, string key) =>
        owner.TryGetProperty(map, out var entries) && entries.TryGetProperty(key, out var entry) ? entry : null;

    private JsonSchema Compile(string text)
    {
        var (root, definitions) = (JsonNode.Parse(text)!, new JsonObject());
        ToJsonSchema(root, definitions);
        root["$defs"] = definitions;
        return JsonSchema.FromText(root.ToJsonString(), new BuildOptions { Dialect = Dialect.Draft202012, SchemaRegistry = new() });
    }

    // OpenAPI 3.0.3 defines "nullable" as adding null to the type beside it, and as nothing more.
    private void ToJsonSchema(JsonNode? node, JsonObject definitions)
    {
        if (node is not JsonObject schema)
        {
            return;
        }

        if (((string?)schema["$ref"])?.Split('/')[^1] is { } name)
        {
            schema["$ref"] = $"#/$defs/{name}";
            if (definitions.TryAdd(name, JsonObject.Create(Component(name))))
            {
                ToJsonSchema(definitions[name], definitions);
            }
        }

        if ((bool?)schema["nullable"] == true)
        {
            schema["type"] = new JsonArray((string?)schema["type"], "null");
        }

        if (schema["properties"] is JsonObject fields)
        {
            schema["additionalProperties"] = false;
            fields.ToList().ForEach(field => ToJsonSchema(field.Value, definitions));
        }

        ToJsonSchema(schema["items"], definitions);
        ToJsonSchema(schema["additionalProperties"], definitions);
    }

    internal sealed record Operation(string Method, string Path, JsonElement Definition)
    {
        private readonly string[] template = Path.Split('/');

        public bool Matches(string method, string[] path) =>
            method == Method && path.Length == template.Length && template.Zip(path).All(p => p.First == p.Second || p.First is ['{', ..]);
    }

    private sealed class Checker(ApiContract contract, HttpMessageHandler inner, string pathBase) : DelegatingHandler(inner)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            var (path, prefix) = (request.RequestUri!.AbsolutePath, pathBase.TrimEnd('/'));
            var parts = (path.StartsWith(prefix, StringComparison.Ordinal) ? path[prefix.Length..] : path).TrimEnd('/').Split('/');
            if (contract.Operations.FirstOrDefault(o => o.Matches(request.Method.Method, parts)) is { } operation
                && await contract.ErrorsAsync(operation, response) is { Count: > 0 } errors)
            {
                Assert.Fail($"{request.Method} {path}: {(int)response.StatusCode} violates OpenAPI:\n{string.Join('\n', errors)}");
            }

            return response;
        }
    }
}
