using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>The harness shows that the document allows every response. These tests show that it allows little else.</summary>
public sealed class OpenApiSchemaTests(ApiServer server) : IClassFixture<ApiServer>
{
    private ApiContract Contract => server.Contract;

    [Theory]
    [InlineData("PlanSummary", "id", true, false)]
    [InlineData("PlanSummary", "state", true, false)]
    [InlineData("PlanSummary", "findings", true, false)]
    [InlineData("PlanSummary", "startAt", true, true)]
    [InlineData("PlanSummary", "balanceAfter", true, true)]
    [InlineData("PlanSummary", "resize", true, true)]
    [InlineData("PlanMove", "phase", true, true)]
    [InlineData("NodeRow", "use", true, true)]
    [InlineData("MigrationLimits", "retainSeconds", true, true)]
    [InlineData("MigrationLimits", "maxConcurrentMoves", true, false)]
    [InlineData("PageOfHotSlot", "unknown", false, false)]
    [InlineData("Problem", "code", true, false)]
    [InlineData("WindowRule", "days", true, false)]
    [InlineData("WindowRuleInput", "days", false, true)]
    public void A_field_is_required_and_nullable_as_the_api_treats_it(string type, string field, bool isRequired, bool isNullable)
    {
        var schema = Contract.Component(type);

        Assert.Equal(isRequired, List(schema, "required").Any(name => name.ValueEquals(field)));
        Assert.Equal(isNullable, Contract.Errors(schema.GetProperty("properties").GetProperty(field), JsonElement.Parse("null")) is []);
    }

    [Theory]
    [InlineData("PageOfPlanSummary", "items", "[null]", false)]
    [InlineData("PlanSummary", "warnings", "[null]", false)]
    [InlineData("LoadMatrix", "values", "[[1.5, null]]", true)]
    [InlineData("LoadMatrix", "values", "[null]", false)]
    [InlineData("HorizonQuality", "weights", """{"a": null}""", true)]
    [InlineData("PlanMove", "phase", "\"done\"", false)]
    [InlineData("OperationView", "kind", "\"other\"", false)]
    [InlineData("WindowRule", "from", "\"04:00:00\"", true)]
    [InlineData("PlanSummary", "madeAt", "\"yesterday\"", false)]
    public void Elements_enums_and_formats_are_described(string type, string field, string json, bool isValid) => Assert.Equal(
        isValid, Contract.Errors(Contract.Component(type).GetProperty("properties").GetProperty(field), JsonElement.Parse(json)) is []);

    [Fact]
    public void No_field_of_a_request_is_required()
    {
        var schemas = Contract.Operations.Where(o => o.Definition.TryGetProperty("requestBody", out _))
            .SelectMany(o => o.Definition.GetProperty("requestBody").GetProperty("content").EnumerateObject())
            .SelectMany(body => Reachable(body.Value.GetProperty("schema"))).ToList();

        Assert.Contains(Contract.Component("AutoApplyPolicyInput"), schemas);
        Assert.Empty(schemas.SelectMany(schema => List(schema, "required")));
    }

    [Theory]
    [InlineData("constraints", "ConstraintRuleInput", """{"name":"a","kind":"Pin","segments":[1]}""")]
    [InlineData("windows", "WindowRuleInput", """{"name":"a","from":"01:00:00","to":"02:00:00"}""")]
    [InlineData("policies", "AutoApplyPolicyInput", """{"name":"a","maxMoves":1,"maxBytes":1000000}""")]
    [InlineData("servers", "ServerRuleInput", """{"name":"a:1","cpuMillicores":500}""")]
    public async Task A_null_in_a_rule_of_the_settings_is_accepted_or_refused(string list, string type, string valid)
    {
        foreach (var field in Contract.Component(type).GetProperty("properties").EnumerateObject())
        {
            var rule = JsonNode.Parse(valid)!;
            rule[field.Name] = null;

            var answer = await server.SendAsync("PUT", "/api/v1/settings", Roles.Administrator, $$"""{"{{list}}":[{{rule}}]}""");

            Assert.True(answer.Status is 200 or 400, $"{rule}: {answer.Status}");
        }
    }

