using System.Net;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Tables;
using ShardConsole.Unit.ControlPlane.Api;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Cli.Operator;

public sealed class ImportCommandTests(ApiServer server) : IClassFixture<ApiServer>
{
    private const string Url = "http://console.test";
    private const string Rows = "1772438400,user:1,GET\n1772438410,user:2,SET\n";

    [Fact]
    public async Task With_an_address_and_a_key_the_log_is_uploaded_with_its_settings_and_awaited()
    {
        var run = new CommandRun(server) { Url = Url, BetweenPolls = [() => EndAsync("done", null)] };

        var result = await run.RunAsync(
            "import", WriteLog(), "--shift", "EndNow", "--amplify", "3", "--write-share", "0.25", "--spread", "1.5", "--over-measured",
            "--columns", "timestamp,key,op", "--zone", "Etc/GMT+3", "--time-format", "Unix");

        Assert.True(result.ExitCode == 0, result.Error);
        Assert.Equal(("a&b #1.csv", Rows), (server.Imports.Taken[^1].FileName, server.Imports.Taken[^1].Content));
        Assert.Equal(
            new ImportSettings(ImportShift.EndNow, 3, 0.25, 1.5, true, "timestamp,key,op", "Etc/GMT+3", TimeFormat.Unix),
            server.Imports.LastSettings);
        Assert.StartsWith("2 rows imported as ", result.Output);
        Assert.Contains("line 3: no key", result.Error);
    }

    [Theory]
    [InlineData("failed", "The format is unknown.", "The format is unknown.")]
    [InlineData("cancelled", null, "The import was cancelled.")]
    public async Task An_import_that_does_not_finish_fails_with_its_reason(string state, string? error, string expected)
    {
        var run = new CommandRun(server) { BetweenPolls = [() => EndAsync(state, error)] };

        var result = await run.RunAsync("import", WriteLog(), "--url", Url);

        Assert.Equal((ExitCodes.Failed, ""), (result.ExitCode, result.Output));
        Assert.Contains(expected, result.Error);
    }

    [Fact]
    public async Task A_data_folder_outranks_the_environment_and_is_named_as_new_or_existing()
    {
        var (data, uploads) = (Path.Combine(server.World.Database.Folder.Path, "other"), server.Imports.Taken.Count);
        var run = new CommandRun(server) { Url = Url };

        var first = await run.RunAsync("import", WriteLog(), "--data", data);
        var second = await run.RunAsync("import", WriteLog(), "--data", data);
        var both = await run.RunAsync("import", WriteLog(), "--data", data, "--url", Url);
        DataRegistration.CloseConnections(Path.Combine(data, DataFolder.DatabaseName));

        Assert.Equal((0, ExitCodes.Usage, uploads), (first.ExitCode, both.ExitCode, server.Imports.Taken.Count));
        Assert.Contains($"a new data folder, {data}", first.Error);
        Assert.Contains($"the existing data folder {data}. It belongs to no cluster yet.", second.Error);
    }

    [Fact]
    public async Task An_empty_log_has_the_exit_code_of_a_failed_import()
    {
        var result = await new CommandRun(server) { Url = Url }.RunAsync("import", WriteLog(""));

        Assert.Equal(ExitCodes.Failed, result.ExitCode);
        Assert.Contains("is empty", result.Error);
    }

    [Fact]
    public async Task A_proxy_that_refuses_the_size_is_named()
    {
        var result = await new CommandRun(server) { Url = Url, Handler = new SmallProxy() }.RunAsync("import", WriteLog());

        Assert.Equal(ExitCodes.Failed, result.ExitCode);
        Assert.Contains("client_max_body_size", result.Error);
    }

    [Fact]
    public async Task The_control_plane_reads_Prometheus_for_an_administrator_and_a_dry_run_keeps_nothing()
    {
        string[] command = ["import", "--prometheus", "http://prometheus.test", "--selector", "{job=\"valkey\"}", "--days", "14", "--yes"];
        var run = new CommandRun(server) { Url = Url, Key = server.KeyOf(Roles.Administrator) };

        Assert.Equal(ExitCodes.Denied, (await new CommandRun(server) { Url = Url }.RunAsync(command)).ExitCode);
        Assert.StartsWith("Nothing was kept.", (await run.RunAsync([.. command, "--dry-run"])).Lines[^1]);
        Assert.Equal(1, (await run.RunAsync([.. command, "--json"])).Json.GetProperty("id").GetInt32());

        Assert.Equal(14, Assert.Single(((FakePrometheus)server.Of<IHistoryLoader>()).Kept).Days);
    }

    private string WriteLog(string text = Rows)
    {
        var path = Path.Combine(server.World.Database.Folder.Path, "a&b #1.csv");
        File.WriteAllText(path, text);
        return path;
    }

    private Task EndAsync(string state, string? error)
    {
        var at = TestClock.Start;
        server.Imports.Ended.Add(new ImportRow(server.Imports.Taken.Count, "", state, 9, 9, 2, 1, ["line 3: no key"], at, at, error, at));
        return Task.CompletedTask;
    }

    private sealed class SmallProxy : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage(HttpStatusCode.RequestEntityTooLarge));
    }
}
