using System.Text.Json;
using Microsoft.AspNetCore.Routing;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Unit.ControlPlane.Api;

public sealed class OpenApiTests(ApiServer server) : IClassFixture<ApiServer>
{
    [Fact]
    public async Task The_served_document_has_a_named_operation_for_every_route()
    {
        var document = (await server.SendAsync("GET", "/swagger/v1/swagger.json", Roles.Viewer)).Body;

        var routes = server.Endpoints.OfType<RouteEndpoint>().Where(e => e.RoutePattern.RawText!.StartsWith("/api/v1/", StringComparison.Ordinal));
        Assert.Equal(
            routes.Select(e => e.Metadata.GetMetadata<IEndpointNameMetadata>()?.EndpointName ?? e.DisplayName).Order(StringComparer.Ordinal),
            server.Contract.Operations.Select(o => o.Definition.GetProperty("operationId").GetString()).Order(StringComparer.Ordinal));
        Assert.True(JsonElement.DeepEquals(server.Contract.Document, document));
    }

    [Fact]
    public void Every_operation_says_what_it_does_and_which_role_it_needs()
    {
        var document = server.Contract.Document;

        var poor = document.GetProperty("paths").EnumerateObject().SelectMany(p => p.Value.EnumerateObject().Select(o => (Name: $"{o.Name} {p.Name}", o.Value)))
            .Where(o => !o.Value.TryGetProperty("summary", out _) || !o.Value.GetProperty("description").GetString()!.Contains("required", StringComparison.OrdinalIgnoreCase)
                || o.Value.GetProperty("tags").GetArrayLength() != 1)
            .Select(o => o.Name);
        Assert.Equal([], poor);
        var approve = document.GetProperty("paths").GetProperty("/api/v1/plans/{id}/approve").GetProperty("post");
        Assert.EndsWith("Required role: operator.", approve.GetProperty("description").GetString(), StringComparison.Ordinal);
        Assert.Equal(["Idempotency-Key", "If-Match", "id"], approve.GetProperty("parameters").EnumerateArray().Select(p => p.GetProperty("name").GetString()).Order(StringComparer.Ordinal));
        Assert.Equal(["200", "400", "401", "403", "404", "409", "412", "413", "415", "422", "429", "500", "502", "503"], approve.GetProperty("responses").EnumerateObject().Select(r => r.Name).Order(StringComparer.Ordinal));
        Assert.StartsWith("3.0.", document.GetProperty("openapi").GetString(), StringComparison.Ordinal);
        Assert.Equal("urn:shardconsole:problem:changed", approve.GetProperty("responses").GetProperty("412").GetProperty("content").GetProperty("application/problem+json").GetProperty("example").GetProperty("type").GetString());
        Assert.Equal("bearer", document.GetProperty("components").GetProperty("securitySchemes").GetProperty("ApiKey").GetProperty("scheme").GetString());
    }

    [Fact]
    public void The_example_of_a_body_has_the_fields_of_its_schema()
    {
        var document = server.Contract.Document;

        var bodies = document.GetProperty("paths").EnumerateObject().SelectMany(p => p.Value.EnumerateObject())
            .Where(o => o.Value.TryGetProperty("requestBody", out var body) && body.GetProperty("content").TryGetProperty("application/json", out _))
            .Select(o => o.Value.GetProperty("requestBody").GetProperty("content").GetProperty("application/json"))
            .Select(b => (Schema: b.GetProperty("schema").GetProperty("$ref").GetString()!.Split('/')[^1], Example: b.GetProperty("example"))).ToList();
        Assert.NotEmpty(bodies);
        Assert.All(bodies, b => Assert.Equal(
            document.GetProperty("components").GetProperty("schemas").GetProperty(b.Schema).GetProperty("properties").EnumerateObject().Select(p => p.Name), b.Example.EnumerateObject().Select(p => p.Name)));
        Assert.DoesNotContain(bodies, b => b.Example.GetRawText().Contains("\"text\"", StringComparison.Ordinal));
        Assert.Equal("weekly friday 18:00", bodies.First(b => b.Schema == "EventBody").Example.GetProperty("rule").GetString());
    }

    [Fact]
    public async Task Answers_that_are_written_by_hand_have_an_example_as_they_are()
    {
        var paths = server.Contract.Document.GetProperty("paths");
        JsonElement Example(string path, string type) => paths.GetProperty(path).GetProperty("get").GetProperty("responses").GetProperty("200").GetProperty("content").GetProperty(type).GetProperty("example");
        static IEnumerable<string> Names(JsonElement body) => body.EnumerateObject().Select(p => p.Name).Order(StringComparer.Ordinal);

        await server.World.Audit.AddAsync("ann", "x", "y", "", default);
        var exported = (await server.SendTextAsync("/api/v1/audit/export")).Text.Split('\n')[0];
        Assert.Equal(Names(JsonDocument.Parse(exported).RootElement), Names(JsonDocument.Parse(Example("/api/v1/audit/export", "application/x-ndjson").GetString()!).RootElement));
        Assert.StartsWith((await server.SendTextAsync("/api/v1/audit/export?format=csv")).Text.Split('\n')[0], Example("/api/v1/audit/export", "text/csv").GetString()!, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_page_for_it_needs_a_sign_in()
    {
        Assert.Equal(302, (await server.SendAsync("GET", "/swagger/index.html", role: null)).Status);
        Assert.Equal(200, (await server.SendAsync("GET", "/swagger/index.html", Roles.Viewer)).Status);
    }
}
