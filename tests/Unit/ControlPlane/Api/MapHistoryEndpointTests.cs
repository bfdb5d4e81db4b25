using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.Unit.ControlPlane.Load.History;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Api;

public sealed class MapHistoryEndpointTests : IClassFixture<ApiServer>
{
    private readonly ApiServer server;

    public MapHistoryEndpointTests(ApiServer server)
    {
        this.server = server;
        var swapped = Reports.State().Move(0, Reports.S2).Move(1, Reports.S1);
        ((FakeMaps)server.Of<IMapHistory>()).Recorded =
            Timelines.Of((-30, Reports.State()), (-20, swapped), (-10, swapped.Elect(Reports.S1, Reports.N2)));
    }

    [Theory]
    [InlineData(-40, "True s-01 n1")]
    [InlineData(-21, "False s-01 n1")]
    [InlineData(-20, "False s-02 n1")]
    [InlineData(-5, "False s-02 n2")]
    public async Task A_past_map_has_the_owners_and_leaders_of_its_time(int minute, string expected)
    {
        var map = (await GetAsync($"history?at={TestClock.Start.AddMinutes(minute).ToUnixTimeSeconds()}")).Body;

        var leader = map.GetProperty("shards")[0].GetProperty("leaderName");
        Assert.Equal(expected, $"{map.GetProperty("assumed")} {map.GetProperty("owners")[0]} {leader}");
    }

    [Fact]
    public async Task Changes_are_paged_filtered_and_exported()
    {
        static IEnumerable<string> Rows(Answer page) =>
            page.Body.GetProperty("items").EnumerateArray().Select(row => $"{row.GetProperty("kind")} {row.GetProperty("slots")}");
        var first = await GetAsync("changes?limit=2");

        Assert.Equal(["Leader ", "Move 0-255"], Rows(first));
        Assert.Equal(["Move 256-511"], Rows(await GetAsync($"changes?cursor={first.Body.GetProperty("cursor")}")));
        Assert.Equal(["Move 256-511"], Rows(await GetAsync("changes?segment=1")));
        Assert.Equal(["Move 0-255", "Move 256-511"], Rows(await GetAsync("changes?shard=s-02")));
        Assert.Contains("Move,s-01,s-02,n1,n2", (await server.SendTextAsync("/api/v1/map/changes?format=csv")).Text);
    }

    [Theory]
    [InlineData("history?at=2999-01-01", "at")]
    [InlineData("changes?segment=64", "segment")]
    [InlineData("changes?shard=x", "shard")]
    [InlineData("changes?from=2026-02-01&to=2026-01-01", "from")]
    public async Task Bad_input_names_its_parameter(string query, string field) => Assert.Equal([field], (await GetAsync(query)).Fields);

    private Task<Answer> GetAsync(string query) => server.SendAsync("GET", $"/api/v1/map/{query}", Roles.Viewer);
}
