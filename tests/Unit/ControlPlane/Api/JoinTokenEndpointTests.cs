using System.Text;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.Shared.Security;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>Join tokens over REST.</summary>
public sealed class JoinTokenEndpointTests(ApiServer server) : IClassFixture<ApiServer>
{
    private const string Path = "/api/v1/join-tokens";

    [Fact]
    public async Task A_token_of_this_cluster_comes_with_its_command_and_is_audited_without_its_secret()
    {
        var before = TimeProvider.System.GetUtcNow();
        var answer = await server.SendAsync("POST", Path, Roles.Administrator, """{"lifeSeconds":600}""");

        Assert.Equal((201, "no-store"), (answer.Status, answer.Header("Cache-Control")));
        var token = JoinToken.Read(answer.Body.GetProperty("token").GetString()!)!;
        Assert.Equal((token.Id, token.ExpiresAt), (answer.Body.GetProperty("id").GetString(), answer.Body.GetProperty("expiresAt").GetDateTimeOffset()));
        Assert.InRange(token.ExpiresAt, before.AddSeconds(599), TimeProvider.System.GetUtcNow().AddMinutes(10));
        Assert.Equal(JoinToken.SecretOf(Encoding.UTF8.GetBytes(ApiServer.Key.Value), token.Head), token.Secret);

        var command = answer.Body.GetProperty("command").GetString()!;
        Assert.StartsWith($"SHARDCONSOLE_JOIN_TOKEN={token.Text} dotnet ", command, StringComparison.Ordinal);
        Assert.Contains(" --seed 127.0.0.1:7201 --control-plane http://localhost", command, StringComparison.Ordinal);

        var entry = (await server.World.Audit.ListAsync(0, 1, default)).Single();
        Assert.Equal(("test (key administrator)", "join-token-issued", token.Id, $"expires at {token.ExpiresAt:u}"), (entry.By, entry.Action, entry.Subject, entry.Detail));
    }

    [Fact]
    public async Task It_lasts_an_hour_unless_told_otherwise()
    {
        var before = TimeProvider.System.GetUtcNow();
        var answer = await server.SendAsync("POST", Path, Roles.Administrator, "{}");
        Assert.InRange(answer.Body.GetProperty("expiresAt").GetDateTimeOffset(), before.AddSeconds(3599), TimeProvider.System.GetUtcNow().AddHours(1));
    }

    [Theory]
    [InlineData("""{"lifeSeconds":59}""", "lifeSeconds: 59 is outside 60..604800.")]
    [InlineData("""{"lifeSeconds":604801}""", "lifeSeconds: 604801 is outside 60..604800.")]
    public async Task No_token_lasts_longer_than_a_week(string json, string detail)
    {
        var answer = await server.SendAsync("POST", Path, Roles.Administrator, json);
        Assert.Equal((400, detail), (answer.Status, answer.Detail));
    }

    [Fact]
    public async Task A_simulated_fleet_and_one_without_a_node_that_answers_have_none()
    {
        await using var simulated = new ApiServer { Join = new SimulatedJoin() };
        await simulated.InitializeAsync();
        var refused = await simulated.SendAsync("POST", Path, Roles.Administrator, "{}");
        Assert.Equal((409, "simulated"), (refused.Status, refused.Code));
        Assert.Equal("", (await simulated.SendAsync("GET", "/api/v1/members/join", Roles.Viewer)).Body.GetProperty("command").GetString());

        await using var silent = new ApiServer();
        await silent.InitializeAsync();
        silent.World.Fleet.State = silent.World.Fleet.State with { Nodes = [] };
        refused = await silent.SendAsync("POST", Path, Roles.Administrator, "{}");
        Assert.Equal((503, "unavailable"), (refused.Status, refused.Code));
    }
}
