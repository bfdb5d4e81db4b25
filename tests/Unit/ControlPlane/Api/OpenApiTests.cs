using System.Text.Json;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Unit.ControlPlane.Api;

public sealed class OpenApiTests(ApiServer server) : IClassFixture<ApiServer>
{
    [Fact]
    public async Task The_document_lists_every_path()
    {
        var document = (await server.SendAsync("GET", "/swagger/v1/swagger.json", Roles.Viewer)).Body;

        var operations = document.GetProperty("paths").EnumerateObject()
            .SelectMany(p => p.Value.EnumerateObject().Select(o => $"{o.Name.ToUpperInvariant()} {p.Name["/api/v1".Length..]}")).Order(StringComparer.Ordinal);
        Assert.Equal(
            [
                "DELETE /constraints/{name}", "DELETE /events/{id}", "DELETE /forecasts/backtest", "DELETE /halt", "DELETE /members/{id}/drain", "DELETE /operations/{id}", "DELETE /policies/{name}", "DELETE /query-logs/{id}",
                "DELETE /session", "DELETE /sessions/{id}", "DELETE /tokens/{id}", "DELETE /users/{id}", "DELETE /webhooks/{id}", "DELETE /what-if/{id}", "GET /audit", "GET /audit/export",
                "GET /audit/verify", "GET /capacity", "GET /clients", "GET /cluster", "GET /cluster/brief", "GET /cluster/instances", "GET /clusters", "GET /configuration", "GET /constraints", "GET /constraints/{name}", "GET /doctor", "GET /events", "GET /events/proposals", "GET /events/{id}", "GET /forecasts", "GET /forecasts/backtest", "GET /forecasts/horizons", "GET /forecasts/quality", "GET /forecasts/unusual",
                "GET /halt", "GET /heatmap", "GET /integrity", "GET /integrity/comparisons", "GET /key-groups", "GET /key-groups/slots", "GET /limits", "GET /load", "GET /map", "GET /members", "GET /members/join",
                "GET /members/{id}", "GET /members/{id}/fill", "GET /migrations", "GET /migrations/checks", "GET /migrations/rates", "GET /migrations/{id}", "GET /nodes", "GET /nodes/{name}/causes", "GET /operations", "GET /operations/{id}",
                "GET /overview", "GET /patterns", "GET /patterns/chains", "GET /patterns/clumps", "GET /patterns/hot-keys", "GET /patterns/links", "GET /patterns/monitor",
                "GET /patterns/seasons", "GET /patterns/transitions", "GET /plans", "GET /plans/{id}", "GET /plans/{id}/courses", "GET /plans/{id}/slots", "GET /policies", "GET /policies/{name}",
                "GET /policies/{name}/dry-run", "GET /query-logs", "GET /query-logs/{id}", "GET /replicas", "GET /replicas/{id}", "GET /search", "GET /segments",
                "GET /segments/{id}", "GET /segments/{id}/score", "GET /sessions", "GET /settings", "GET /settings/versions", "GET /shards", "GET /shards/{id}/replicas",
                "GET /tokens", "GET /users", "GET /webhooks", "GET /webhooks/{id}", "GET /webhooks/{id}/deliveries", "GET /what-if", "GET /what-if/{id}",
                "PATCH /limits", "PATCH /users/{id}", "PATCH /webhooks/{id}", "POST /backups", "POST /configuration/apply", "POST /events", "POST /events/import", "POST /events/proposals/{id}/accept",
                "POST /events/proposals/{id}/dismiss", "POST /forecasts", "POST /forecasts/backtest", "POST /halt", "POST /integrity/comparisons", "POST /integrity/orphans/{id}/drop", "POST /join-tokens",
                "POST /members", "POST /members/{id}/drain", "POST /members/{id}/fill", "POST /members/{id}/leave", "POST /members/{id}/plan", "POST /members/{id}/remove",
                "POST /migrations/{id}/cancel", "POST /migrations/{id}/finish", "POST /migrations/{id}/pause", "POST /migrations/{id}/resume",
                "POST /migrations/{id}/rollback", "POST /operations/{id}/cancel", "POST /password-reset", "POST /patterns/monitor", "POST /plans", "POST /plans/{id}/accept-fewer-copies", "POST /plans/{id}/acknowledge", "POST /plans/{id}/approve",
                "POST /plans/{id}/edit", "POST /plans/{id}/refresh", "POST /plans/{id}/reject", "POST /plans/{id}/schedule", "POST /plans/{id}/stop", "POST /plans/{id}/undo", "POST /plans/{id}/unschedule",
                "POST /query-logs", "POST /query-logs/prometheus", "POST /replicas/{id}/cancel", "POST /session", "POST /settings/preview", "POST /settings/versions/{version}/undo", "POST /setup",
                "POST /shards/{id}/leader", "POST /shards/{id}/replicas", "POST /tokens", "POST /users", "POST /users/{id}/password-reset", "POST /webhooks", "POST /webhooks/{id}/secret",
                "POST /webhooks/{id}/test", "POST /what-if", "PUT /constraints/{name}", "PUT /events/{id}", "PUT /policies/{name}", "PUT /settings",
            ],
            operations);
    }

