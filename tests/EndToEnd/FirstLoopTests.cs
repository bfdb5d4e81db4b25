using System.Globalization;
using System.Text.Json;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd;

/// <summary>The whole loop over REST: a request log is imported, forecast and planned for; the plan's moves run while the log is replayed, and nothing acknowledged is lost.</summary>
[Trait("Tier", "Slow")]
public sealed class FirstLoopTests : IDisposable
{
    private const int Keys = 24;
    private const int StepMinutes = 5;
    private const int SpeedUp = 1200;
    private const int Amplify = 4;
    private const int Steps = 5 * 24 * 60 / StepMinutes;
    private static readonly string[] Pace = ["--speed-up", $"{SpeedUp}", "--amplify", $"{Amplify}", "--write-share", "0.5"];
    private static readonly DateTimeOffset Begin = new(2026, 1, 5, 0, 0, 0, TimeSpan.Zero);

    private readonly string folder = Directory.CreateTempSubdirectory("shardconsole-").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    // Alone: a move whose load changes before it begins is refused, and a cluster beside this one changes it.
    [Fact(DisableParallelization = true)]
    public async Task An_imported_log_becomes_a_forecast_a_plan_and_moves_under_the_replay_and_no_write_is_lost()
    {
        var log = WriteLog();

        // No node is ever full, so that the threshold alone decides whether there is a plan.
        await using var console = await ConsoleProcess.StartAsync("--node-cpu", "100000");
        using var rest = await RestClient.SignInAsync(console);
        await Eventually.TrueAsync("every shard reports", async () => Items(await rest.GetAsync("/api/v1/shards")) is { Count: > 0 } shards && shards.All(s => IsNumber(s, "now")), () => console.Output);
        var endpoints = (await File.ReadAllTextAsync(Path.Combine(console.Folder, "local-cluster.json"))) is var file
            ? Items(JsonSerializer.Deserialize<JsonElement>(file).GetProperty("nodes")).Select(n => $"127.0.0.1:{n.GetProperty("clientPort").GetInt32()}").ToList()
            : [];

        // The log counts for as much as its replay sends. What a request costs is measured before counts are imported that are to be priced by it.
        await using (var measured = ReplayProcess.Start(log, endpoints, [.. Pace, "--no-verify", "--from", Begin.AddMinutes((Steps - 24) * StepMinutes).ToString("O", CultureInfo.InvariantCulture)]))
        {
            _ = await measured.ReportAsync();
        }

        await ImportAsync(rest, log, console);
        await rest.PostAsync("/api/v1/forecasts", new { });
        var predicted = await Eventually.ValueAsync(
            "every shard has a predicted load",
            async () => Items(await rest.GetAsync("/api/v1/shards")) is var shards && shards.All(s => IsNumber(s, "peak")) && shards.Any(s => s.GetProperty("peak").GetDouble() > 0) ? shards : null,
            () => console.Output);

        // One key alone no move makes cooler: somebody with several is to be relieved, whatever else the young nodes felt meanwhile.
        var hottest = predicted.Where(s => s.GetProperty("keys").GetInt64() > Amplify).Max(s => s.GetProperty("peak").GetDouble());
        await rest.PutAsync("/api/v1/settings", new { thresholdMillicores = 0.8 * hottest, reason = "the hottest shard is to be relieved" });
        await rest.PostAsync("/api/v1/forecasts", new { });
        var seen = "";
        await Eventually.ValueAsync(
            "a plan for the new threshold",
            async () =>
            {
                var all = Items(await rest.GetAsync("/api/v1/plans"));
                seen = string.Join('\n', all.Concat(predicted));
                return all.Where(p => p.GetProperty("state").GetString() == "Proposed").Select(p => p.GetProperty("id").GetString()).FirstOrDefault();
            },
            () => $"{seen}\n{console.Output}");

        // The whole log, which takes longer than anything is waited for here: the moves' cut-overs lie between two requests of one replay.
        await using var replay = ReplayProcess.Start(log, endpoints, Pace);
        await replay.SendsOnAsync();
        await rest.PatchAsync("/api/v1/limits", new { cutOverLimitMs = 10_000 });
        await Operator.MoveAsync(rest, console);

        // On a slow machine a cut-over may take longer than it may, and its segment stays where it was.
        await Eventually.TrueAsync(
            "every move has ended",
            async () => Items(await rest.GetAsync("/api/v1/migrations?limit=200")).TrueForAll(m => Operator.HasMoved(m) || m.GetProperty("status").GetProperty("phase").GetString() == "Aborted"),
            () => console.Output);
        await replay.SendsOnAsync();
        var report = await replay.StopAsync();
        Assert.Equal((0, 0), (report.GetProperty("lost").GetInt64(), report.GetProperty("errors").GetInt64()));
        Assert.True(report.GetProperty("verifiedKeys").GetInt64() > Keys, report.ToString());

        Assert.True((await rest.GetAsync("/api/v1/map")).GetProperty("epoch").GetInt64() > 1);
    }

    private static List<JsonElement> Items(JsonElement answer) => [.. (answer.ValueKind == JsonValueKind.Array ? answer : answer.GetProperty("items")).EnumerateArray()];

    private static bool IsNumber(JsonElement element, string name) => element.GetProperty(name).ValueKind == JsonValueKind.Number;

    private static async Task ImportAsync(RestClient rest, string log, ConsoleProcess console)
    {
        var uploaded = await rest.UploadAsync($"/api/v1/query-logs?fileName=log.csv&shift=EndNow&amplify={Amplify * SpeedUp}&writeShare=0.5", log);
        var id = uploaded.GetProperty("id").ToString();
        var state = await Eventually.ValueAsync(
            "the import ends",
            async () => Items(await rest.GetAsync("/api/v1/query-logs")).First(l => l.GetProperty("id").ToString() == id).GetProperty("state").GetString() is ("done" or "failed") and var ended ? ended : null,
            () => console.Output);
        Assert.Equal("done", state);
    }

    /// <summary>Five days; every key has the same daily cycle, which is at its height when the log ends, and chance of its own: without it nothing could beat repeating yesterday.</summary>
    private string WriteLog()
    {
        var path = Path.Combine(folder, "log.csv");
        using var to = new StreamWriter(path);
        to.WriteLine("timestamp,key,op");
        var random = new Random(7);
        for (var step = 0; step < Steps; step++)
        {
            var share = 0.5 + (0.4 * Math.Cos(2 * Math.PI * (Steps - step) * StepMinutes / (24 * 60)));
            for (var second = 0; second < 5 * Keys; second++)
            {
                if (random.NextDouble() < share)
                {
                    to.WriteLine($"{Begin.AddMinutes(step * StepMinutes).AddSeconds(second):yyyy-MM-ddTHH:mm:ssZ},user:{second % Keys},GET");
                }
            }
        }

        return path;
    }
}
