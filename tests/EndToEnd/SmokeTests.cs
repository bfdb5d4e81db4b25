using System.Text;
using System.Text.Json;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.EndToEnd;

/// <summary>The main job once, on real processes: the end-to-end part of the fast tier.</summary>
public sealed class SmokeTests
{
    [Fact]
    public async Task An_administrator_signs_in_and_approves_a_plan_that_moves_segments_between_three_nodes_without_losing_a_write()
    {
        await using var console = await ConsoleProcess.StartAsync("--node-cpu", "100000");
        using var rest = await RestClient.SignInAsync(console);
        var members = await Eventually.ValueAsync("three members serve", () => ServingAsync(rest), () => console.Output);
        await rest.PatchAsync("/api/v1/limits", new { cutOverLimitMs = 10_000 });
        var owners = await OwnersAsync(rest);
        var segments = Enumerable.Range(0, owners.Count).DistinctBy(s => owners[s]).Take(3).ToList();
        var keys = Enumerable.Range(0, int.MaxValue).Select(i => $"key:{i}")
            .Where(key => segments.Contains(Slot.Of(Encoding.ASCII.GetBytes(key)) * owners.Count / Slot.Count)).Take(30);
        var load = LoadWriter.Start(
            [.. members.Select(m => new Uri($"tcp://{m.GetProperty("address")}").Port)], keys, writers: 1, fullSpeed: true);
        await load.WaitForMoreAsync(60);

        var plan = (await rest.PostAsync("/api/v1/plans", new { segments, together = true })).GetProperty("id").GetString()!;
        Assert.True(await rest.ApproveAsync(plan));
        await Eventually.TrueAsync("the plan is done", async () => await StateAsync(rest, plan) == "Done", () => console.Output);

        await load.WaitForMoreAsync(60);
        await load.StopAndVerifyAsync();
        var moved = await OwnersAsync(rest);
        Assert.Single(segments.Select(s => moved[s]).Distinct());
    }

    private static async Task<List<JsonElement>?> ServingAsync(RestClient rest)
    {
        var members = (await rest.GetAsync("/api/v1/members")).GetProperty("items").EnumerateArray();
        return members.Where(m => m.GetProperty("stage").GetString() == "Serving").ToList() is { Count: 3 } all ? all : null;
    }

    private static async Task<List<string?>> OwnersAsync(RestClient rest) =>
        [.. (await rest.GetAsync("/api/v1/map")).GetProperty("owners").EnumerateArray().Select(owner => owner.GetString())];

    private static async Task<string?> StateAsync(RestClient rest, string plan) =>
        (await rest.GetAsync($"/api/v1/plans/{plan}")).GetProperty("summary").GetProperty("state").GetString();
}
