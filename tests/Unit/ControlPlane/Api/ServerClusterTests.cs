using System.Text.Json;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>REST for a cluster with the capabilities of Valkey and Redis.</summary>
public sealed class ServerClusterTests : IClassFixture<ServerClusterTests.Host>
{
    private const string Reason = """{"reason":"test"}""";

    private readonly FakeServers servers;
    private readonly ApiServer server;

    public ServerClusterTests(Host host)
    {
        (server, servers) = (host.Server, host.Server.Servers!);
        (servers.State, servers.Captured) = (FleetState.Unknown, new FakeServers().Captured);
        servers.Windows.Clear();
    }

    [Fact]
    public async Task The_cluster_reports_its_capabilities_limits_and_alerts()
    {
        servers.State = FleetState.Unknown with { AdviceOnly = "no --allow-moves", Alerts = [new("No seed responds", "Check it.")] };

        var cluster = await GetAsync("/cluster");

        Assert.True(cluster.GetProperty("capabilities").GetProperty("hasPrimaries").GetBoolean());
        Assert.False(cluster.GetProperty("controls").GetProperty("checksIntegrity").GetBoolean());
        Assert.Equal("no --allow-moves", cluster.GetProperty("adviceOnly").GetString());
        Assert.Equal("No seed responds", cluster.GetProperty("alerts")[0].GetProperty("title").GetString());
        AssertNull(cluster, "loadEstimated", "metaLeader", "clientP99Ms");
    }

    [Fact]
    public async Task What_the_servers_cannot_measure_is_null_in_json_and_empty_in_csv()
    {
        var (node, limits) = ((await GetAsync("/nodes"))[0], await GetAsync("/limits"));
        var csv = (await server.SendTextAsync("/api/v1/shards?format=csv")).Text.Split('\n');

        AssertNull((await GetAsync("/shards"))[0], "opsPerSecond");
        AssertNull(node, "roundTripMicros");
        AssertNull(node.GetProperty("use"), "diskBytesPerSecond");
        AssertNull(limits, "retainSeconds", "clientP99GuardMicros", "cutOverLimitMs");
        AssertNull((await GetAsync("/members")).GetProperty("items")[0], "incarnation", "roundTripMicros", "inMetaGroup");
        AssertNull(await GetAsync("/segments/4/score"), "reads", "writes", "peakDiskBytes");
        Assert.Equal(4, limits.GetProperty("maxConcurrentMoves").GetInt32());
        Assert.Equal("", csv[1].Split(',')[Array.IndexOf(csv[0].Split(','), "opsPerSecond")]);
        Assert.Equal(Unsupported.HotKeys, (await GetAsync("/patterns/hot-keys")).GetProperty("unknown").GetString());
    }

    [Fact]
    public async Task Operations_that_do_not_apply_are_refused_as_unsupported()
    {
        (string Method, string Path, string? Body)[] calls =
        [
            ("GET", "/integrity", null), ("GET", "/integrity/comparisons", null), ("GET", "/members/join", null),
            ("GET", "/members/n1/fill", null), ("POST", "/members", Reason), ("POST", "/join-tokens", "{}"),
            ("POST", "/members/n1/leave", Reason), ("POST", "/members/n1/remove", Reason), ("POST", "/members/n1/fill", Reason),
            ("POST", "/members/n1/drain", """{"reason":"test","thenLeave":true}"""), ("POST", "/members/n1/plan?replicas=true", null),
            ("PATCH", "/limits", """{"retainSeconds":60}"""),
        ];

        foreach (var (method, path, body) in calls)
        {
            var answer = await server.SendAsync(method, "/api/v1" + path, Roles.Administrator, body);
            Assert.Equal((path, 409, "unsupported"), (path, answer.Status, answer.Code));
        }

        Assert.Equal(202, (await server.SendAsync("POST", "/api/v1/members/n1/drain", json: Reason)).Status);
        Assert.Equal(200, (await server.SendAsync("PATCH", "/api/v1/limits", json: """{"batchSegments":8}""")).Status);
    }

    [Fact]
    public async Task Our_own_nodes_have_no_doctor_and_no_monitor_and_keep_their_figures()
    {
        await using var own = new ApiServer();
        await own.InitializeAsync();

        Assert.Equal("unsupported", (await own.SendAsync("GET", "/api/v1/doctor")).Code);
        Assert.Equal("unsupported", (await own.SendAsync("POST", "/api/v1/patterns/monitor", json: Reason)).Code);
        Assert.Equal(600, (await own.SendAsync("GET", "/api/v1/limits")).Body.GetProperty("retainSeconds").GetInt32());
        Assert.False((await own.SendAsync("GET", "/api/v1/patterns/hot-keys")).Body.TryGetProperty("unknown", out _));
    }

