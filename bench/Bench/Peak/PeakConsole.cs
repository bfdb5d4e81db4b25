using System.Globalization;
using System.Text.Json;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Platform.Runtime.Documents;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Bench;

/// <summary>A plan that a policy approved.</summary>
/// <param name="ApprovedAt">Model time.</param>
/// <param name="DoneAt">Model time; null if it did not complete.</param>
internal sealed record AppliedPlan(
    DateTimeOffset ApprovedAt, DateTimeOffset? DoneAt, string State, string Basis, int Moves, int MovesDone, string Reason,
    string Promise);

/// <summary>The control plane of a <see cref="PeakCluster"/>, driven over REST.</summary>
internal sealed class PeakConsole(ConsoleClient client)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    /// <summary>The operating system's id of the process.</summary>
    public int ProcessId => client.ProcessId;

    /// <summary>The mapping from real time to the control plane's model time.</summary>
    public ModelClockAnchor Clock { get; } = ModelClockAnchor.Peek(new FolderDocuments(client.Folder))!;

    /// <summary>Starts a control plane with default options, which only watches.</summary>
    public static Task<PeakConsole> WatchAsync(PeakCluster cluster, string program, Cleanup cleanup) =>
        StartAsync(cluster, program, [], [], cleanup);

    /// <summary>Starts a control plane with default options that may move data.</summary>
    /// <param name="offset">How far its clock is ahead of real time.</param>
    public static Task<PeakConsole> BalanceInRealTimeAsync(PeakCluster cluster, PeakSettings settings, TimeSpan offset, Cleanup cleanup)
    {
        var now = TimeProvider.System.GetUtcNow();
        PrivateFolder.Create(FolderOf(cluster));
        (ModelClockAnchor.Fresh(now, factor: 1) with { Model = now + offset }).Save(new FolderDocuments(FolderOf(cluster)));
        return StartAsync(cluster, settings.Checkout.ControlPlane, [], AllowMoves(settings), cleanup);
    }

    /// <summary>Starts a control plane on a fast clock. It makes no plan before <see cref="StartPlanningAsync"/>.</summary>
    public static Task<PeakConsole> BalanceAsync(PeakCluster cluster, PeakSettings settings, Cleanup cleanup, params string[] flags)
    {
        // These intervals are in real time. With their defaults, a fast clock would make the reactive policy an hour late.
        string[] options =
        [
            "Redis__PollMs=1000", "Intake__LiveSeconds=1", "Jobs__ForecastMinSeconds=5", "Approval__PlanAfterForecast=false",
        ];
        string[] arguments =
            ["--clock", $"{settings.Clock}", "--threshold", $"{settings.QuotaMillicores * 84 / 100}", .. AllowMoves(settings)];
        return StartAsync(cluster, settings.Checkout.ControlPlane, options, [.. arguments, .. flags], cleanup);
    }

    /// <summary>The real time of the first boundary of the five-minute buckets that is at least so far ahead.</summary>
    public DateTimeOffset NextBucket(double seconds)
    {
        var earliest = TimeProvider.System.GetUtcNow().AddSeconds(seconds);
        var intoBucket = Clock.ToModel(earliest).ToUnixTimeMilliseconds() / 1000.0 % PeakSeries.StepSeconds;
        return earliest.AddSeconds((PeakSeries.StepSeconds + 0.1 - intoBucket) / Clock.Factor);
    }

    /// <summary>Applies the policy that the manual recommends.</summary>
    public Task ApplyPolicyAsync(Checkout checkout) => checkout.ApplyPolicyAsync(client);

    /// <summary>Adds a policy that approves every plan.</summary>
    public Task ApproveAllAsync() => client.PutAsync(
        "/api/v1/policies/all", new { enabled = true, maxMoves = 1024, maxBytes = 1L << 40, minConfidence = 0, minGainMinutes = 0 });

    /// <summary>Lets the control plane plan.</summary>
    public Task StartPlanningAsync() => client.PutAsync("/api/v1/settings", new { planAfterForecast = true, reason = "the replay begins" });

    /// <summary>Adds a one-time event to the calendar.</summary>
    /// <param name="start">Model time, on a whole minute.</param>
    public Task AnnounceAsync(DateTimeOffset start, int minutes, IEnumerable<int> segments, double factor)
    {
        var rule = string.Create(CultureInfo.InvariantCulture, $"once {start.UtcDateTime:yyyy-MM-dd HH:mm}");
        var scope = $"segments {string.Join(',', segments)}";
        return client.PostAsync("/api/v1/events", new { name = "Peak", rule, minutes, scope, factor });
    }

    /// <summary>Imports a query log with its own timestamps, and waits for the first forecast from it.</summary>
    public async Task ImportAsync(string path, int amplify, double writeShare = Schedule.WriteShare)
    {
        var query = $"fileName=history.csv&shift=None&overMeasured=true&amplify={amplify}&writeShare={writeShare}";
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
                plans.Add(new AppliedPlan(approved, When("Done"), state, BasisOf(plan), moves, done,
                    Text(plan, "reason"), PromiseOf(plan)));
            }
        }

        return [.. plans.OrderBy(plan => plan.ApprovedAt)];
    }

    /// <summary>Says why the policy did not approve the other plans.</summary>
    public async Task<IEnumerable<string>> RefusalsAsync() =>
        (await client.GetAsync("/api/v1/plans?limit=200")).GetProperty("items").EnumerateArray()
            .Where(plan => plan.GetProperty("decidedBy").ValueKind != JsonValueKind.String && plan.GetProperty("moves").GetInt32() > 0)
            .CountBy(plan => Text(plan, "policyVerdict")).Select(verdict => $"plans not approved: {verdict.Value} ({verdict.Key})");

    /// <summary>The predicted peak of the shard that a server leads, in millicores; null if the console shows none.</summary>
    public async Task<double?> PredictedPeakAsync(int port)
    {
        var node = (await client.GetAsync("/api/v1/nodes")).EnumerateArray()
            .Where(node => Text(node, "address").EndsWith($":{port}", StringComparison.Ordinal)).Select(node => Text(node, "id"))
            .FirstOrDefault();
        return (await client.GetAsync("/api/v1/shards")).EnumerateArray().Where(shard => Text(shard, "leader") == node)
            .Select(shard => shard.GetProperty("peak")).Where(peak => peak.ValueKind == JsonValueKind.Number)
            .Max(peak => (double?)peak.GetDouble());
    }

    /// <summary>The primaries needed in this hour, and why the control plane proposes no resize, if it says.</summary>
    public async Task<(int Needed, string? NoResize)> CapacityAsync()
    {
        var report = await client.GetAsync("/api/v1/capacity");
        var field = report.GetProperty("splitByCount").GetBoolean() ? "primariesEvenSplit" : "primaries";
        return (report.GetProperty("needed")[0].GetProperty(field).GetInt32(), report.GetProperty("noResize").GetString());
    }

    /// <summary>The number of shards whose load the control plane knows.</summary>
    public async Task<int> MeasuredShardsAsync() => MeasuredShards(await client.GetAsync("/api/v1/shards"));

    private static async Task<PeakConsole> StartAsync(
        PeakCluster cluster, string program, string[] options, string[] arguments, Cleanup cleanup)
    {
        var folder = FolderOf(cluster);
        string[] command =
        [
            "env", .. options.Select(option => $"SHARDCONSOLE_{option}"), "taskset", "-c", $"{PeakSettings.ControlCore}", "dotnet",
            program, "--data", folder, .. cluster.ConsoleArguments, .. arguments,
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

    private static string FolderOf(PeakCluster cluster) => Path.Combine(Peer.Folder, $"console-{cluster.Ports[0]}");

    private static string[] AllowMoves(PeakSettings settings) => settings is { IsOurs: false, Watched: null } ? ["--allow-moves"] : [];

    // A plan for an unforeseen overload has the predictive kind too, so its findings take precedence.
    private static string BasisOf(JsonElement plan)
    {
        List<bool> isForecast = plan.TryGetProperty("findings", out var findings) && findings.ValueKind == JsonValueKind.Array
            ? [.. findings.EnumerateArray().Select(f => string.Equals(Text(f, "basis"), "forecast", StringComparison.OrdinalIgnoreCase))]
            : [];
        if (isForecast.Count == 0)
        {
            isForecast.Add(Text(plan, "kind") == Planner.Predictive);
        }

        return !isForecast.Contains(true) ? "measured load" : isForecast.Contains(false) ? "a forecast and measured load" : "a forecast";
    }

    private static string PromiseOf(JsonElement plan)
    {
        if (plan.GetProperty("promise") is not { ValueKind: JsonValueKind.Object } promise)
        {
            return "no promise";
        }

        string Percents(string figure) =>
            string.Join('/', promise.GetProperty("nodes").EnumerateArray()
                .Select(node => $"{100 * node.GetProperty(figure).GetDouble():0}"));
        return $"promise {Text(promise, "verdict")}: promised {Percents("promised")}, at the measured demand {Percents("expected")}, "
            + $"measured {Percents("measured")} %";
    }

    private static int MeasuredShards(JsonElement shards) =>
        shards.EnumerateArray().Count(shard => shard.GetProperty("now").ValueKind == JsonValueKind.Number);

    private static string Text(JsonElement item, string name) => item.GetProperty(name).GetString()!;
}
