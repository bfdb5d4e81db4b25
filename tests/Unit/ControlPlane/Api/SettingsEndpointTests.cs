using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Unit.ControlPlane.Api;

public sealed class SettingsEndpointTests(ApiServer server) : IClassFixture<ApiServer>
{
    private const string Path = "/api/v1/settings";

    [Fact]
    public async Task Settings_are_changed_by_their_etag_listed_and_undone()
    {
        var seen = await server.SendAsync("GET", Path, Roles.Viewer);
        var saved = await server.SendAsync("PUT", Path, Roles.Administrator, """{"comfortZone":0.6,"reason":"bigger peaks"}""", ("If-Match", seen.Header("ETag")!));
        var late = await server.SendAsync("PUT", Path, Roles.Administrator, """{"comfortZone":0.5}""", ("If-Match", seen.Header("ETag")!));

        Assert.Equal((200, 0.6), (saved.Status, saved.Body.GetProperty("values").GetProperty("comfortZone").GetDouble()));
        Assert.Equal((412, "changed"), (late.Status, late.Code));
        var version = saved.Body.GetProperty("version").GetInt64();
        var undone = await server.SendAsync("POST", $"{Path}/versions/{version}/undo", Roles.Administrator, "{}");
        Assert.Equal((200, 0.7), (undone.Status, undone.Body.GetProperty("values").GetProperty("comfortZone").GetDouble()));
        var versions = await server.SendAsync("GET", $"{Path}/versions", Roles.Viewer);
        Assert.Equal((version, "test (key administrator)"), (versions.Body[0].GetProperty("undoes").GetInt64(), versions.Body[0].GetProperty("by").GetString()));
    }

    [Fact]
    public async Task Who_changes_different_settings_at_once_without_an_etag_takes_nothing_back_from_the_others()
    {
        string[] changes =
        [
            """{"planMaxMoves":11}""", """{"minGainMinutes":12}""", """{"coolDownMinutes":13}""", """{"fourEyesAboveMoves":14}""", """{"movesPerNode":15}""", """{"expireMinutes":16}""",
            """{"windows":[{"name":"w","kind":"maintenance","enabled":true,"from":"22:00","to":"06:00"}]}""",
        ];

        var answers = await Task.WhenAll(
            [.. changes.Select(c => server.SendAsync("PUT", Path, Roles.Administrator, c)),
            .. Enumerable.Range(1, 3).Select(i => server.SendAsync("PUT", $"/api/v1/constraints/c{i}", Roles.Administrator, $$"""{"kind":"pin","segments":[{{i}}]}"""))]);

        Assert.All(answers, a => Assert.Equal(200, a.Status));
        var now = server.World.Settings.Now.Values;
        Assert.Equal((11, 12, 13, 14, 15, 16), (now.PlanMaxMoves, now.MinGainMinutes, now.CoolDownMinutes, now.FourEyesAboveMoves, now.MovesPerNode, now.ExpireMinutes));
        Assert.Equal((1, 3), (now.Windows.Count, now.Constraints.Count));
    }