    [Fact]
    public async Task Every_operation_says_what_it_does_and_which_role_it_needs()
    {
        var document = (await server.SendAsync("GET", "/swagger/v1/swagger.json", Roles.Viewer)).Body;

        var poor = document.GetProperty("paths").EnumerateObject().SelectMany(p => p.Value.EnumerateObject().Select(o => (Name: $"{o.Name} {p.Name}", o.Value)))
            .Where(o => !o.Value.TryGetProperty("summary", out _) || !o.Value.GetProperty("description").GetString()!.Contains("required", StringComparison.OrdinalIgnoreCase)
                || o.Value.GetProperty("tags").GetArrayLength() != 1)
            .Select(o => o.Name);
        Assert.Equal([], poor);
        var approve = document.GetProperty("paths").GetProperty("/api/v1/plans/{id}/approve").GetProperty("post");
        Assert.EndsWith("Required role: operator.", approve.GetProperty("description").GetString(), StringComparison.Ordinal);
        Assert.Equal(["Idempotency-Key", "If-Match", "id"], approve.GetProperty("parameters").EnumerateArray().Select(p => p.GetProperty("name").GetString()).Order(StringComparer.Ordinal));
        Assert.Equal(["200", "400", "401", "403", "404", "409", "412", "413", "415", "422", "429"], approve.GetProperty("responses").EnumerateObject().Select(r => r.Name).Order(StringComparer.Ordinal));
        Assert.StartsWith("3.0.", document.GetProperty("openapi").GetString(), StringComparison.Ordinal);
        Assert.Equal("urn:shardconsole:problem:changed", approve.GetProperty("responses").GetProperty("412").GetProperty("content").GetProperty("application/problem+json").GetProperty("example").GetProperty("type").GetString());
        Assert.Equal("bearer", document.GetProperty("components").GetProperty("securitySchemes").GetProperty("ApiKey").GetProperty("scheme").GetString());
    }

    [Fact]
    public async Task The_example_of_a_body_has_the_fields_of_its_schema()
    {
        var document = (await server.SendAsync("GET", "/swagger/v1/swagger.json", Roles.Viewer)).Body;

        var bodies = document.GetProperty("paths").EnumerateObject().SelectMany(p => p.Value.EnumerateObject())
            .Where(o => o.Value.TryGetProperty("requestBody", out _))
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
        var paths = (await server.SendAsync("GET", "/swagger/v1/swagger.json", Roles.Viewer)).Body.GetProperty("paths");
        JsonElement Example(string path, string type) => paths.GetProperty(path).GetProperty("get").GetProperty("responses").GetProperty("200").GetProperty("content").GetProperty(type).GetProperty("example");
        static IEnumerable<string> Names(JsonElement body) => body.EnumerateObject().Select(p => p.Name).Order(StringComparer.Ordinal);

        var (heatmap, frame) = (Example("/api/v1/heatmap", "application/json"), (await server.SendAsync("GET", "/api/v1/heatmap", Roles.Viewer)).Body);
        Assert.Equal(Names(frame), Names(heatmap));
        Assert.Equal(Names(frame.GetProperty("marks")), Names(heatmap.GetProperty("marks")));
        Assert.All(["columns", "rows"], list => Assert.Equal(Names(frame.GetProperty(list)[0]), Names(heatmap.GetProperty(list)[0])));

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
