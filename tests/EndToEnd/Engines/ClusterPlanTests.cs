using System.Diagnostics;
using System.Text.Json;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>The real program beside real servers: from measured load to a plan that is carried out, by REST.</summary>
public sealed class ClusterPlanTests
{
    private const string Password = "pw-of-the-cluster";

    private static readonly string[] Secured = [$"requirepass {Password}", $"masterauth {Password}"];

    private static readonly Dictionary<string, string> Quick = new()
    {
        ["SHARDCONSOLE_Redis__PollMs"] = "1000",
        ["SHARDCONSOLE_Intake__LiveSeconds"] = "4",
        ["SHARDCONSOLE_Redis__Password"] = Password,
    };

    /// <summary>Twenty busy slots on A and two each on B and C: 83, 8 and 8 % of the load.</summary>
    private static readonly Dictionary<int, int> Skewed =
        Enumerable.Range(0, 20).Select(i => 100 * i).Concat([6000, 6100, 12000, 12100]).ToDictionary(slot => slot, _ => 1);

    [Theory]
    [InlineData(Engine.Valkey, false, Traits = ["Tier", "Slow", "Job", "Long"])]
    [InlineData(Engine.Redis8, true, Traits = ["Tier", "Slow"])]
    [InlineData(Engine.Valkey, true, Traits = ["Tier", "Soak"])]
    public async Task A_plan_evens_a_skewed_load_and_each_job_starts_once_even_if_the_control_plane_is_killed(Engine engine, bool kill)
    {
        await using var cluster = await EngineCluster.StartAsync(engine, Secured);
        await using var console = await StartAsync(cluster, "--allow-moves");
        using var rest = await RestClient.SignInAsync(console);
        await using var traffic = new SlotTraffic(cluster, Skewed);
        await cluster.A.RunAsync("CONFIG SET rdb-key-save-delay 300000");

        await BalanceUntilAsync(rest, console, "a job was sent", async () => (await cluster.A.JobsAsync()).Count > 0);
        await (kill ? console.KillAndStartAsync() : Task.CompletedTask);
        await BalanceUntilAsync(rest, console, "no primary has more than half of the busy slots", async () =>
        {
            var owners = (await rest.GetAsync("/api/v1/map")).GetProperty("owners");
            return !await IsPlanGoingAsync(rest) && Skewed.Keys.CountBy(slot => owners[slot / 16].GetString()!).Max(o => o.Value) <= 12;
        });
        await traffic.DisposeAsync();

        await cluster.SettleAsync();
        foreach (var (slot, acknowledged) in traffic.Acknowledged)
        {
            Assert.Equal($"{acknowledged}", (await (await cluster.OwnerOfAsync(slot)).RunAsync($"GET {SlotTraffic.Counter(slot)}")).Text);
        }

        var jobs = (await cluster.A.JobsAsync()).FindAll(job => !job.IsImport);
        Assert.Equal(jobs.Sum(job => job.Slots.Count), SlotSet.Of(jobs.SelectMany(job => job.Slots.Ranges)).Count);
        Assert.DoesNotContain(Password, $"{console.Output}{await rest.GetAsync("/api/v1/audit?limit=200")}", StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    [Trait("Job", "Long")]
    public async Task A_slot_that_is_hotter_than_a_primary_stays()
    {
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey, Secured);
        await using var console = await StartAsync(cluster);
        using var rest = await RestClient.SignInAsync(console);
        await using var traffic = new SlotTraffic(cluster, new Dictionary<int, int> { [300] = 20 });

        var reason = await EverySecondAsync("the planner gives up on the slot", console, async () =>
        {
            var detail = await MakePlanAsync(rest, thresholdRatio: 0.6);
            var refusal = detail?.GetProperty("refused").EnumerateArray().FirstOrDefault(r => r.GetProperty("segment").GetInt32() == 18);
            return detail?.GetProperty("moves").GetArrayLength() == 0 && refusal?.ValueKind == JsonValueKind.Object
                ? refusal.Value.GetProperty("reason").GetString() : null;
        });

        Assert.Contains("too hot", reason, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    [Trait("Job", "Long")]
    public async Task A_plan_for_Redis_7_waits_for_a_sample_is_advice_and_is_done_when_another_tool_has_moved_its_slots()
    {
        await using var cluster = await EngineCluster.StartAsync(Engine.Redis7, Secured);
        await using var console = await StartAsync(cluster, "--allow-moves");
        using var rest = await RestClient.SignInAsync(console);
        await using var traffic = new SlotTraffic(cluster, Skewed);
        Assert.Contains("open a MONITOR window first", await EverySecondAsync("the load is measured", console, async () =>
            (await MakePlanAsync(rest, thresholdRatio: 0.4))?.GetProperty("summary").Text("reason")), StringComparison.Ordinal);

        await rest.PutAsync("/api/v1/settings", new { monitorEveryMinutes = 10, reason = "test" });
        var plan = await EverySecondAsync("a plan is approved", console, () => TryApproveAsync(rest));
        await Eventually.TrueAsync("the plan is held", async () =>
            $"{await SummaryAsync(rest, plan, "held")}".Contains("advice", StringComparison.Ordinal));
        await traffic.DisposeAsync();

        var names = (await rest.GetAsync("/api/v1/nodes")).Items().ToDictionary(n => n.Text("id"), n =>
            cluster.Servers.Single(s => s.Name == n.Text("name")));
        foreach (var move in (await rest.GetAsync($"/api/v1/plans/{plan}")).GetProperty("moves").EnumerateArray())
        {
            await cluster.MigrateKeysAsync(names[move.Text("fromNode")], names[move.Text("toNode")], SlotSet.Parse(move.Text("slots")));
        }

        // A poll between two slots can make the plan stale before its last slot arrives.
        await Eventually.TrueAsync("the plan is done", async () => await SummaryAsync(rest, plan, "state") == "Done", () => console.Output);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    [Trait("Job", "Long")]
    public async Task A_new_primary_is_filled_and_an_old_one_emptied_by_load_and_a_revert_moves_slots_back()
    {
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey, Secured);
        await using var console = await StartAsync(cluster, "--allow-moves");
        using var rest = await RestClient.SignInAsync(console);
        await using var traffic = new SlotTraffic(cluster, Skewed);

        // Plans ignore load below a twentieth of the threshold as noise. By default, that can be all of this traffic.
        await rest.PutAsync("/api/v1/settings", new { thresholdMillicores = 100, planAfterForecast = false, reason = "test" });
        await Eventually.TrueAsync("the load is measured", async () => await LoadAsync(rest) > 10);

        var added = await cluster.AddAsync();
        await CarryOutAsync(rest, console, $"Fills {added.Name}");
        await cluster.SettleAsync();
        Assert.InRange((await Task.WhenAll(Skewed.Keys.Select(cluster.OwnerOfAsync))).Count(owner => owner == added), 1, 16);

        // The fill took each primary's last segments, so these first ones are still apart.
        var gathered = (await rest.PostAsync("/api/v1/plans", new { segments = new[] { 350, 690 }, together = true })).Text("id");
        var before = (await rest.GetAsync("/api/v1/map")).GetProperty("owners").ToString();
        Assert.True(await rest.ApproveAsync(gathered));
        await DoneAsync(rest, gathered, console);
        await rest.PostAsync($"/api/v1/plans/{gathered}/undo", new { });
        await CarryOutAsync(rest, console, "Reverts");
        Assert.Equal(before, (await rest.GetAsync("/api/v1/map")).GetProperty("owners").ToString());

        await rest.PostAsync($"/api/v1/members/{cluster.A.Name}/drain", new { reason = "it goes" });
        await CarryOutAsync(rest, console, $"Empties {cluster.A.Name}");
        Assert.Equal(0, (await cluster.A.NodesAsync()).Single(n => n.IsSelf).Slots.Count);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    [Trait("Job", "Long")]
    public async Task The_fill_of_a_primary_without_a_replica_is_approved_only_after_the_override()
    {
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey, Secured);
        await cluster.AddReplicaAsync(cluster.A);
        await using var console = await StartAsync(cluster, "--allow-moves");
        using var rest = await RestClient.SignInAsync(console);
        var added = await cluster.AddAsync();
        var plan = await Eventually.ValueAsync("a fill is proposed", async () => (await rest.GetAsync("/api/v1/plans")).Items()
            .Where(p => p.Text("state") == "Proposed").Select(p => p.Text("id")).FirstOrDefault(), () => console.Output);

        Assert.False(await rest.ApproveAsync(plan));
        Assert.StartsWith(
            $"{added.Name} has 0 replicas", (await rest.GetAsync($"/api/v1/plans/{plan}")).GetProperty("fewerCopies").Text("reason"),
            StringComparison.Ordinal);

        await rest.PostAsync($"/api/v1/plans/{plan}/accept-fewer-copies", new { reason = "its replica follows" });
        Assert.Contains("its replica follows", $"{await rest.GetAsync("/api/v1/audit?limit=200")}", StringComparison.Ordinal);
        await CarryOutAsync(rest, console, $"Fills {added.Name}");
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task The_doctor_prints_the_line_that_mends_a_node_and_exits_with_1()
    {
        await using var cluster = await EngineCluster.StartAsync(Engine.Redis8);
        await cluster.B.RunAsync("CONFIG SET cluster-slot-stats-enabled no");
        using var doctor = Process.Start(
            new ProcessStartInfo(
                "dotnet", [ConsoleProcess.Program, "doctor", "--redis", cluster.A.Name])
            { RedirectStandardOutput = true })!;

        var output = await doctor.StandardOutput.ReadToEndAsync();
        await doctor.WaitForExitAsync();

        Assert.Equal(1, doctor.ExitCode);
        Assert.Contains($"redis-cli -h 127.0.0.1 -p {cluster.B.Port} CONFIG SET cluster-slot-stats-enabled \"cpu net\"\n", output,
            StringComparison.Ordinal);
        Assert.EndsWith("1 of 3 nodes need attention.\n", output, StringComparison.Ordinal);
    }

    private static Task<ConsoleProcess> StartAsync(EngineCluster cluster, params string[] flags) =>
        ConsoleProcess.StartAsync(Quick, ["--fleet", "redis", "--redis", cluster.A.Name, .. flags]);

    private static async Task<double> LoadAsync(RestClient rest) => (await rest.GetAsync("/api/v1/shards")).Items()
        .Sum(shard => shard.GetProperty("now") is { ValueKind: JsonValueKind.Number } now ? now.GetDouble() : 0);

    /// <summary>The cost of the traffic depends on the machine, so the threshold is a ratio of the measured load.</summary>
    private static async Task<JsonElement?> MakePlanAsync(RestClient rest, double thresholdRatio)
    {
        if (await LoadAsync(rest) is not (> 10 and var load))
        {
            return null;
        }

        await rest.PutAsync(
            "/api/v1/settings", new { thresholdMillicores = thresholdRatio * load, planAfterForecast = false, reason = "test" });
        return await rest.GetAsync($"/api/v1/plans/{(await rest.PostAsync("/api/v1/plans", new { })).Text("id")}");
    }

    /// <summary>Null if there is nothing to move, or if newer load has overtaken the plan.</summary>
    /// <remarks>Every server has a fixed cost, so one with 13 of the 24 busy slots can have as little as 44 % of the load.</remarks>
    private static async Task<string?> TryApproveAsync(RestClient rest) =>
        await MakePlanAsync(rest, thresholdRatio: 0.4) is { } plan && plan.GetProperty("moves").GetArrayLength() > 0
            && plan.GetProperty("summary").Text("id") is var id && await rest.ApproveAsync(id) ? id : null;

    private static async Task<bool> IsPlanGoingAsync(RestClient rest) =>
        (await rest.GetAsync("/api/v1/plans")).Items().Any(p => p.Text("state") is "Approved" or "Running");

    // On a busy machine the measured load wavers, so one plan can be too small or go stale.
    private static Task BalanceUntilAsync(RestClient rest, ConsoleProcess console, string what, Func<Task<bool>> condition) =>
        EverySecondAsync(what, console, async () =>
        {
            var isReached = await condition();
            _ = isReached || await IsPlanGoingAsync(rest) ? null : await TryApproveAsync(rest);
            return isReached ? "" : null;
        });

    /// <summary>Planning is too expensive to repeat at the usual pace of a wait.</summary>
    private static async Task<string> EverySecondAsync(string what, ConsoleProcess console, Func<Task<string?>> look)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        return await Eventually.ValueAsync(what, async () => await timer.WaitForNextTickAsync() ? await look() : null, () =>
            console.Output);
    }

    private static async Task CarryOutAsync(RestClient rest, ConsoleProcess console, string reason)
    {
        var plan = await Eventually.ValueAsync($"a plan that {reason}", async () => (await rest.GetAsync("/api/v1/plans")).Items()
            .Where(p => p.Text("state") == "Proposed" && p.Text("reason").StartsWith(reason, StringComparison.Ordinal))
            .Select(p => p.Text("id")).FirstOrDefault(), () => console.Output);
        Assert.True(await rest.ApproveAsync(plan));
        await DoneAsync(rest, plan, console);
    }

    private static async Task<string?> SummaryAsync(RestClient rest, string plan, string field) =>
        (await rest.GetAsync($"/api/v1/plans/{plan}")).GetProperty("summary").GetProperty(field).GetString();

    private static async Task DoneAsync(RestClient rest, string plan, ConsoleProcess console)
    {
        var state = await Eventually.ValueAsync(
            "the plan has ended", async () => await SummaryAsync(rest, plan, "state") is not ("Approved" or "Running") and var s ? s : null,
            () => console.Output);
        Assert.Equal("Done ", $"{state} {await SummaryAsync(rest, plan, "drift")}");
    }
}

internal static class JsonAnswers
{
    public static string Text(this JsonElement element, string name) => element.GetProperty(name).GetString()!;

    public static IEnumerable<JsonElement> Items(this JsonElement list) =>
        (list.ValueKind == JsonValueKind.Array ? list : list.GetProperty("items")).EnumerateArray();
}
