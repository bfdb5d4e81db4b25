using System.Net;
using System.Text.Json;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Unit.Support;

namespace ShardConsole.EndToEnd.Standby;

/// <summary>
/// Two instances on one PostgreSQL beside a real cluster, with a session, trained models and a proposed plan. The set-up
/// goes through the standby.
/// </summary>
internal sealed class InstancePair(ITestOutputHelper output) : IAsyncDisposable
{
    private const string ForecastState = """SELECT "Version" FROM documents WHERE "Name" = 'forecast-state.bin' AND "Number" = 0""";

    private readonly HttpClient browser = new(new SocketsHttpHandler { UseProxy = false, CookieContainer = new CookieContainer() });
    private string url = "";
    private int[] segments = [];
    private object? trained;

    public PostgresServer Postgres { get; } = PostgresServer.Launch();

    public InstanceProcess Active { get; private set; } = new();

    public InstanceProcess Standby { get; private set; } = new();

    public ISteeredCluster Cluster { get; private set; } = null!;

    public string Plan { get; private set; } = "";

    private string[] Flags => ["--database", url, .. Cluster.Flags];

    private string Logs => $"Active:\n{Active.Program.Output}\nStandby:\n{Standby.Program.Output}";

    public async Task StartAsync(ClusterKind kind, int nodes, int moves)
    {
        url = Postgres.CreateDatabase();
        Cluster = kind == ClusterKind.Valkey
            ? await SteeredValkey.StartAsync() : await SteeredNodes.StartAsync(nodes, [Active.Address, Standby.Address]);
        Active.Start(Flags);
        await Active.GetAsync("cluster/instances");
        await StartStandbyAsync();
        await UntilAsync("the cluster is known", async () => (await Standby.GetAsync("shards")).Items().Any());
        await Standby.SendAsync(HttpMethod.Put, "settings", new { planAfterForecast = false, reason = "test" });
        await CrawlAsync(true);
        await UntilAsync("the administrator is signed in", async () => (await browser.PostAsJsonAsync(
            $"{Standby.Address}/api/v1/session", new { name = "admin", password = InstanceProcess.Password })).IsSuccessStatusCode);

        var owners = (await Standby.GetAsync("map")).GetProperty("owners").EnumerateArray().Select(owner => owner.GetString()).ToList();
        segments = [.. Enumerable.Range(0, owners.Count).GroupBy(s => owners[s]).Take(2).SelectMany(owned => owned.Take(moves))];
        await Cluster.FillAsync(segments);
        await TrainAsync();
        Plan = await ProposeAsync(Standby);
        Assert.Equal(moves, (await Standby.GetAsync($"plans/{Plan}")).GetProperty("moves").GetArrayLength());
    }

    public Task CrawlAsync(bool crawl) => Active.SendAsync(HttpMethod.Patch, "limits", Cluster.Limits(crawl));

    public Task ApproveAsync() => Standby.SendAsync(HttpMethod.Post, $"plans/{Plan}/approve", new { reason = "test" });

    public static Task FreezeAsync(InstanceProcess through, bool isOn)
    {
        var days = Enum.GetNames<DayOfWeek>();
        object Window(string name, string from, string to) =>
            new { name, kind = "Freeze", enabled = isOn, days, from, to, timeZone = "UTC" };
        var windows = new[] { Window("day", "06:00:00", "18:00:00"), Window("night", "17:00:00", "07:00:00") };
        return through.SendAsync(HttpMethod.Put, "settings", new { windows, reason = "test" });
    }

    /// <summary>Ends once the active instance holds the plan for the freeze, or has no move left to hold.</summary>
    public Task UntilFrozenAsync() => UntilAsync("the freeze holds the plan", async () =>
        await SummaryAsync(Active) is var plan
        && ($"{plan.GetProperty("held")}".Contains("freeze", StringComparison.Ordinal) || plan.Text("state") == "Done"));

    public Task UntilMovesAsync(string what, Func<List<SeenMove>, bool> condition) =>
        UntilAsync(what, async () => condition(await Cluster.MovesAsync()));

    public Task UntilDoneAsync() => UntilAsync("the plan is done", async () =>
    {
        var plan = await SummaryAsync(Active);
        Assert.True(plan.Text("state") is "Approved" or "Running" or "Done", $"{plan}\n{Logs}");
        return plan.Text("state") == "Done";
    });

    /// <summary>Sends KILL or STOP to the active instance, and waits until the other serves. The two then swap names.</summary>
    public async Task TakeOverAsync(string signal)
    {
        await FindActiveAsync();
        await Active.SignalAsync(signal);
        var (began, moves) = (TimeProvider.System.GetTimestamp(), await Cluster.MovesAsync());
        (Active, Standby) = (Standby, Active);
        await UntilRoleAsync(Active, "Active");
        output.WriteLine(
            $"SIG{signal} with {moves.Count} moves begun and {moves.Count(move => move.IsDone)} done: "
            + $"the other instance served after {TimeProvider.System.GetElapsedTime(began).TotalSeconds:0.0} s.");
    }

