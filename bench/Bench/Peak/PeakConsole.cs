using System.Text.Json;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Platform.Runtime.Documents;

namespace ShardConsole.Bench;

/// <summary>A plan that a policy approved.</summary>
/// <param name="ApprovedAt">Model time.</param>
/// <param name="DoneAt">Model time; null if it did not complete.</param>
internal sealed record AppliedPlan(
    DateTimeOffset ApprovedAt, DateTimeOffset? DoneAt, string State, string Basis, int Moves, int MovesDone);

/// <summary>The control plane of a <see cref="PeakCluster"/>, driven over REST.</summary>
internal sealed class PeakConsole(ConsoleClient client)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    /// <summary>The operating system's id of the process.</summary>
    public int ProcessId => client.ProcessId;

    /// <summary>The mapping from real time to the control plane's model time.</summary>
    public ModelClockAnchor Clock { get; } = ModelClockAnchor.Peek(new FolderDocuments(client.Folder))!;

    /// <summary>Starts a control plane with default options, which only watches.</summary>
    public static Task<PeakConsole> WatchAsync(PeakCluster cluster, Cleanup cleanup) => StartAsync(cluster, [], [], cleanup);

    /// <summary>Starts a control plane that may move data. It makes no plan before <see cref="EnablePolicyAsync"/>.</summary>
    /// <param name="useForecasts">False makes the product fall back to measured load, as it does when a forecast is too uncertain.</param>
    public static Task<PeakConsole> BalanceAsync(PeakCluster cluster, PeakSettings settings, bool useForecasts, Cleanup cleanup)
    {
        // These intervals are in real time. With their defaults, a fast clock would make the reactive policy an hour late.
        string[] options =
        [
            "Redis__PollMs=1000", "Intake__LiveSeconds=1", "Jobs__ForecastMinSeconds=5", "Approval__PlanAfterForecast=false",
            .. useForecasts ? [] : new[] { "Scoring__MostVague=0.000001" },
        ];
        string[] arguments =
        [
            "--clock", $"{settings.Clock}", "--threshold", $"{settings.QuotaMillicores * 84 / 100}",
            .. settings.Engine == "valkey" ? new[] { "--allow-moves" } : [],
        ];
        return StartAsync(cluster, options, arguments, cleanup);
    }

    /// <summary>Lets the control plane plan, and approve every plan itself.</summary>
    public async Task EnablePolicyAsync()
    {
        await client.PutAsync(
            "/api/v1/policies/all", new { enabled = true, maxMoves = 32, maxBytes = 1 << 30, minConfidence = 0, minGainMinutes = 0 });
        await client.PutAsync("/api/v1/settings", new { planAfterForecast = true, reason = "the replay begins" });
    }

    /// <summary>Imports a query log with its own timestamps, and waits for the first forecast from it.</summary>
    public async Task ImportAsync(string path, int amplify)
    {
        var query = $"fileName=history.csv&shift=None&overMeasured=true&amplify={amplify}&writeShare={Schedule.WriteShare}";
        var id = (await client.UploadAsync($"/api/v1/query-logs?{query}", path)).GetProperty("id");
        await WaitAsync(client, $"/api/v1/query-logs/{id}", import => Text(import, "state") == "failed"
            ? throw new InvalidOperationException($"The import failed: {import.GetProperty("error")}")
            : Text(import, "state") == "done");
        await client.PostAsync("/api/v1/forecasts", new { });
    }

    /// <summary>The plans that were approved, oldest first.</summary>
    public async Task<IReadOnlyList<AppliedPlan>> PlansAsync()
    {
        var plans = new List<AppliedPlan>();
        var all = (await client.GetAsync("/api/v1/plans?limit=200")).GetProperty("items").EnumerateArray();
        foreach (var plan in all.Where(plan => plan.GetProperty("decidedBy").ValueKind == JsonValueKind.String))
        {
            var log = (await client.GetAsync($"/api/v1/plans/{Text(plan, "id")}")).GetProperty("log").EnumerateArray().ToList();
            DateTimeOffset? When(params string[] states) => log.Where(entry => states.Contains(Text(entry, "state")))
                .Min(entry => (DateTimeOffset?)entry.GetProperty("at").GetDateTimeOffset());
            if (When("Approved", "Scheduled") is { } approved)
            {
                var (moves, done) = (plan.GetProperty("moves").GetInt32(), plan.GetProperty("movesDone").GetInt32());
                var state = $"{Text(plan, "state")} ({Text(log[^1], "reason")})";
                plans.Add(new AppliedPlan(approved, When("Done"), state, BasisOf(plan), moves, done));
                Console.Error.WriteLine($"plan: {Text(plan, "reason")}");
            }
        }

        return [.. plans.OrderBy(plan => plan.ApprovedAt)];
    }

    /// <summary>The number of shards whose load the control plane knows.</summary>
    public async Task<int> MeasuredShardsAsync() => MeasuredShards(await client.GetAsync("/api/v1/shards"));

    private static async Task<PeakConsole> StartAsync(PeakCluster cluster, string[] options, string[] arguments, Cleanup cleanup)
    {
        var folder = Path.Combine(Peer.Folder, $"console-{cluster.Ports[0]}");
        string[] command =
        [
            "env", .. options.Select(option => $"SHARDCONSOLE_{option}"), "taskset", "-c", $"{PeakSettings.ControlCore}", "dotnet",
            .. Peer.Product("ControlPlane", ["--data", folder, .. cluster.ConsoleArguments, .. arguments]),
        ];
        var client = await ConsoleClient.StartAsync(command, folder, TimeProvider.System, process => cleanup.Add(process));
        await WaitAsync(cleanup.Add(client), "/api/v1/shards", shards => MeasuredShards(shards) == cluster.Ports.Count);
        return new PeakConsole(client);
    }

    private static async Task WaitAsync(ConsoleClient client, string path, Func<JsonElement, bool> isReady)
    {
        var began = TimeProvider.System.GetTimestamp();
        while (!isReady(await client.GetAsync(path)))
        {
            if (TimeProvider.System.GetElapsedTime(began) > Limit)
            {
                throw new TimeoutException($"{path} was not ready within {Limit.TotalMinutes} minutes.");
            }

            await Task.Delay(250);
        }
    }

    // A plan for an unforeseen overload has the predictive kind too; only its reason tells.
    private static string BasisOf(JsonElement plan) =>
        Text(plan, "kind") == Planner.Predictive && !Text(plan, "reason").Contains("Not forecast:", StringComparison.Ordinal)
            ? "a forecast"
            : "measured load";

    private static int MeasuredShards(JsonElement shards) =>
        shards.EnumerateArray().Count(shard => shard.GetProperty("now").ValueKind == JsonValueKind.Number);

    private static string Text(JsonElement item, string name) => item.GetProperty(name).GetString()!;
}
