using System.Text.Json;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Unit.ControlPlane.Api;

public sealed class ConstraintEndpointTests(ApiServer server) : IClassFixture<ApiServer>
{
    private const string Path = "/api/v1/constraints";

    [Fact]
    public async Task A_constraint_is_put_listed_audited_undone_and_removed()
    {
        var put = await server.SendAsync("PUT", $"{Path}/billing", Roles.Operator, """{"kind":"pin","segments":[1,2],"why":"contract"}""");
        Assert.Equal((200, "Pin", true), (put.Status, put.Body.GetProperty("kind").GetString(), put.Body.GetProperty("enabled").GetBoolean()));
        Assert.Equal("billing", Assert.Single(server.World.Settings.Now.Values.Constraints).Name);
        var written = (await server.World.Audit.ListAsync(0, 1, default))[0];
        Assert.Equal(("settings-changed", "test (key operator)"), (written.Action, written.By));
        Assert.Contains("contract: constraint \"billing\": added", written.Detail, StringComparison.Ordinal);

        var replaced = await server.SendAsync("PUT", $"{Path}/billing", Roles.Operator, """{"kind":"pin","segments":[3],"enabled":false}""");
        Assert.Equal(200, replaced.Status);
        Assert.Equal([3], Assert.Single(server.World.Settings.Now.Values.Constraints).Segments);
        Assert.Equal(1, (await server.SendAsync("GET", Path, Roles.Viewer)).Body.GetArrayLength());

        var version = server.World.Settings.Now.Version;
        Assert.Equal(200, (await server.SendAsync("POST", $"/api/v1/settings/versions/{version}/undo", Roles.Administrator, "{}")).Status);
        Assert.Equal([1, 2], Assert.Single(server.World.Settings.Now.Values.Constraints).Segments);

        Assert.Equal(200, (await server.SendAsync("DELETE", $"{Path}/billing", Roles.Operator)).Status);
        Assert.Equal((404, 404), ((await server.SendAsync("DELETE", $"{Path}/billing", Roles.Operator)).Status, (await server.SendAsync("GET", $"{Path}/billing", Roles.Viewer)).Status));
    }

    [Theory]
    [InlineData(""" "kind":"exclude","nodes":["localhost:7002"]""",
        "There is no node \"localhost:7002\". Use a node's id, or one of n1, n2.")]
    [InlineData(""" "kind":"exclude","nodes":["n1","s-02"]""", "\"s-02\" is a shard, not a node. Name its nodes instead: n1, n2.")]
    [InlineData(""" "kind":"pin","segments":[64]""", "Segment 64 is outside 0..63.")]
    [InlineData(""" "kind":"apart","segments":[1,64]""", "Segment 64 is outside 0..63.")]
    [InlineData(""" "kind":"together","segments":[1,900]""", "Segment 900 is outside 0..63.")]
    public async Task Every_way_in_refuses_what_the_cluster_lacks_in_the_same_words(string fields, string refusal)
    {
        var rule = $$"""{"name":"wrong","enabled":true,{{fields.Trim()}}}""";
        var (settings, version) = ($$"""{"constraints":[{{rule}}]}""", server.World.Settings.Now.Version);
        (string Method, string Path, string Body)[] ways =
        [
            ("PUT", $"{Path}/wrong", rule), ("PUT", "/api/v1/settings", settings), ("POST", "/api/v1/settings/preview", settings),
            ("POST", "/api/v1/configuration/apply", JsonSerializer.Serialize(new { file = settings })),
            ("POST", "/api/v1/configuration/apply", JsonSerializer.Serialize(new { file = settings, dryRun = true })),
        ];
        foreach (var (method, path, body) in ways)
        {
            var refused = await server.SendAsync(method, path, Roles.Administrator, body);

            Assert.Equal(400, refused.Status);
            Assert.Contains(refusal, refused.Detail, StringComparison.Ordinal);
        }

        Assert.Equal(version, server.World.Settings.Now.Version);
    }

    [Fact]
    public async Task A_response_has_the_id_of_each_node_and_can_be_sent_back()
    {
        var put = await server.SendAsync("PUT", $"{Path}/repair", Roles.Operator, """{"kind":"exclude","nodes":["n2"]}""");
        var version = server.World.Settings.Now.Version;
        var again = await server.SendAsync("PUT", $"{Path}/repair", Roles.Operator, put.Body.GetRawText());
        var unchanged = version == server.World.Settings.Now.Version;
        await server.SendAsync("DELETE", $"{Path}/repair", Roles.Operator);

        Assert.Equal($"{server.World.Fleet.State.Nodes[1].Id}", put.Body.GetProperty("bindings")[0].GetProperty("id").GetString());
        Assert.Equal((200, true), (again.Status, unchanged));
    }

    [Theory]
    [InlineData("""{"segments":[1]}""", "kind")]
    [InlineData("""{"kind":"pin","segments":[99999]}""", "segments")]
    [InlineData("""{"kind":"exclude","nodes":["nowhere"]}""", "nodes")]
    [InlineData("""{"kind":"apart","segments":[1]}""", "segments")]
    [InlineData("""{"kind":"together","segments":[1]}""", "segments")]
    public async Task What_cannot_be_used_is_named_by_field(string body, string field)
    {
        var refused = await server.SendAsync("PUT", $"{Path}/wrong", Roles.Operator, body);

        Assert.Equal((400, field), (refused.Status, string.Join(' ', refused.Fields)));
    }
}
