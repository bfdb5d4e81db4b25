using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Api;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;

namespace ShardConsole.Unit.ControlPlane.Api;

public sealed class RefusalTests(ApiServer server) : IClassFixture<ApiServer>
{
    [Theory]
    [InlineData("GET", "/api/v1/cluster")]
    [InlineData("POST", "/api/v1/halt")]
    [InlineData("GET", "/api/v1/tokens")]
    [InlineData("GET", "/api/v1/nothing")]
    [InlineData("GET", "/swagger/v1/swagger.json")]
    [InlineData("POST", "/hubs/cluster/negotiate")]
    public async Task Without_a_key_nothing_is_answered(string method, string path)
    {
        var answer = await server.SendAsync(method, path, role: null);

        Assert.True(answer.Status is 401 or 302, $"{answer.Status}");
        Assert.False(path.StartsWith("/api", StringComparison.Ordinal) && answer.Code != "no-key");
    }

    [Fact]
    public async Task A_key_that_is_none_is_said_to_be_unknown()
    {
        var answer = await server.SendAsync("GET", "/api/v1/cluster", "sck_nonsense");

        Assert.Equal((401, "no-key"), (answer.Status, answer.Code));
        Assert.StartsWith("The API key is unknown", answer.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("POST", "/api/v1/halt", Roles.Viewer, Roles.Operator)]
    [InlineData("DELETE", "/api/v1/halt", Roles.Viewer, Roles.Operator)]
    [InlineData("PATCH", "/api/v1/limits", Roles.Viewer, Roles.Operator)]
    [InlineData("POST", "/api/v1/plans", Roles.Viewer, Roles.Operator)]
    [InlineData("POST", "/api/v1/plans/abcd/approve", Roles.Viewer, Roles.Operator)]
    [InlineData("POST", "/api/v1/migrations/1/cancel", Roles.Viewer, Roles.Operator)]
    [InlineData("POST", "/api/v1/query-logs", Roles.Viewer, Roles.Operator)]
    [InlineData("POST", "/api/v1/forecasts", Roles.Viewer, Roles.Operator)]
    [InlineData("PUT", "/api/v1/policies/night", Roles.Operator, Roles.Administrator)]
    [InlineData("GET", "/api/v1/tokens", Roles.Operator, Roles.Administrator)]
    public async Task A_role_that_is_not_enough_is_told_which_one_is(string method, string path, string role, string needed)
    {
        var answer = await server.SendAsync(method, path, role, "{}");

        Assert.Equal((403, "forbidden"), (answer.Status, answer.Code));
        Assert.Matches($"key {role}.*role \"{needed}\"", answer.Detail);
    }

    [Theory]
    [InlineData("GET", "/api/v1/nothing")]
    [InlineData("GET", "/api/v1/plans/abcd")]
    [InlineData("GET", "/api/v1/segments/64")]
    [InlineData("GET", "/api/v1/migrations/7")]
    [InlineData("GET", "/api/v1/query-logs/77")]
    [InlineData("GET", "/api/v1/policies/none")]
    [InlineData("GET", "/api/v1/forecasts")]
    [InlineData("DELETE", "/api/v1/query-logs/77")]
    public async Task What_does_not_exist_is_not_found(string method, string path)
    {
        var answer = await server.SendAsync(method, path);

        Assert.Equal((404, "not-found"), (answer.Status, answer.Code));
    }

    [Theory]
    [InlineData("GET", "/api/v1/segments?limit=abc", null, "limit")]
    [InlineData("GET", "/api/v1/segments?limit=51&cursor=x", null, "cursor,limit")]
    [InlineData("GET", "/api/v1/segments?shard=x", null, "shard")]
    [InlineData("GET", "/api/v1/segments/abc", null, "id")]
    [InlineData("GET", "/api/v1/search", null, "q")]
    [InlineData("GET", "/api/v1/plans?state=odd", null, "state")]
    [InlineData("GET", "/api/v1/migrations/abc", null, "id")]
    [InlineData("GET", "/api/v1/migrations?state=odd", null, "state")]
    [InlineData("GET", "/api/v1/load?metric=odd&from=never", null, "metric,from")]
    [InlineData("GET", "/api/v1/load?from=2026-03-02T12:00:00Z&to=2026-03-02T11:00:00Z", null, "from")]
    [InlineData("GET", "/api/v1/load?from=2026-03-01T12:00:00Z&to=2026-03-02T12:00:00Z&step=10", null, "step")]
    [InlineData("GET", "/api/v1/load?step=15", null, "step")]
    [InlineData("GET", "/api/v1/load?segments=3,64", null, "segments")]
    [InlineData("GET", "/api/v1/forecasts?metric=keys", null, "metric")]
    [InlineData("GET", "/api/v1/audit?limit=0", null, "limit")]
    [InlineData("GET", "/api/v1/heatmap?metric=foo", null, "metric")]
    [InlineData("GET", "/api/v1/heatmap?height=0", null, "height")]
    [InlineData("POST", "/api/v1/plans/abcd/approve", """{"startsAt":"2030-01-01T00:00:00Z"}""", "startsAt")]
    [InlineData("PUT", "/api/v1/settings", """{"windows":[{"name":"night","form":"22:00"}]}""", "windows[0].form")]
    [InlineData("POST", "/api/v1/plans", """{"segments":[-1]}""", "segments")]
    [InlineData("POST", "/api/v1/plans", """{"segments":[64]}""", "segments")]
    [InlineData("POST", "/api/v1/plans", """{"segments":["a"]}""", "segments[0]")]
    [InlineData("POST", "/api/v1/halt", "{}", "reason")]
    [InlineData("POST", "/api/v1/halt", """{"reason":5}""", "reason")]
    [InlineData("POST", "/api/v1/halt", "nonsense", "body")]
    [InlineData("POST", "/api/v1/halt", """{"reason":"a\u0000b"}""", "reason")]
    [InlineData("DELETE", "/api/v1/halt?reason=%1B%5B31m", null, "reason")]
    [InlineData("PUT", "/api/v1/constraints/a%07", """{"kind":"apart","enabled":true,"segments":[1,2]}""", "name")]
    [InlineData("POST", "/api/v1/what-if", """{"without":["n1","\u0001"]}""", "without")]
    [InlineData("POST", "/api/v1/users", """{"name":"a\nb","password":"a long password 1","role":"viewer"}""", "name")]
    [InlineData("POST", "/api/v1/plans/abcd/reject", null, "body")]
    [InlineData("POST", "/api/v1/plans/abcd/schedule", "{}", "startAt")]
    [InlineData("POST", "/api/v1/plans/abcd/schedule", """{"startAt":"2026-03-02T12:00:00Z"}""", "startAt")]
    [InlineData("POST", "/api/v1/plans/abcd/schedule", """{"startAt":"soon"}""", "startAt")]
    [InlineData("PATCH", "/api/v1/limits", """{"maxConcurrentMoves":0}""", "maxConcurrentMoves")]
    [InlineData("PUT", "/api/v1/policies/night", """{"enabled":true,"maxMoves":1,"maxBytes":1}""", "minConfidence,minGainMinutes")]
    [InlineData("PUT", "/api/v1/policies/night", """{"enabled":true,"maxMoves":1,"maxBytes":1,"minConfidence":2,"minGainMinutes":0}""", "minConfidence")]
    [InlineData("POST", "/api/v1/tokens", """{"name":"","role":"king","days":0}""", "name,role,days")]
    public async Task Nonsense_is_answered_with_every_field_that_is_wrong(string method, string path, string? json, string fields)
    {
        var answer = await server.SendAsync(method, path, Roles.Administrator, json);

        Assert.Equal((400, "application/problem+json", "invalid"), (answer.Status, answer.MediaType, answer.Code));
        Assert.NotEmpty(answer.Detail);
        Assert.Equal(fields.Split(',').Order(), answer.Fields.Order());
    }

    [Fact]
    public async Task What_was_got_can_be_put_back()
    {
        const string Policy = """{"enabled":true,"maxMoves":1,"maxBytes":1,"minConfidence":0.5,"minGainMinutes":0}""";
        var saved = await server.SendAsync("PUT", "/api/v1/policies/night", Roles.Administrator, Policy);
        var got = saved.Body.GetRawText();

        Assert.Equal(200, (await server.SendAsync("PUT", "/api/v1/policies/night", Roles.Administrator, got)).Status);
        Assert.Equal(["name"], (await server.SendAsync("PUT", "/api/v1/policies/day", Roles.Administrator, got)).Fields);
    }

    [Fact]
    public async Task A_field_that_does_not_exist_is_told_with_those_that_do()
    {
        var answer = await server.SendAsync("POST", "/api/v1/plans/abcd/approve", json: """{"startsAt":"2030-01-01T00:00:00Z","reason":"later"}""");

        Assert.Matches("^startsAt: .* startAt, reason", answer.Detail);
    }

    [Fact]
    public async Task What_is_refused_for_another_reason_than_the_role_is_titled_so()
    {
        await using var fresh = new ApiServer();
        await fresh.InitializeAsync();
        await fresh.RemoveUsersAsync();

        var answer = await fresh.SendAsync(
            "POST", "/api/v1/setup", role: null, """{"code":"wrong","name":"ann","password":"correct horse battery"}""");

        Assert.Equal((403, "set-up-code", "Invalid link"), (answer.Status, answer.Code, answer.Body.GetProperty("title").GetString()));
        Assert.Equal(
            ["Insufficient role", "Insufficient scope", "Cross-site request refused", "User disabled", "Forbidden"],
            new[] { "forbidden", "scope", "cross-site", "disabled", "refused" }.Select(code => Refusals.TitleOf(403, code)));
    }

    [Fact]
    public async Task Another_media_type_and_another_method_are_problems_too()
    {
        using var text = new HttpRequestMessage(HttpMethod.Post, "/api/v1/plans/abcd/reject") { Content = new StringContent("reason=no") };

        Assert.Equal((415, "media-type"), await StatusAsync(server.SendAsync(text, Roles.Operator)));
        using var bytes = new HttpRequestMessage(HttpMethod.Post, "/api/v1/plans/abcd/reject") { Content = new ByteArrayContent([1]) };
        Assert.Equal((415, "media-type"), await StatusAsync(server.SendAsync(bytes, Roles.Operator)));
        Assert.Equal((405, "method"), await StatusAsync(server.SendAsync("PUT", "/api/v1/cluster")));
    }

    [Fact]
    public async Task A_problem_repeats_a_long_value_in_part_and_ends_with_what_is_right()
    {
        var answer = await server.SendAsync("POST", "/api/v1/tokens", Roles.Administrator, $$"""{"name":"a","role":"{{new string('x', 50_000)}}"}""");

        Assert.Equal(1001, answer.Detail.Length);
        Assert.EndsWith("viewer, operator or administrator.", answer.Detail, StringComparison.Ordinal);
        Assert.Equal(1001, answer.Body.GetProperty("errors").GetProperty("role")[0].GetString()!.Length);
    }

    [Fact]
    public async Task A_body_that_is_too_large_is_told_the_limit()
    {
        using var services = new ServiceCollection().AddLogging().AddSingleton(new ApiOptions { MaxBodyBytes = 2048 }).BuildServiceProvider();
        var app = new ApplicationBuilder(services);
        ErrorAnswers.Use(app);
        app.Run(_ => throw new BadHttpRequestException("Request body too large.", StatusCodes.Status413PayloadTooLarge));
        using var answer = new MemoryStream();
        var context = new DefaultHttpContext { RequestServices = services, Request = { Path = "/api/v1/halt" }, Response = { Body = answer } };

        await app.Build()(context);

        using var problem = JsonDocument.Parse(answer.ToArray());
        Assert.Equal(
            (413, "too-large", "The body is larger than 2048 bytes (Api:MaxBodyBytes)."),
            (context.Response.StatusCode, problem.RootElement.GetProperty("code").GetString(), problem.RootElement.GetProperty("detail").GetString()));
    }

    [Fact]
    public async Task A_bug_is_answered_without_its_insides()
    {
        var answer = await server.SendAsync("GET", "/api/v1/overview");

        Assert.Equal((500, "internal"), (answer.Status, answer.Code));
        Assert.DoesNotContain("made to fail", answer.Body.GetRawText(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cluster_that_cannot_be_asked_is_unavailable()
    {
        server.World.Fleet.Refusal = "unavailable";
        var answer = await server.SendAsync("POST", "/api/v1/halt", json: """{"reason":"test"}""");
        server.World.Fleet.Refusal = null;

        Assert.Equal((503, "unavailable", "refused with unavailable"), (answer.Status, answer.Code, answer.Detail));
    }

    [Fact]
    public async Task What_the_cluster_refuses_keeps_its_code()
    {
        server.World.Fleet.Show(PlanWorld.Of("late", 2), 1, ShardConsole.Shared.Plans.MigrationPhase.Cleaning);
        server.World.Fleet.Refusal = "too-late";
        var answer = await server.SendAsync("POST", "/api/v1/migrations/1001/cancel", json: """{"reason":"test"}""");
        server.World.Fleet.Refusal = null;
        server.World.Fleet.State = Reports.State();

        Assert.Equal((409, "too-late"), (answer.Status, answer.Code));
    }

    private static async Task<(int, string?)> StatusAsync(Task<Answer> sending) => await sending is var answer ? (answer.Status, answer.Code) : default;
}
