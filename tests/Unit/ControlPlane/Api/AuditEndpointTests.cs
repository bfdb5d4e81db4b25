using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Unit.ControlPlane.Api;

public sealed class AuditEndpointTests(ApiServer server) : IClassFixture<ApiServer>
{
    [Fact]
    public async Task Automatic_entries_are_listed_unless_the_caller_excludes_them()
    {
        await server.World.Audit.AddAsync("planner", "test", "", "", default);
        await server.World.Audit.AddAsync("ann", "test", "", "", default);

        Assert.Equal("ann,planner", await ActorsAsync(""));
        Assert.Equal("ann", await ActorsAsync("&automatic=false"));
        Assert.Equal(400, (await server.SendAsync("GET", "/api/v1/audit?automatic=maybe", Roles.Viewer)).Status);
    }

    private async Task<string> ActorsAsync(string query)
    {
        var page = await server.SendAsync("GET", "/api/v1/audit?what=test" + query, Roles.Viewer);
        return string.Join(',', page.Body.GetProperty("items").EnumerateArray().Select(row => row.GetProperty("by").GetString()));
    }
}
