using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Prediction.Calendar;

namespace ShardConsole.Unit.ControlPlane.Api;

public sealed class EventEndpointTests : IAsyncLifetime
{
    private const string Sale = """{"name":"Sale","rule":"weekly FRI 18:00","minutes":90,"zone":"Europe/Berlin","scope":"segments 3,7-9","factor":3}""";

    private readonly ApiServer server = new();

    public ValueTask InitializeAsync() => server.InitializeAsync();

    public ValueTask DisposeAsync() => server.DisposeAsync();

    [Fact]
    public async Task An_event_is_added_changed_and_removed_and_each_is_audited()
    {
        var added = await server.SendAsync("POST", "/api/v1/events", json: Sale);
        Assert.Equal((201, "1"), (added.Status, added.Body.GetProperty("id").GetString()));

        var one = (await server.SendAsync("GET", "/api/v1/events/1", Roles.Viewer)).Body;
        Assert.Equal(
            ("Sale", "weekly friday 18:00", 90.0, 4, 3.0, 3),
            (one.GetProperty("name").GetString(), one.GetProperty("rule").GetString(), one.GetProperty("minutes").GetDouble(), one.GetProperty("segments").GetInt32(), one.GetProperty("factorInForce").GetDouble(),
                one.GetProperty("next").GetArrayLength()));

        Assert.Equal(200, (await server.SendAsync("PUT", "/api/v1/events/1", json: """{"name":"Sale","rule":"monthly 1 00:00","minutes":60}""")).Status);
        var changed = (await server.SendAsync("GET", "/api/v1/events", Roles.Viewer)).Body[0];
        Assert.Equal(("monthly 1 00:00", "all"), (changed.GetProperty("rule").GetString(), changed.GetProperty("scope").GetString()));
        Assert.Equal(System.Text.Json.JsonValueKind.Null, changed.GetProperty("factorInForce").ValueKind);

        Assert.Equal(200, (await server.SendAsync("DELETE", "/api/v1/events/1")).Status);
        Assert.Equal(404, (await server.SendAsync("GET", "/api/v1/events/1", Roles.Viewer)).Status);
        using var db = server.World.Database.CreateDbContext();
        Assert.Equal(["event-added", "event-changed", "event-removed"], db.Audit.Where(a => a.Subject == "event 1").OrderBy(a => a.Id).Select(a => a.Action).AsEnumerable());
    }

    [Fact]
    public async Task A_file_is_imported_whole_or_not_at_all_and_only_once()
    {
        const string Good = "Name;Scope;Rule;Minutes;Factor\r\nSale;segments 3,7;daily 9:00;60;1,5\r\nBatch;;weekly fri 18:00;30;\r\n";
        Task<Answer> ImportAsync(string text, string query = "?zone=Europe/Berlin&factor=2", string role = Roles.Operator) => server.SendAsync(
            new HttpRequestMessage(HttpMethod.Post, $"/api/v1/events/import{query}") { Content = new StringContent(text) }, role);
        async Task<IEnumerable<string>> ListAsync() => (await server.SendAsync("GET", "/api/v1/events")).Body.EnumerateArray()
            .Select(e => $"{e.GetProperty("rule")} {e.GetProperty("zone")} {e.GetProperty("scope")} {e.GetProperty("factor")}").Order();

        var refused = await ImportAsync(Good + "Bad;orders;daily 10:00;60;2\r\n");
        Assert.Equal(400, refused.Status);
        Assert.Contains("line 4: scope", refused.Body.GetRawText(), StringComparison.Ordinal);
        Assert.Equal(["zone"], (await ImportAsync(Good, "?zone=Mars")).Fields);
        Assert.Equal(["file"], (await ImportAsync("dear diary")).Fields);
        Assert.Equal(403, (await ImportAsync(Good, role: Roles.Viewer)).Status);
        Assert.Empty(await ListAsync());

        Assert.Equal(200, (await ImportAsync(Good)).Status);
        Assert.Contains("2 already", (await ImportAsync(Good)).Detail, StringComparison.Ordinal);
        Assert.Equal(["daily 09:00 Europe/Berlin segments 3,7 1.5", "weekly friday 18:00 Europe/Berlin all 2"], await ListAsync());
    }

    [Fact]
    public async Task A_proposal_is_accepted_or_dismissed_once_and_never_made_again()
    {
        Assert.True(EventRule.TryParse("daily 09:00", out var nine));
        Assert.True(EventRule.TryParse("weekly monday 12:00", out var noon));
        EventProposal[] found = [new(nine, TimeSpan.FromHours(1), 4, 3, 3), new(noon, TimeSpan.FromHours(2), 2, 3, 3)];
        var desk = new EventDesk(server.World.Database, server.World.Audit, server.World.Database.Folder, TimeProvider.System);
        await desk.ProposeAsync(EventScope.All, "Europe/Berlin", found, DateTimeOffset.UnixEpoch, TestContext.Current.CancellationToken);
        await desk.ProposeAsync(EventScope.All, "Europe/Berlin", found, DateTimeOffset.UnixEpoch, TestContext.Current.CancellationToken);

        Assert.Equal(2, (await server.SendAsync("GET", "/api/v1/events/proposals", Roles.Viewer)).Body.GetArrayLength());
        Assert.Equal(200, (await server.SendAsync("POST", "/api/v1/events/proposals/1/accept", json: "{}")).Status);
        Assert.Equal(200, (await server.SendAsync("POST", "/api/v1/events/proposals/2/dismiss", json: "{}")).Status);
        Assert.Equal(409, (await server.SendAsync("POST", "/api/v1/events/proposals/2/accept", json: "{}")).Status);
        Assert.Equal(404, (await server.SendAsync("POST", "/api/v1/events/proposals/3/dismiss", json: "{}")).Status);

        var only = Assert.Single((await server.SendAsync("GET", "/api/v1/events", Roles.Viewer)).Body.EnumerateArray());
        Assert.Equal(("daily 09:00", "Europe/Berlin", 4.0), (only.GetProperty("rule").GetString(), only.GetProperty("zone").GetString(), only.GetProperty("factorInForce").GetDouble()));
        await desk.ProposeAsync(EventScope.All, "Europe/Berlin", found, DateTimeOffset.UnixEpoch, TestContext.Current.CancellationToken);
        Assert.Equal(["accepted", "dismissed"], (await desk.ProposalsAsync(TestContext.Current.CancellationToken)).Select(p => p.State).Order());
    }

