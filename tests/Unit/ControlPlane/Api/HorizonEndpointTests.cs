using ShardConsole.Unit.ControlPlane.Load.Intake;

namespace ShardConsole.Unit.ControlPlane.Api;

public sealed class HorizonEndpointTests
{
    [Fact]
    public async Task Quality_by_horizon_is_read_for_the_fleet_and_for_a_segment()
    {
        await using var server = new ApiServer();
        await server.InitializeAsync();

        var fleet = (await server.SendAsync("GET", "/api/v1/forecasts/horizons")).Body;
        var segment = (await server.SendAsync("GET", "/api/v1/forecasts/horizons?segment=7")).Body;

        Assert.Equal("9 of up to 28 days", fleet.GetProperty("seasons").GetString());
        Assert.Equal(0.6, fleet.GetProperty("horizons")[0].GetProperty("weights").GetProperty("Theta").GetDouble());
        Assert.Equal(3, segment.GetProperty("refused").GetInt64());
        Assert.Equal(0.31, fleet.GetProperty("skill").GetDouble());
        Assert.Equal(404, (int)(await server.SendAsync("GET", "/api/v1/forecasts/horizons?segment=4000")).Status);
    }

    [Fact]
    public async Task A_scope_is_a_shard_a_node_or_a_segment()
    {
        await using var server = new ApiServer();
        await server.InitializeAsync();
        var map = server.Cluster.Map();
        var shard = map.Shards[0].Id;
        async Task<int> CountAsync(string scope) => (await server.SendAsync("GET", $"/api/v1/forecasts/horizons?scope={scope}")).Body.GetProperty("segments").GetInt32();

        Assert.Equal(map.Owners.Count(o => o == shard), await CountAsync(shard.ToString()));
        Assert.Equal(map.Owners.Count(o => o == Reports.S1), await CountAsync(server.Cluster.Nodes()[0].Name));
        Assert.Equal(1, await CountAsync("7"));

        var quality = (await server.SendAsync("GET", "/api/v1/forecasts/quality?scope=1")).Body.GetProperty("leads")[0];
        Assert.Equal((0, 2), (quality.GetProperty("fleet").GetProperty("compared").GetInt32(), quality.GetProperty("segments").GetArrayLength()));
        Assert.Equal(["scope"], (await server.SendAsync("GET", "/api/v1/forecasts/quality?scope=s-99")).Fields);
        Assert.Equal(404, (int)(await server.SendAsync("GET", "/api/v1/forecasts/horizons?scope=nobody")).Status);
    }
}
