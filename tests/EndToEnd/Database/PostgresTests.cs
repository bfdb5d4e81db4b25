using System.Net;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Unit.Support;

namespace ShardConsole.EndToEnd.Database;

[Trait("Tier", "Slow")]
public sealed class PostgresTests
{
    private const string Jobs = "SELECT count(*) FROM hangfire.job WHERE statename = 'Succeeded'";
    private const string Measured = """FROM frames WHERE "Source" = 0 AND "Tier" = (SELECT min("Tier") FROM frames WHERE "Source" = 0)""";

    [Fact]
    public async Task A_control_plane_needs_no_folder_reports_an_outage_and_loses_no_load()
    {
        using var server = PostgresServer.Launch();
        var url = server.CreateDatabase();
        var environment = new Dictionary<string, string>
        {
            ["SHARDCONSOLE_Database__Password"] = PostgresServer.Password,
            ["SHARDCONSOLE_Simulated__Days"] = "1",
        };
        await using var console = await ConsoleProcess.StartAsync(
            environment, "--database", url.Replace($":{PostgresServer.Password}", ""),
            "--fleet", "simulated", "--nodes", "3", "--segments", "64");
        using var rest = await RestClient.SignInAsync(console);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri(console.SetupLink) };
        long Number(string query) => PostgresServer.Execute(url, query) as long? ?? 0;
        Task UntilAsync(string what, Func<bool> holds) => Eventually.TrueAsync(what, () => Task.FromResult(holds()), () => console.Output);
        await UntilAsync("a job has run, and load is stored", () => Number(Jobs) > 0 && Number($"SELECT count(*) {Measured}") > 0);
        Assert.Equal(2, Number("SELECT count(*) FROM hangfire.set WHERE key = 'recurring-jobs' AND score > 0"));

        server.Stop();
        await UntilAsync("the outage is logged", () => console.Output.Contains("The database is unavailable", StringComparison.Ordinal));
        await AssertUnavailableAsync(http, "/health", "text/plain", "database");
        await AssertUnavailableAsync(http, "/api/v1/plans", "application/json", "database-unavailable");
        await AssertUnavailableAsync(http, "/plans", "text/html", "<h1>Database unavailable</h1>");

        // The outage covers a whole frame of ten seconds.
        var end = ((TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() / 10) + 2) * 10;
        await UntilAsync("the next frame has ended", () => TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() >= end);
        server.Start();
        await UntilAsync("load is stored again", () => Number($"""SELECT max("Start") {Measured}""") >= end);

        var missing = Number($"""SELECT (max("Start") - min("Start")) / 10 + 1 - count(DISTINCT "Start") {Measured}""");
        Assert.True(missing == 0, $"{missing} frames are missing.\n{console.Output}");
        Assert.True((await rest.GetAsync("/api/v1/audit/verify")).GetProperty("intact").GetBoolean());
        Assert.Empty(Directory.GetFileSystemEntries(console.Folder));
        Assert.DoesNotContain(PostgresServer.Password, console.Output, StringComparison.Ordinal);
    }

    private static async Task AssertUnavailableAsync(HttpClient http, string path, string accept, string text)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path) { Headers = { { "Accept", accept } } };
        using var response = await http.SendAsync(request);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        Assert.Contains(text, await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }
}