    [Theory]
    [InlineData("constraints", """{"name":"a","kind":"Pin","segments":[1]}""", true)]
    [InlineData("constraints", """{"name":"a","kind":"Pin","segments":[1],"enabled":false}""", false)]
    [InlineData("windows", """{"name":"a","kind":"Freeze","from":"01:00","to":"02:00","timeZone":"UTC"}""", true)]
    public async Task A_window_or_constraint_applies_unless_it_is_disabled(string list, string rule, bool isEnabled)
    {
        var answer = await server.SendAsync("PUT", "/api/v1/settings", Roles.Administrator, $$"""{"{{list}}":[{{rule}}]}""");

        Assert.Equal(isEnabled, answer.Body.GetProperty("values").GetProperty(list)[0].GetProperty("enabled").GetBoolean());
    }

    [Fact]
    public void A_type_with_its_own_converter_is_not_described_by_its_properties()
    {
        var converted = new[] { typeof(GroupId), typeof(PlanFinding), typeof(Outcome) }.SelectMany(type => type.Assembly.GetTypes())
            .Where(type => !type.IsEnum && type.IsDefined(typeof(JsonConverterAttribute), inherit: false));
        var components = Contract.Document.GetProperty("components").GetProperty("schemas").EnumerateObject().Select(c => c.Name);

        Assert.Empty(converted.SelectMany(type => new[] { type.Name, $"Nullable{type.Name}" }).Intersect(components));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_query_parameter_lists_the_values_that_it_accepts()
    {
        var parameters =
            from operation in Contract.Operations
            from parameter in List(operation.Definition, "parameters")
            where parameter.GetProperty("in").ValueEquals("query") && !operation.Path.Contains('{', StringComparison.Ordinal)
            select (operation, parameter.GetProperty("name").GetString()!, List(parameter.GetProperty("schema"), "enum"));

        foreach (var (operation, name, values) in parameters)
        {
            var listed = values.Select(value => value.ToString()).ToList();
            var offered = (await RefusalAsync(operation, name, "nonsense"))?.Split("is not one of ").ElementAtOrDefault(1);
            foreach (var value in listed.Union(offered?.TrimEnd('.').Split(", ") ?? []))
            {
                var request = $"{operation.Method} {operation.Path}?{name}={value}";
                Assert.Equal((request, await RefusalAsync(operation, name, value) is null), (request, listed.Contains(value)));
            }
        }
    }

    [Theory]
    [InlineData("/api/v1/search", "q", true)]
    [InlineData("/api/v1/patterns/transitions", "segment", true)]
    [InlineData("/api/v1/heatmap", "range", false)]
    [InlineData("/api/v1/nodes", "format", false)]
    [InlineData("/api/v1/settings", "If-None-Match", false)]
    public void A_parameter_is_declared(string path, string name, bool isRequired)
    {
        var parameters = List(Contract.Operations.Single(o => o.Method == "GET" && o.Path == path).Definition, "parameters");

        Assert.Equal(isRequired, Assert.Single(parameters, p => p.GetProperty("name").ValueEquals(name)).TryGetProperty("required", out _));
    }

    [Fact]
    public async Task A_response_with_a_renamed_field_is_invalid()
    {
        var halt = JsonObject.Create((await server.SendAsync("GET", "/api/v1/halt")).Body)!;
        halt.Remove("by");
        halt["user"] = "";

        var errors = Contract.Errors(Contract.Component("HaltState"), JsonSerializer.SerializeToElement(halt));

        Assert.Contains(errors, error => error.Contains("\"by\"", StringComparison.Ordinal));
        Assert.Contains(errors, error => error.StartsWith("/user", StringComparison.Ordinal));
    }

    private static JsonElement[] List(JsonElement owner, string name) =>
        owner.TryGetProperty(name, out var list) ? [.. list.EnumerateArray()] : [];

    private async Task<string?> RefusalAsync(ApiContract.Operation operation, string name, string value)
    {
        var answer = await server.SendAsync(operation.Method, $"{operation.Path}?{name}={value}", Roles.Administrator);
        return answer.Status == 400 && answer.Body.GetProperty("errors").TryGetProperty(name, out var errors) ? errors[0].ToString() : null;
    }

    private IEnumerable<JsonElement> Reachable(JsonElement schema)
    {
        if (schema.TryGetProperty("$ref", out var reference))
        {
            return Reachable(Contract.Component(reference.GetString()!.Split('/')[^1]));
        }

        if (schema.TryGetProperty("properties", out var fields))
        {
            return fields.EnumerateObject().SelectMany(field => Reachable(field.Value)).Append(schema);
        }

        return schema.TryGetProperty("items", out var items) ? Reachable(items) : [];
    }
}
