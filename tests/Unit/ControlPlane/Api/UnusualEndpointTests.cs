using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Unit.ControlPlane.Api;

public sealed class UnusualEndpointTests : IAsyncLifetime
{
    private readonly ApiServer server = new();

    public ValueTask InitializeAsync() => server.InitializeAsync();

    public ValueTask DisposeAsync() => server.DisposeAsync();

    [Fact]
    public async Task A_viewer_lists_the_stretches_of_a_scope()
    {
        var all = await server.SendAsync("GET", "/api/v1/forecasts/unusual", Roles.Viewer);

        Assert.True(all.Status == 200, all.Body.ToString());
        Assert.Equal(["Dip 0.25 ", "Marked  7"], all.Body.EnumerateArray()
            .Select(row => $"{row.GetProperty("reason")} {row.GetProperty("ratio")} {row.GetProperty("eventId")}"));
        Assert.Equal(0, (await server.SendAsync("GET", "/api/v1/forecasts/unusual?scope=1")).Body.GetArrayLength());
        Assert.Equal(404, (await server.SendAsync("GET", "/api/v1/forecasts/unusual?scope=nowhere")).Status);
    }

    [Theory]
    [InlineData(""" "rule":"ignore 2026-03-01 18:00","minutes":180,"scope":"segments 3" """, 201)]
    [InlineData(""" "rule":"keep 2026-03-01 18:00","minutes":180 """, 201)]
    [InlineData(""" "rule":"once 2026-12-24 00:00","minutes":12960 """, 201)]
    [InlineData(""" "rule":"once 2026-12-24 00:00","minutes":30241 """, 400)]
    [InlineData(""" "rule":"weekly friday 00:00","minutes":4320 """, 400)]
    [InlineData(""" "rule":"keep 2026-03-01 18:00","minutes":180,"scope":"segments 3" """, 400)]
    [InlineData(""" "rule":"keep 2026-03-01 18:00","minutes":180,"factor":2 """, 400)]
    public async Task Marks_and_breaks_are_calendar_entries(string fields, int status) =>
        Assert.Equal(status, (await server.SendAsync("POST", "/api/v1/events", json: $$"""{"name":"Mark",{{fields}}}""")).Status);
}
