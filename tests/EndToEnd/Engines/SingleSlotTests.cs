using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>The real program, with slots that are far hotter or larger than their neighbours.</summary>
[Trait("Tier", "Slow")]
public sealed class SingleSlotTests
{
    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task A_hot_slot_moves_alone_and_a_pin_and_an_event_keep_their_slots(Engine engine)
    {
        await using var cluster = await EngineCluster.StartAsync(engine);
        await cluster.FillAsync(Enumerable.Range(0, 80), valueBytes: 4000);
        await using var console = await StartAsync(cluster);
        using var rest = await RestClient.SignInAsync(console);
        await rest.PostAsync("/api/v1/configuration/apply", new
        {
            reason = "test",
            file = """
                constraints: [{name: billing, kind: pin, segments: [0]}]
                events: [{name: sale, rule: "daily 06:00", minutes: 60, factor: 1.5, scope: "segments 2"}]
                """,
        });
        await using var traffic = new SlotTraffic(cluster, new Dictionary<int, int> { [5] = 3, [20] = 3, [25] = 3, [40] = 3 });

        await Eventually.TrueAsync("the hot slots have parted", async () => await PreviewAsync(rest, 20, cluster.B) == "20");
        await console.KillAndStartAsync();
        await Eventually.TrueAsync("they stay apart", async () => await PreviewAsync(rest, 25, cluster.B) == "25");
        var plan = await rest.PostAsync("/api/v1/plans/move", new { slots = new[] { 25 }, to = cluster.B.Name, reason = "test" });
        Assert.True(await rest.ApproveAsync(plan.Text("id")));

        await Eventually.TrueAsync("it has moved", async () => (await cluster.B.NodesAsync()).Single(n => n.IsSelf).Slots.Count == 5463);
        Assert.Equal("32-47", await PreviewAsync(rest, 40, cluster.B));
        Assert.Contains("billing", await PreviewAsync(rest, 15, cluster.B), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_slot_that_cannot_move_is_in_no_plan_and_a_drain_takes_its_neighbours()
    {
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey);
        await cluster.FillAsync(Enumerable.Range(0, 16), valueBytes: 4000);
        await cluster.A.RunAsync($"DEBUG POPULATE 260000 {EngineCluster.Key(3)}");
        await Task.WhenAll(cluster.B.RunAsync("CONFIG SET maxmemory 15mb"), cluster.C.RunAsync("CONFIG SET maxmemory 15mb"));
        await using var console = await StartAsync(cluster);
        using var rest = await RestClient.SignInAsync(console);
        async Task<bool> IsRefusedAsync(string why) => (await PreviewAsync(rest, 3, cluster.B)).Contains(why, StringComparison.Ordinal);
        await Eventually.TrueAsync("its size is unknown", () => IsRefusedAsync("too many to weigh"));

        await cluster.RunOnAllAsync("CONFIG SET maxmemory 0 cluster-node-timeout 5000");
        await cluster.A.RunAsync($"DEBUG POPULATE 900000 {EngineCluster.Key(3)}");
        await console.KillAndStartAsync();
        await Eventually.TrueAsync("it risks a failover", () => IsRefusedAsync("cluster-node-timeout"));
        await rest.PostAsync($"/api/v1/members/{cluster.A.Name}/drain", new { reason = "test" });
        var drain = await rest.PostAsync($"/api/v1/members/{cluster.A.Name}/plan", new { });
        Assert.True(await rest.ApproveAsync(drain.Text("id")));

        await Eventually.TrueAsync("it is left", async () => $"{(await cluster.A.NodesAsync()).Single(n => n.IsSelf).Slots}" == "3");
        await Eventually.TrueAsync("the drain names the remedy", async () =>
            $"{await rest.GetAsync($"/api/v1/members/{cluster.A.Name}")}".Contains("at least 6000", StringComparison.Ordinal));
    }

    private static Task<ConsoleProcess> StartAsync(EngineCluster cluster) => ConsoleProcess.StartAsync(
        new Dictionary<string, string> { ["SHARDCONSOLE_Redis__PollMs"] = "1000", ["SHARDCONSOLE_Approval__PlanAfterForecast"] = "false" },
        "--fleet", "redis", "--redis", cluster.A.Name, "--allow-moves", "--node-cpu", "100");

    // The slots that would move, or the refusal.
    private static async Task<string> PreviewAsync(RestClient rest, int slot, EngineServer target)
    {
        var answer = await rest.TryPostAsync("/api/v1/plans/move/preview", new { slots = new[] { slot }, to = target.Name });
        return answer.TryGetProperty("slots", out var slots) ? $"{slots}" : $"{answer}";
    }
}