    [Fact]
    public async Task A_time_that_is_none_is_said_to_be_a_wrong_value_not_broken_json()
    {
        var answer = await server.SendAsync("PUT", Path, Roles.Administrator, """{"windows":[{"name":"w","kind":"freeze","enabled":true,"from":"24:00","to":"06:00"}]}""");

        Assert.Equal(400, answer.Status);
        Assert.StartsWith("windows[0].from: ", answer.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_answer_that_is_repeated_for_its_idempotency_key_carries_its_etag_too()
    {
        var saved = await server.SendAsync("PUT", Path, Roles.Administrator, """{"comfortZone":0.65}""");
        (string, string)[] key = [("Idempotency-Key", "undo-once")];
        var undo = $"{Path}/versions/{saved.Body.GetProperty("version").GetInt64()}/undo";

        var first = await server.SendAsync("POST", undo, Roles.Administrator, "{}", key);
        var again = await server.SendAsync("POST", undo, Roles.Administrator, "{}", key);

        Assert.NotNull(first.Header("ETag"));
        Assert.Equal((200, "true", first.Header("ETag"), first.Body.GetRawText()), (again.Status, again.Header("Idempotent-Replayed"), again.Header("ETag"), again.Body.GetRawText()));
    }

    [Fact]
    public async Task What_cannot_be_used_is_named_by_field_before_and_when_it_is_saved()
    {
        const string Wrong = """{"thresholdMillicores":-1,"windows":[{"name":"n","kind":"freeze","enabled":true,"days":[],"from":"22:00","to":"06:00","timeZone":"Nowhere"}]}""";

        var preview = await server.SendAsync("POST", $"{Path}/preview", Roles.Viewer, Wrong);
        var saved = await server.SendAsync("PUT", Path, Roles.Administrator, Wrong);

        Assert.Equal((400, 400), (preview.Status, saved.Status));
        Assert.Equal(["thresholdMillicores", "windows"], preview.Fields.Order(StringComparer.Ordinal));
        Assert.Equal("urn:shardconsole:problem:invalid", saved.Body.GetProperty("type").GetString());
    }

    [Theory]
    [InlineData("""{"fourEyes":-1}""", "fourEyes: -1 ")]
    [InlineData("""{"constraints":[{"name":"a","kind":7,"enabled":true,"segments":[1],"nodes":[],"why":""}]}""", "constraints: 7 is not one of pin, exclude, apart, together.")]
    [InlineData("""{"windows":[null]}""", "windows: The list must not contain null.")]
    [InlineData("""{"policies":[{"name":"a","kinds":[null]}]}""", "policies: The list must not contain null.")]
    public async Task A_number_without_a_word_and_null_in_a_list_are_refused_by_their_field(string body, string problem)
    {
        var saved = await server.SendAsync("PUT", Path, Roles.Administrator, body);

        Assert.Equal(400, saved.Status);
        Assert.StartsWith(problem, saved.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Quantile_and_horizon_are_settings_with_their_ranges_and_their_effect_told()
    {
        var seen = await server.SendAsync("GET", Path, Roles.Viewer);
        var fields = seen.Body.GetProperty("fields").EnumerateArray().ToDictionary(f => f.GetProperty("name").GetString()!);
        Assert.Equal(("0.9", 0.5, 0.99), (fields["quantile"].GetProperty("default").GetString(), fields["quantile"].GetProperty("min").GetDouble(), fields["quantile"].GetProperty("max").GetDouble()));
        Assert.Equal(("24", 1, 48), (fields["horizonHours"].GetProperty("default").GetString(), fields["horizonHours"].GetProperty("min").GetDouble(), fields["horizonHours"].GetProperty("max").GetDouble()));
        Assert.All((string[])["quantile", "horizonHours"], f => Assert.NotEqual("", fields[f].GetProperty("effect").GetString()));

        var wrong = await server.SendAsync("PUT", Path, Roles.Administrator, """{"quantile":0.4,"horizonHours":49}""");
        Assert.Equal((400, "horizonHours quantile"), (wrong.Status, string.Join(' ', wrong.Fields.Order(StringComparer.Ordinal))));

        var saved = await server.SendAsync("PUT", Path, Roles.Administrator, """{"quantile":0.95,"horizonHours":6}""");
        Assert.Equal((200, 0.95, 6), (saved.Status, server.World.Settings.Now.Scoring.Quantile, server.World.Settings.Now.Scoring.HorizonHours));
        await server.SendAsync("PUT", Path, Roles.Administrator, """{"quantile":0.9,"horizonHours":24}""");
    }

    [Fact]
    public async Task All_settings_that_are_answered_can_be_sent_back()
    {
        var values = (await server.SendAsync("GET", Path, Roles.Viewer)).Body.GetProperty("values").GetRawText();
        var back = await server.SendAsync("PUT", Path, Roles.Administrator, values);
        Assert.True(back.Status == 200, back.Body.GetRawText());

        var forced = await server.SendAsync("PUT", Path, Roles.Administrator, """{"forecastModel":"arima"}""");
        Assert.Equal((200, "arima"), (forced.Status, forced.Body.GetProperty("values").GetProperty("forecastModel").GetString()));
        await server.SendAsync("PUT", Path, Roles.Administrator, """{"forecastModel":"auto"}""");
    }

    [Fact]
    public async Task The_audit_is_exported_as_lines_and_its_chain_is_checked()
    {
        await server.World.Audit.AddAsync("ann", "test", "x", "one, two", default);

        var csv = await server.SendAsync("GET", "/api/v1/audit/export?format=csv&who=ann", Roles.Viewer);
        var odd = await server.SendAsync("GET", "/api/v1/audit/export?format=xml", Roles.Viewer);
        var verdict = await server.SendAsync("GET", "/api/v1/audit/verify", Roles.Viewer);

        Assert.Equal((200, "text/csv"), (csv.Status, csv.MediaType));
        Assert.Equal("format", Assert.Single(odd.Fields));
        Assert.True(verdict.Body.GetProperty("intact").GetBoolean());
    }
}
