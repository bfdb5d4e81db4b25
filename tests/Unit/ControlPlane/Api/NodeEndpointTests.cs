using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.Unit.ControlPlane.Load.Intake;

namespace ShardConsole.Unit.ControlPlane.Api;

public sealed class NodeEndpointTests(ApiServer server) : IClassFixture<ApiServer>
{
    [Theory]
    [InlineData("nodes", "n2", "n3")]
    [InlineData("shards", "s-02", "s-03")]
    public async Task A_node_or_shard_is_the_row_of_its_list(string list, string second, string missing)
    {
        Assert.Equal((await GetAsync(list)).Body[1].GetRawText(), (await GetAsync($"{list}/{second}")).Body.GetRawText());
        Assert.Contains(missing, (await GetAsync($"{list}/{missing}")).Detail);
    }

    [Fact]
    public async Task A_shard_is_explained_by_its_leader_of_that_time()
    {
        static ServerExplanation? Explain(string name) => name is "n1" or "n2" ? new(name, 0.5, new(1000, 0, 0, 0), [], []) : null;
        server.Cluster.Shape = summary => summary with { Terms = summary.Terms with { Explain = Explain } };
        ((FakeMaps)server.Of<IMapHistory>()).Recorded = MapTimeline.Assuming(new([], [new(Reports.S2, Reports.N1, "n1", [])]));

        var (now, past) = (await GetAsync("nodes/s-02/causes"), await GetAsync("nodes/s-02/causes?at=2026-03-01T02:10Z"));

        Assert.Equal(("n2", "n1"), (now.Body.GetProperty("node").GetString(), past.Body.GetProperty("node").GetString()));
        Assert.StartsWith("There is no shard s-09.", (await GetAsync("nodes/s-09/causes")).Detail);
    }

    private Task<Answer> GetAsync(string path) => server.SendAsync("GET", $"/api/v1/{path}", Roles.Viewer);
}
