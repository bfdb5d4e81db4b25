using System.Net;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.Api;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;

namespace ShardConsole.Unit.ControlPlane.Cli.Operator;

public sealed class ReadCommandTests(ApiServer server) : IClassFixture<ApiServer>
{
    private CommandRun Viewer => new(server) { Key = server.KeyOf(Roles.Viewer) };

    [Fact]
    public async Task Nodes_and_shards_are_tab_separated_in_a_pipe()
    {
        var nodes = await Viewer.RunAsync("nodes");
        var shards = await Viewer.RunAsync("shards");

        Assert.Equal((0, ""), (nodes.ExitCode, nodes.Error));
        Assert.Equal(["NAME STATE CPU PEAK", "n1 alive 50 % -", "n2 alive 50 % -"], Columns(nodes, 0, 1, 6, 7));
        Assert.Equal(["SHARD LEADER SLOTS LIMIT", "s-01 n1 8192 250m", "s-02 n2 8192 250m"], Columns(shards, 0, 1, 3, 8));
    }

    [Theory]
    [InlineData("nodes", "/api/v1/nodes")]
    [InlineData("shards", "/api/v1/shards")]
    [InlineData("status", "/api/v1/cluster")]
    public async Task Json_is_the_response_of_the_API(string verb, string path)
    {
        var result = await Viewer.RunAsync(verb, "--json");

        Assert.True(System.Text.Json.JsonElement.DeepEquals((await server.SendAsync("GET", path)).Body, result.Json), result.Output);
    }

    [Fact]
    public async Task Explain_prints_each_cause_with_its_remedy_and_names_an_unknown_server()
    {
        var handler = new CannedHandler(_ => """
            {"node":"a:1","utilisation":0.9,"capacity":{"cpuMillicores":100},"unknown":["No slow log."],
            "causes":[{"kind":"keyless","share":0.64,"command":"cluster|nodes"},{"kind":"hot-key","share":0.2,"name":"k\u001b[2J"}]}
            """);

        var known = await new CommandRun(server) { Handler = handler }.RunAsync("explain", "a:1");
        var unknown = await Viewer.RunAsync("explain", "10.0.0.9:6379");

        Assert.Contains(
            "about 58 %\tCLUSTER NODES, which belongs to no key. No move changes that.", known.Output, StringComparison.Ordinal);
        Assert.Contains(@"the hot key k\x1b[2J.", known.Output, StringComparison.Ordinal);
        Assert.Contains("No slow log.", known.Error, StringComparison.Ordinal);
        Assert.Contains("There is no node 10.0.0.9:6379", unknown.Error, StringComparison.Ordinal);
        Assert.NotEqual(0, unknown.ExitCode);
    }

    [Fact]
    public async Task Top_does_not_deny_a_hot_key_that_it_names()
    {
        var handler = new CannedHandler(request => request.RequestUri!.AbsolutePath switch
        {
            "/api/v1/cluster" => """{"status":"ok","hotKeysUnknown":"No server has reported hot keys."}""",
            "/api/v1/key-groups/slots" => """{"items":[{"slot":10778,"name":"user:1","key":"user:1","node":"n1"}]}""",
            _ => """{"items":[]}""",
        });

        var result = await new CommandRun(server) { Handler = handler }.RunAsync("top");

        Assert.Equal(("user:1", ""), (Columns(result, 0).Last(), result.Error));
    }

    [Fact]
    public async Task Top_reads_every_page_and_orders_by_load()
    {
        var handler = new CannedHandler(request => request.RequestUri!.PathAndQuery switch
        {
            "/api/v1/segments" => """{"items":[{"id":1,"scoreNow":5,"scorePeak":90},{"id":2,"scoreNow":null}],"cursor":"a+b"}""",
            "/api/v1/segments?cursor=a%2Bb" => """{"items":[{"id":3,"scoreNow":40,"scorePeak":50}]}""",
            "/api/v1/patterns/hot-keys" => """{"items":[{"segment":3,"key":"cart\t\u001b[2J","share":0.5}]}""",
            "/api/v1/key-groups/slots" => """{"items":[{"slot":4128,"name":"{tenant-3}","node":"n1"}]}""",
            _ => """{"status":"ok"}""",
        });

        var now = await new CommandRun(server) { Handler = handler }.RunAsync("top", "--limit", "2");
        var peak = await new CommandRun(server) { Handler = handler }.RunAsync("top", "--peak", "--json");

        Assert.Equal(["SEGMENT", "3", "1", "KEY", @"cart\x09\x1b[2J", "KEYS", "{tenant-3}"], Columns(now, 0));
        Assert.Equal([1, 3, 2], peak.Json.GetProperty("segments").EnumerateArray().Select(segment => segment.GetProperty("id").GetInt32()));
    }