    [Fact]
    public async Task What_past_occurrences_did_is_kept_beside_what_was_expected_of_them()
    {
        await server.SendAsync("POST", "/api/v1/events", json: Sale);
        var desk = new EventDesk(server.World.Database, server.World.Audit, server.World.Database.Folder, TimeProvider.System);
        var first = new DateTimeOffset(2026, 3, 6, 17, 0, 0, TimeSpan.Zero);
        await desk.LearnAsync(1, 2.5, [(first, 2)], TestContext.Current.CancellationToken);
        await desk.LearnAsync(1, 2.3, [(first, 2), (first.AddDays(7), 2.2)], TestContext.Current.CancellationToken);

        var past = (await server.SendAsync("GET", "/api/v1/events/1", Roles.Viewer)).Body.GetProperty("past").EnumerateArray()
            .Select(o => (o.GetProperty("at").GetDateTimeOffset().Day, o.GetProperty("expected").GetDouble(), o.GetProperty("came").GetDouble()));
        Assert.Equal([(13, 2.5, 2.2), (6, 3.0, 2.0)], past);
    }

    [Fact]
    public async Task An_event_that_gets_another_name_keeps_what_its_occurrences_did_and_one_at_another_time_does_not()
    {
        const string nightly = """{"name":"Backup","rule":"weekly friday 18:00","minutes":90,"zone":"Europe/Berlin","scope":"segments 3,7-9"}""";
        await server.SendAsync("POST", "/api/v1/events", json: nightly);
        var desk = new EventDesk(server.World.Database, server.World.Audit, server.World.Database.Folder, TimeProvider.System);
        await desk.LearnAsync(1, 2.5, [(new DateTimeOffset(2026, 3, 6, 17, 0, 0, TimeSpan.Zero), 2.5)], TestContext.Current.CancellationToken);
        async Task<(double?, int)> AfterAsync(string json)
        {
            Assert.Equal(200, (await server.SendAsync("PUT", "/api/v1/events/1", json: json)).Status);
            var body = (await server.SendAsync("GET", "/api/v1/events/1", Roles.Viewer)).Body;
            var factor = body.GetProperty("factorInForce");
            return (factor.ValueKind == System.Text.Json.JsonValueKind.Null ? null : factor.GetDouble(), body.GetProperty("past").GetArrayLength());
        }

        Assert.Equal((2.5, 1), await AfterAsync(nightly.Replace("Backup", "Weekly scan", StringComparison.Ordinal)));
        Assert.Equal((4.0, 1), await AfterAsync(Sale.Replace("\"factor\":3", "\"factor\":4", StringComparison.Ordinal)));
        Assert.Equal((null, 0), await AfterAsync(nightly.Replace("18:00", "19:00", StringComparison.Ordinal)));
    }
}

/// <summary>Refused requests change nothing, so these cases share one server.</summary>
public sealed class EventEndpointRefusalTests(ApiServer server) : IClassFixture<ApiServer>
{
    [Theory]
    [InlineData("""{"name":"Sale","rule":"weekly friday 18:00"}""", "minutes")]
    [InlineData("""{"name":"","rule":"weekly friday 18:00","minutes":5}""", "name")]
    [InlineData("""{"name":"Sale","rule":"hourly","minutes":5}""", "rule")]
    [InlineData("""{"name":"Sale","rule":"daily 09:00","minutes":0}""", "minutes")]
    [InlineData("""{"name":"Sale","rule":"daily 09:00","minutes":1500}""", "minutes")]
    [InlineData("""{"name":"Sale","rule":"daily 09:00","minutes":5,"zone":"Moon/Crater"}""", "zone")]
    [InlineData("""{"name":"Sale","rule":"daily 09:00","minutes":5,"factor":0}""", "factor")]
    [InlineData("""{"name":"Sale","rule":"daily 09:00","minutes":5,"scope":"keys user:*"}""", "scope")]
    public async Task What_is_wrong_with_an_event_is_named_by_its_field(string json, string field)
    {
        var answer = await server.SendAsync("POST", "/api/v1/events", json: json);

        Assert.Equal(400, answer.Status);
        Assert.True(answer.Body.GetProperty("errors").TryGetProperty(field, out _), answer.Body.ToString());
    }
}