    /// <summary>On a busy machine the standby may rightly win an expired lease. The two then swap names.</summary>
    public Task FindActiveAsync() => UntilAsync("an instance is active", async () =>
    {
        var rows = (await Active.GetAsync("cluster/instances")).GetProperty("instances").Items();
        var address = rows.Where(row => row.Text("role") == "Active").Select(row => row.Text("address")).SingleOrDefault();
        (Active, Standby) = address == Standby.Address ? (Standby, Active) : (Active, Standby);
        return address == Active.Address;
    });

    public Task StartStandbyAsync()
    {
        Standby.Start(Flags);
        return UntilRoleAsync(Standby, "Standby");
    }

    public Task UntilRoleAsync(InstanceProcess instance, string role) => instance.Program.UntilAsync(role, async () =>
        (await instance.GetAsync("cluster/instances")).GetProperty("instances").Items()
            .Any(row => row.Text("address") == instance.Address && row.Text("role") == role));

    /// <summary>What has to hold after any number of takeovers, once the plan is done.</summary>
    public async Task VerifyAsync()
    {
        var planned = (await Active.GetAsync($"plans/{Plan}")).GetProperty("moves").Items()
            .Select(row => row.GetProperty("move").GetProperty("segment").GetInt32());
        Assert.Equal(planned.Order().Select(segment => new SeenMove(segment, true)), (await Cluster.MovesAsync()).OrderBy(m => m.Segment));
        Assert.Equal(planned.Count(), (await Active.GetAsync($"audit?plan={Plan}&what=move-started")).Items().Count());
        Assert.True((await Active.GetAsync("audit/verify")).GetProperty("intact").GetBoolean());
        await Cluster.AssertKeysAsync();

        Assert.Equal(Plan, await ProposeAsync(Active));
        using var session = await browser.GetAsync($"{Active.Address}/api/v1/plans");
        Assert.Equal(HttpStatusCode.OK, session.StatusCode);

        // Training always stores its result, whereas a state that was loaded is stored again only after an hour.
        await Active.SendAsync(HttpMethod.Post, "forecasts", null);
        Assert.Equal(trained, PostgresServer.Execute(url, ForecastState));

        await (Cluster is SteeredNodes ? AssertNoReportIsMissingAsync() : Task.CompletedTask);
        Assert.Empty(Directory.GetFileSystemEntries(Active.Folder));
    }

    public Task UntilAsync(string what, Func<Task<bool>> condition)
    {
        output.WriteLine($"Waiting until {what}.");
        return Eventually.TrueAsync(what, condition, () => Logs);
    }

    public async ValueTask DisposeAsync()
    {
        if (Plan.Length > 0)
        {
            output.WriteLine(Logs);
        }

        Active.Dispose();
        Standby.Dispose();
        browser.Dispose();
        await (Cluster?.DisposeAsync() ?? ValueTask.CompletedTask);
        Postgres.Dispose();
    }

    private async Task<JsonElement> SummaryAsync(InstanceProcess through) =>
        (await through.GetAsync($"plans/{Plan}")).GetProperty("summary");

    private async Task<string> ProposeAsync(InstanceProcess through) =>
        (await through.SendAsync(HttpMethod.Post, "plans", new { segments, together = true }, idempotencyKey: "the-plan")).Text("id");

    private async Task TrainAsync()
    {
        var start = TimeProvider.System.GetUtcNow().AddHours(-3);
        var log = "timestamp,key,op\n" + string.Concat(
            Enumerable.Range(0, 150).Select(minute => $"{start.AddMinutes(minute):O},key{minute % 7},GET\n"));
        await UntilAsync("the log is accepted", async () =>
            (await Standby.Http.PostAsync("query-logs?fileName=log.csv", new StringContent(log))).IsSuccessStatusCode);
        await UntilAsync("the log is imported", async () =>
            (await Standby.GetAsync("query-logs")).Items().Single().Text("state") == "done");
        await Standby.SendAsync(HttpMethod.Post, "forecasts", null);
        await Standby.SendAsync(HttpMethod.Post, "forecasts", null);
        trained = PostgresServer.Execute(url, ForecastState);
        Assert.NotNull(trained);
    }

    private async Task AssertNoReportIsMissingAsync()
    {
        const string Oldest = """FROM intakes ORDER BY "Node" LIMIT 1""";
        long Last() => (long)PostgresServer.Execute(url, $"""SELECT "Last" {Oldest}""")!;
        var before = Last();
        await UntilAsync("the active instance stores reports", () => Task.FromResult(Last() > before));
        var row = ((string)PostgresServer.Execute(url, $"""SELECT "Last" || ' ' || encode("Window", 'hex') {Oldest}""")!).Split(' ');
        var window = SequenceWindow.Restore(long.Parse(row[0], null), Convert.FromHexString(row[1]));
        Assert.DoesNotContain(Enumerable.Range(1, (int)window.Last), sequence => window.TryTake(sequence));
    }
}