    [Theory]
    [InlineData("ok", ExitCodes.Ok)]
    [InlineData("degraded", ExitCodes.Degraded)]
    [InlineData("down", ExitCodes.Down)]
    public async Task The_status_is_also_the_exit_code(string status, int exitCode)
    {
        var handler = new CannedHandler(_ => $$"""{"name":"eu","status":"{{status}}","nodesDown":2,"statusReason":"n2 is down."}""");

        var result = await new CommandRun(server) { Handler = handler }.RunAsync("status");

        Assert.Equal(exitCode, result.ExitCode);
        Assert.Equal(["Cluster\teu", $"Status\t{status}", "Cause\tn2 is down.", "Nodes down\t2"], result.Lines[..4]);
    }

    [Fact]
    public async Task An_open_incident_is_shown_also_while_the_status_is_ok()
    {
        var handler = new CannedHandler(_ => """{"name":"eu","status":"ok","openIncidents":["Clients do not follow"]}""");

        var result = await new CommandRun(server) { Handler = handler }.RunAsync("status");

        Assert.Equal((ExitCodes.Ok, "Incident\tClients do not follow"), (result.ExitCode, result.Lines[^1]));
    }

    [Fact]
    public async Task Status_and_shards_judge_a_primary_by_its_comfort_zone()
    {
        var handler = new CannedHandler(request => request.RequestUri!.Segments[^1] switch
        {
            "nodes" => """
                [{"name":"a:1","role":"primary","state":"alive","capacity":{"cpuMillicores":1000},"leads":["s-01"],"cpuPeaks":[],
                "dimensions":[{"name":"cpu","now":0.79,"peak":0.79,"comfortZone":0.7}]}]
                """,
            "shards" => """[{"id":"s-01","keys":1,"replicas":[],"now":770,"peak":770,"threshold":840}]""",
            _ => """{"name":"eu","status":"ok"}""",
        });

        var status = await new CommandRun(server) { Handler = handler }.RunAsync("status");
        var shards = await new CommandRun(server) { Handler = handler }.RunAsync("shards");

        Assert.Equal("Hot spot\ta:1 exceeds its CPU comfort zone (79 % now)", status.Lines[^1].Replace('\u00A0', ' '));
        Assert.Contains("79 %\t79 %\t-", shards.Output.Replace('\u00A0', ' '), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_waits_for_a_control_plane_that_is_starting_and_then_for_ok()
    {
        var responses = new Queue<string?>([null, """{"status":"down"}""", """{"name":"eu","status":"ok"}"""]);
        var handler = new CannedHandler(_ => responses.Dequeue() ?? throw new HttpRequestException(HttpRequestError.ConnectionError));

        var result = await new CommandRun(server) { Handler = handler }.RunAsync("status", "--wait");

        Assert.Equal((0, "Cluster eu is ok.\n"), (result.ExitCode, result.Output));
        Assert.EndsWith("Status: down\nStatus: ok\n", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wait_gives_up_on_a_control_plane_that_stays_down()
    {
        var handler = new CannedHandler(_ => throw new HttpRequestException(HttpRequestError.ConnectionError));

        var result = await new CommandRun(server) { Handler = handler }.RunAsync("status", "--wait");

        Assert.Equal(ExitCodes.Unknown, result.ExitCode);
        Assert.Contains("Stopped waiting after 2 min of errors", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_drained_Valkey_primary_that_turns_into_a_replica_is_a_success()
    {
        var stages = new Queue<string>(["Draining", "Serving"]);
        var handler = new CannedHandler(request => request.RequestUri!.AbsolutePath switch
        {
            "/api/v1/members/v3" => $$"""{"id":"0000000000000003","stage":"{{stages.Dequeue()}}","leads":0}""",
            "/api/v1/nodes" => """[{"id":"0000000000000003","role":"replica"}]""",
            _ => """{"detail":"v3 is being emptied."}""",
        });

        var result = await new CommandRun(server) { Handler = handler }.RunAsync("drain", "v3", "--reason", "old", "--wait");

        Assert.Equal((0, "v3 owns no slots, and has become a replica.\n"), (result.ExitCode, result.Output));
    }

    [Fact]
    public async Task Text_from_users_is_neither_markup_nor_an_escape_sequence_on_a_terminal()
    {
        var plan = await server.World.ProposeAsync(PlanWorld.Of("[red]sale[/] \u001b]0;x\u0007", 2));

        var result = await new CommandRun(server) { IsTerminal = true }.RunAsync("plans", "show", plan.Id[..6].ToUpperInvariant());

        Assert.Contains(@"[red]sale[/] \x1b]0;x\x07", result.Output, StringComparison.Ordinal);
        Assert.Matches(@"segment 2 +s-01 +s-02 +1 kB", result.Output);
    }

    [Theory]
    [InlineData("plans show ..", ExitCodes.Usage, "\"..\" is not a plan's id")]
    [InlineData("plans show ffffffff", ExitCodes.Failed, "There is no plan ffffffff")]
    [InlineData("plans list --state nonsense", ExitCodes.Usage, "nonsense")]
    [InlineData("plans list --limit 0", ExitCodes.Usage, "--limit 0 is outside")]
    [InlineData("plans schedule abcd --at 3/4/26", ExitCodes.Usage, "--at 3/4/26 is not a time")]
    [InlineData("migrations watch 999", ExitCodes.Failed, "There is no migration 999")]
    [InlineData("status --timeout soon", ExitCodes.Usage, "--timeout soon is not a duration")]
    [InlineData("halt", ExitCodes.Usage, "--reason")]
    [InlineData("halt --reason test", ExitCodes.Denied, "the role \"operator\"")]
    [InlineData("nodes --url ann:secret@host", ExitCodes.Usage, "The address \"***@host\" is invalid")]
    [InlineData("nodes --key-file no-such-file", ExitCodes.Usage, "--key-file no-such-file cannot be read")]
    public async Task An_error_is_one_line_with_its_exit_code(string arguments, int exitCode, string message)
    {
        var result = await Viewer.RunAsync(arguments.Split(' '));

        Assert.Equal((exitCode, ""), (result.ExitCode, result.Output));
        Assert.Contains(message, Assert.Single(result.Error.Split('\n', StringSplitOptions.RemoveEmptyEntries)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, ExitCodes.Usage, "No API key")]
    [InlineData(10, ExitCodes.Usage, "malformed")]
    [InlineData(64, ExitCodes.Denied, "unknown, revoked or expired")]
    public async Task A_bad_key_is_named_but_never_printed(int digits, int exitCode, string message)
    {
        var result = await new CommandRun(server) { Key = digits == 0 ? null : "sck_" + new string('7', digits) }.RunAsync("nodes");

        Assert.Equal(exitCode, result.ExitCode);
        Assert.Contains(message, result.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("777", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("resume", HttpRequestError.ConnectionError, ExitCodes.Unreachable)]
    [InlineData("resume", HttpRequestError.ResponseEnded, ExitCodes.Unknown)]
    [InlineData("nodes", HttpRequestError.ResponseEnded, ExitCodes.Unreachable)]
    public async Task A_change_that_was_not_sent_differs_from_one_without_a_response(string verb, HttpRequestError failure, int exitCode)
    {
        var handler = new CannedHandler(_ => throw new HttpRequestException(failure));

        Assert.Equal(exitCode, (await new CommandRun(server) { Handler = handler }.RunAsync(verb)).ExitCode);
    }

    [Theory]
    [InlineData("nodes", 200, "<html>", ExitCodes.Unreachable)]
    [InlineData("nodes", 404, "<html>", ExitCodes.Unreachable)]
    [InlineData("resume", 504, "<html>", ExitCodes.Unknown)]
    [InlineData("resume", 409, """{"code":"unknown","detail":"No reply."}""", ExitCodes.Unknown)]
    [InlineData("nodes", 200, "{}", ExitCodes.Failed)]
    [InlineData("status", 200, """{"name":"another service"}""", ExitCodes.Failed)]
    public async Task A_response_of_another_shape_is_never_a_success(string verb, int status, string body, int exitCode)
    {
        var handler = new CannedHandler(_ => body, (HttpStatusCode)status);

        Assert.Equal(exitCode, (await new CommandRun(server) { Handler = handler }.RunAsync(verb)).ExitCode);
    }

    private static IEnumerable<string> Columns(CommandResult result, params int[] columns) =>
        result.Lines.Select(line => string.Join(' ', columns.Select(column => line.Split('\t')[column])));

    private sealed class CannedHandler(Func<HttpRequestMessage, string> body, HttpStatusCode status = HttpStatusCode.OK)
        : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage(status) { Content = new StringContent(body(request)) });
    }
}
