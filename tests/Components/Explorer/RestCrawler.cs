using System.Text.Json;
using System.Text.RegularExpressions;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.Api;
using Xunit.Sdk;

namespace ShardConsole.Components.Explorer;

/// <summary>Calls every GET route of the OpenAPI document, with drawn parameters and the ids that the lists return.</summary>
internal sealed partial class RestCrawler(ExploredPlane plane, HttpClient http, FaultLog faults, Random random)
{
    private const int MaxRenewals = 8;

    private readonly Dictionary<string, JsonElement?> lists = [];
    private int renewals;

    public async Task CrawlAsync()
    {
        await GetAsync("/metrics");
        foreach (var operation in plane.Contract.Operations.Where(operation => operation.Method == "GET"))
        {
            var path = Placeholder().Replace(operation.Path, name => AnyId(operation.Path[..(name.Index - 1)], name.Groups[1].Value));
            lists[operation.Path] = await GetAsync(path);
            if (QueryOf(operation) is { Length: > 0 } query)
            {
                await GetAsync($"{path}?{query}");
            }
        }
    }

    public Task<JsonElement?> GetAsync(string route) => SendAsync(HttpMethod.Get, route, null);

    /// <summary>Null if the request was refused. A body that is no JSON is the undefined value.</summary>
    public async Task<JsonElement?> SendAsync(HttpMethod method, string route, HttpContent? body)
    {
        faults.Place = $"{method} {route}";
        using var request = new HttpRequestMessage(method, route) { Content = body };
        try
        {
            using var response = await http.SendAsync(request);
            if ((int)response.StatusCode == 401 && ++renewals <= MaxRenewals)
            {
                // An administrator's tab has revoked this client's key.
                http.DefaultRequestHeaders.Authorization = new("Bearer", await plane.NewKeyAsync($"ops-{random.Next()}", "administrator"));
                return await SendAsync(method, route, body);
            }

            var (text, type) = (await response.Content.ReadAsStringAsync(), response.Content.Headers.ContentType?.MediaType);
            Assert.False((int)response.StatusCode == 500, text);
            var json = type is "application/json" or "application/problem+json" ? JsonElement.Parse(text) : default;
            Check("", json);
            faults.Read(type == "text/csv" ? text : null);
            return response.IsSuccessStatusCode ? json : null;
        }
        catch (XunitException e)
        {
            faults.Add(e.Message);
            return null;
        }
    }

    [GeneratedRegex(@"\{(\w+)\}")]
    private static partial Regex Placeholder();

    [GeneratedRegex("(?<!unexplained)(bytes|keys|count|millicores|seconds|share|utilisation)$", RegexOptions.IgnoreCase)]
    private static partial Regex Size();

    private void Check(string name, JsonElement value)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                value.EnumerateObject().ToList().ForEach(field => Check(field.Name, field.Value));
                break;
            case JsonValueKind.Array:
                value.EnumerateArray().ToList().ForEach(item => Check(name, item));
                break;

            // Hashes and Base64 can spell anything.
            case JsonValueKind.String when value.GetString() is { } text && (text.Length < 40 || text.AsSpan().ContainsAny(' ', '.')):
                faults.Read(text);
                break;
            case JsonValueKind.Number when value.GetDouble() < 0 && Size().IsMatch(name):
                faults.Add($"{name} is {value}");
                break;
        }
    }

    private string AnyId(string listPath, string field)
    {
        var list = lists.GetValueOrDefault(listPath) ?? default;
        list = list.ValueKind == JsonValueKind.Object && list.TryGetProperty("items", out var items) ? items : list;
        if (list.ValueKind != JsonValueKind.Array || list.GetArrayLength() == 0)
        {
            return "1";
        }

        // A migration has its id in its status.
        var item = list[random.Next(list.GetArrayLength())];
        return Uri.EscapeDataString($"{(item.TryGetProperty(field, out var id) ? id : item.GetProperty("status").GetProperty(field))}");
    }

    private string QueryOf(ApiContract.Operation operation)
    {
        if (!operation.Definition.TryGetProperty("parameters", out var parameters))
        {
            return "";
        }

        var drawn = parameters.EnumerateArray().Where(parameter => parameter.GetProperty("in").ValueEquals("query") && random.Next(2) == 0)
            .Select(parameter => (Name: parameter.GetProperty("name"), Values: ValuesOf(parameter))).Where(p => p.Values.Length > 0);
        return string.Join('&', drawn.Select(p => $"{p.Name}={random.GetItems(p.Values, 1)[0]}"));
    }

    private string[] ValuesOf(JsonElement parameter)
    {
        if (parameter.GetProperty("schema").TryGetProperty("enum", out var choices))
        {
            return [.. choices.EnumerateArray().Select(choice => choice.ToString())];
        }

        string Ago(double minutes) => Urls.Time(plane.Time.GetUtcNow().AddMinutes(-minutes));
        return parameter.GetProperty("name").GetString() switch
        {
            "at" or "from" => [Ago(0.2), Ago(1), Ago(90), Ago(3000)],
            "to" => [Ago(0), Ago(-60)],
            "node" or "server" => [AnyId("/api/v1/nodes", "name")],
            "scope" or "q" => [AnyId("/api/v1/nodes", "name"), "s-01", "3", "user:1"],
            "plan" => [AnyId("/api/v1/plans", "id")],
            "segment" or "shard" or "limit" or "days" or "minutes" or "factor" or "height" => ["1", "2", "7"],
            _ => [],
        };
    }
}
