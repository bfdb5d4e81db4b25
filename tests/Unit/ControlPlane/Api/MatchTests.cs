using System.Text.RegularExpressions;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>If-Match is honoured, or refused: whoever sends it relies on it.</summary>
public sealed partial class MatchTests(ApiServer server) : IClassFixture<ApiServer>
{
    private const string Policy = """{"enabled":false,"maxMoves":1,"maxBytes":1,"minConfidence":0.9,"minGainMinutes":0}""";
    private const string Pin = """{"kind":"pin","segments":[1]}""";

    [Theory]
    [InlineData("PUT", "/api/v1/policies/night", "/api/v1/policies", Policy)]
    [InlineData("DELETE", "/api/v1/policies/night", "/api/v1/policies/night", null)]
    [InlineData("PUT", "/api/v1/constraints/p3", "/api/v1/constraints", Pin)]
    [InlineData("DELETE", "/api/v1/constraints/p3", "/api/v1/constraints/p3", null)]
    [InlineData("PATCH", "/api/v1/limits", "/api/v1/limits", """{"batchSegments":9}""")]
    public async Task A_change_is_made_of_what_was_looked_at_and_of_nothing_newer(string method, string path, string read, string? json)
    {
        await server.SendAsync("PUT", "/api/v1/policies/night", Roles.Administrator, Policy);
        await server.SendAsync("PUT", "/api/v1/constraints/p3", Roles.Administrator, Pin);
        await server.SendAsync("PATCH", "/api/v1/limits", Roles.Administrator, """{"batchSegments":8}""");
        var tag = (await server.SendAsync("GET", read, Roles.Administrator)).Header("ETag")!;

        var late = await server.SendAsync(method, path, Roles.Administrator, json, ("If-Match", "\"settings-999\""));
        var same = (await server.SendAsync("GET", read, Roles.Administrator)).Header("ETag");
        var done = await server.SendAsync(method, path, Roles.Administrator, json, ("If-Match", tag));

        Assert.Equal((412, "changed", tag, 200), (late.Status, late.Code, same, done.Status));
    }

    [Fact]
    public async Task Each_change_takes_If_Match_and_documents_it_or_refuses_it()
    {
        var document = server.Contract.Document;
        var taking = new List<string>();
        foreach (var path in document.GetProperty("paths").EnumerateObject())
        {
            foreach (var operation in path.Value.EnumerateObject().Where(o => o.Name != "get"))
            {
                var name = $"{operation.Name.ToUpperInvariant()} {path.Name["/api/v1".Length..]}";
                if (operation.Value.TryGetProperty("parameters", out var all) && all.EnumerateArray().Any(p => p.GetProperty("name").GetString() == "If-Match"))
                {
                    taking.Add(name);
                    Assert.True(operation.Value.GetProperty("responses").TryGetProperty("412", out _), name);
                    continue;
                }

                var answer = await server.SendAsync(operation.Name.ToUpperInvariant(), Place().Replace(path.Name, "7"), Roles.Administrator, "{}", ("If-Match", "\"settings-999\""));
                Assert.Equal((name, 400, "ifMatch"), (name, answer.Status, string.Join(' ', answer.Status == 400 ? answer.Fields : [])));
            }
        }

        Assert.Equal(
            [
                "DELETE /constraints/{name}", "DELETE /policies/{name}", "PATCH /limits", "POST /plans/{id}/approve", "POST /plans/{id}/edit", "POST /plans/{id}/refresh", "POST /plans/{id}/reject", "POST /plans/{id}/schedule",
                "POST /plans/{id}/stop", "POST /plans/{id}/undo", "POST /plans/{id}/unschedule", "POST /settings/versions/{version}/undo", "PUT /constraints/{name}", "PUT /policies/{name}", "PUT /settings",
            ],
            taking.Order(StringComparer.Ordinal));
    }

    [GeneratedRegex("{[^}]+}")]
    private static partial Regex Place();
}