    [Fact]
    public async Task The_doctor_lists_each_finding_with_its_fix()
    {
        var report = await GetAsync("/doctor");

        var finding = report.GetProperty("nodes")[1].GetProperty("findings")[0];
        Assert.False(report.GetProperty("canWatch").GetBoolean());
        Assert.Equal(("watching", FakeServers.Fix), (finding.GetProperty("level").GetString(), finding.GetProperty("fix").GetString()));
    }

    [Fact]
    public async Task The_slots_of_a_plan_are_served_as_json_and_csv()
    {
        var plan = await server.World.ProposeAsync(PlanWorld.Of("slots", 2));

        var move = (await GetAsync($"/plans/{plan.Id[..8]}/slots"))[0];
        var csv = await server.SendTextAsync($"/api/v1/plans/{plan.Id}/slots?format=csv");

        Assert.Equal(("512-767", 256), (move.GetProperty("slots").GetString(), move.GetProperty("slotCount").GetInt32()));
        Assert.StartsWith(
            "move,segment,slots,slotCount,sourceAddress,sourceNode,targetAddress,targetNode,bytes,outcome\n1,2,512-767,256,",
            csv.Text, StringComparison.Ordinal);
        Assert.Equal(404, (await server.SendAsync("GET", "/api/v1/plans/ffff/slots")).Status);
    }

    [Fact]
    public async Task A_monitor_window_needs_an_operator_valid_limits_and_a_reason()
    {
        var estimate = await GetAsync("/patterns/monitor?seconds=3");

        Assert.Equal(3, estimate[0].GetProperty("seconds").GetDouble());
        Assert.Equal(["seconds"], (await server.SendAsync("GET", "/api/v1/patterns/monitor?seconds=0")).Fields);
        Assert.Equal(403, (await server.SendAsync("POST", "/api/v1/patterns/monitor", Roles.Viewer, Reason)).Status);
        Assert.Equal(["reason"], (await MonitorAsync("{}")).Fields);
        Assert.Equal(["seconds"], (await MonitorAsync("""{"reason":"test","seconds":31}""")).Fields);
        Assert.Equal(["maxBytes"], (await MonitorAsync("""{"reason":"test","maxBytes":-1}""")).Fields);
        Assert.Empty(servers.Windows);
    }

    [Fact]
    public async Task A_monitor_window_is_audited_and_its_failures_are_refusals()
    {
        var done = await MonitorAsync("""{"reason":"slow carts","seconds":2}""");
        var audit = await server.World.Audit.ListAsync(long.MaxValue, 2, default);
        servers.Captured = null;
        var busy = await MonitorAsync(Reason);
        servers.Captured = [new("[::1]:7001", 0, 0, "NOPERM")];
        var refused = await MonitorAsync(Reason);

        Assert.Equal((200, 1200), (done.Status, done.Body.GetProperty("nodes")[0].GetProperty("requests").GetInt32()));
        Assert.Equal(MonitorLimits.Default with { Seconds = 2 }, servers.Windows[0]);
        Assert.Equal(["monitor-ended", "monitor-requested"], audit.Select(row => row.Action));
        Assert.EndsWith("slow carts", audit[1].Detail, StringComparison.Ordinal);
        Assert.Equal(("conflict", "monitor-failed"), (busy.Code, refused.Code));
        Assert.EndsWith("[::1]:7001: NOPERM", refused.Detail, StringComparison.Ordinal);
    }

    private static void AssertNull(JsonElement owner, params string[] fields) =>
        Assert.All(fields, field => Assert.Equal(JsonValueKind.Null, owner.GetProperty(field).ValueKind));

    private async Task<JsonElement> GetAsync(string path) => (await server.SendAsync("GET", "/api/v1" + path, Roles.Viewer)).Body;

    private Task<Answer> MonitorAsync(string json) => server.SendAsync("POST", "/api/v1/patterns/monitor", json: json);

    public sealed class Host : IAsyncLifetime
    {
        public ApiServer Server { get; } = new() { Servers = new() };

        public ValueTask InitializeAsync() => Server.InitializeAsync();

        public ValueTask DisposeAsync() => Server.DisposeAsync();
    }
}
