using System.Text.Json;
using System.Text.Json.Nodes;
using ShardConsole.ControlPlane.Api;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>Every operation that the OpenAPI document lists, called with nonsense, by everybody: it is refused with a problem that the document announces, and never fails.</summary>
public sealed class NonsenseTests
{
    private static readonly string[] Words = ["nonsense", "-1", "99999999999999999999", "%01", "..%2F..%2Fetc", "%F0%9F%94%A5", "'%3B%20drop%20table", "0001-01-01T00:00:00Z", "9999-12-31T23:59:59Z"];
    private const string UnknownField = "{\"nonsense\":1}";
    private static readonly string[] Bodies = ["\"nonsense\"", "[]", "{", "null", "[[[[[]]]]]", UnknownField];

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Nonsense_is_refused_by_a_documented_problem_that_names_the_field()
    {
        await using var server = new ApiServer { Options = new ApiOptions { AnonymousBurst = 100_000, RequestBurst = 100_000 } };
        await server.InitializeAsync();
        var document = server.Contract.Document;
        var wrong = new SortedSet<string>(StringComparer.Ordinal);
        var sent = 0;
        // The overview of these tests' cluster fails on purpose.
        foreach (var path in document.GetProperty("paths").EnumerateObject().Where(p => p.Name != "/api/v1/overview"))
        {
            foreach (var operation in path.Value.EnumerateObject())
            {
                foreach (var (address, body) in Requests(path.Name, operation.Value, document))
                {
                    foreach (var role in (string?[])[null, Roles.Viewer, Roles.Administrator])
                    {
                        var answer = await server.SendAsync(operation.Name.ToUpperInvariant(), address, role, body);
                        sent++;
                        if (body == UnknownField && role == Roles.Administrator && !(answer.Status == 400 && answer.Fields.SequenceEqual(["nonsense"])))
                        {
                            wrong.Add($"{operation.Name} {path.Name}: a field that does not exist is answered {answer.Status}");
                        }

                        if (Fault(answer) is { } fault)
                        {
                            wrong.Add($"{operation.Name} {path.Name} as {role ?? "nobody"}: {fault}");
                        }
                    }
                }
            }
        }

        Assert.True(sent > 3000, $"Only {sent} requests were made from the document.");
        Assert.True(wrong.Count == 0, string.Join(Environment.NewLine, wrong));
    }

    [Fact]
    public async Task A_parameter_that_does_not_exist_is_named_and_not_passed_over()
    {
        await using var server = new ApiServer();
        await server.InitializeAsync();
        var document = server.Contract.Document;
        var lists = document.GetProperty("paths").EnumerateObject().Where(p => !p.Name.Contains('{', StringComparison.Ordinal) && p.Value.TryGetProperty("get", out _)).Select(p => p.Name).ToList();
        Assert.True(lists.Count > 30, $"Only {lists.Count} paths are read from the document.");

        // The heatmap takes the address of the console's page as it is.
        foreach (var path in lists.Where(p => p != "/api/v1/heatmap"))
        {
            var answer = await server.SendAsync("GET", $"{path}?stat=waiting", Roles.Administrator);
            Assert.True(answer.Status == 400 && answer.Fields.SequenceEqual(["stat"]), $"{path}: {answer.Status}");
        }
    }

    private static string? Fault(Answer answer)
    {
        return answer.Status < 400 ? null
            : answer.Status >= 500 && answer.Status != 503 ? $"{answer.Status}"
            : answer.MediaType != "application/problem+json" ? $"{answer.Status} is no problem but {answer.MediaType}"
            : answer.Status == 400 && !(answer.Body.TryGetProperty("errors", out var errors) && errors.EnumerateObject().Any()) ? $"400 names no field: {answer.Detail}" : null;
    }

    // Each place of the path and each parameter takes each word in turn; each field of the body takes values of every wrong type.
    private static IEnumerable<(string Address, string? Body)> Requests(string path, JsonElement operation, JsonElement document)
    {
        var parameters = operation.TryGetProperty("parameters", out var found) ? found.EnumerateArray().Where(p => p.GetProperty("in").GetString() == "query").Select(p => p.GetProperty("name").GetString()!).ToList() : [];
        var takesBody = operation.TryGetProperty("requestBody", out var request) && request.GetProperty("content").TryGetProperty("application/json", out _);
        foreach (var word in Words)
        {
            var address = System.Text.RegularExpressions.Regex.Replace(path, "{[^}]+}", word);
            yield return (address, takesBody ? "{}" : null);
            foreach (var parameter in parameters)
            {
                yield return ($"{address}?{parameter}={word}", takesBody ? "{}" : null);
            }
        }

        if (!takesBody)
        {
            yield break;
        }

        var plain = System.Text.RegularExpressions.Regex.Replace(path, "{[^}]+}", "7");
        foreach (var body in Bodies.Concat(Fields(request.GetProperty("content").GetProperty("application/json").GetProperty("schema"), document)))
        {
            yield return (plain, body);
        }
    }

    private static IEnumerable<string> Fields(JsonElement schema, JsonElement document)
    {
        while (schema.TryGetProperty("$ref", out var reference))
        {
            schema = document.GetProperty("components").GetProperty("schemas").GetProperty(reference.GetString()!.Split('/')[^1]);
        }

        if (!schema.TryGetProperty("properties", out var properties))
        {
            yield break;
        }

        var names = properties.EnumerateObject().Select(p => p.Name).ToList();
        foreach (var value in (JsonNode?[])["nonsense", -1, 1e300, true, new JsonArray("nonsense", -7, null), new JsonArray((JsonNode?)null), new JsonArray(new JsonObject { ["name"] = "a" }), new JsonObject { ["a"] = 1 }, null, new string('x', 5000), "0001-01-01T00:00:00Z", "9999-12-31T23:59:59Z"])
        {
            yield return new JsonObject(names.Select(n => KeyValuePair.Create(n, value?.DeepClone()))).ToJsonString();
            foreach (var name in names)
            {
                yield return new JsonObject { [name] = value?.DeepClone() }.ToJsonString();
            }
        }
    }
}
