using System.Text.Json;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd;

/// <summary>The control plane is killed (SIGKILL) after a move of a plan has begun. Its nodes go on, the next start continues the plan, and every move is made once.</summary>
public sealed class KilledControlPlaneTests(ITestOutputHelper output)
{
    private const int Moves = 3;

    [Fact]
    [Trait("Tier", "Slow")]
    public Task A_plan_is_carried_out_exactly_once_although_the_control_plane_is_killed_at_its_first_move() => RunAsync(kills: 1);

    [Fact]
    [Trait("Tier", "Soak")]
    public Task A_plan_is_carried_out_exactly_once_although_the_control_plane_is_killed_at_every_move() => RunAsync(kills: Moves);

    private async Task RunAsync(int kills)
    {
        await using var console = await ConsoleProcess.StartAsync(new Dictionary<string, string> { [ConsoleProcess.Segments] = "128" }, "--node-cpu", "100000");
        using var rest = await RestClient.SignInAsync(console);
        await Eventually.TrueAsync("three members serve", async () => (await rest.GetAsync("/api/v1/members")).GetProperty("items").EnumerateArray().Count(m => m.GetProperty("stage").GetString() == "Serving") == 3, () => console.Output);

        // One at a time, so that there is something left whenever it is killed.
        await rest.PatchAsync("/api/v1/limits", new { maxConcurrentMoves = 1, batchSegments = 1, retainSeconds = 3600, cutOverLimitMs = 10_000 });
        var owners = (await rest.GetAsync("/api/v1/map")).GetProperty("owners").EnumerateArray().Select(o => o.GetString()).ToList();
        var gathered = Enumerable.Range(0, owners.Count).DistinctBy(s => owners[s]).Take(Moves + 1).ToArray();
        var plan = (await rest.PostAsync("/api/v1/plans", new { segments = gathered, together = true })).GetProperty("id").GetString()!;
        Assert.True(await rest.ApproveAsync(plan));
        for (var begun = 1; begun <= kills; begun++)
        {
            await Eventually.TrueAsync($"move {begun} of {Moves} has begun", async () => (await MovesAsync(rest, plan)).Count >= begun, () => console.Output);
            await console.KillAndStartAsync();
        }

        var state = "";
        await Eventually.TrueAsync("the plan is done", async () => (state = (await rest.GetAsync($"/api/v1/plans/{plan}")).GetProperty("summary").GetProperty("state").GetString()!) is "Done", () => $"{state}\n{console.Output}");
        var numbers = (await MovesAsync(rest, plan)).Where(m => m.GetProperty("attempt").GetInt32() == 1).Select(m => m.GetProperty("moveNumber").GetInt32()).Order();
        Assert.Equal(Enumerable.Range(1, Moves), numbers);
        Assert.Equal(Moves, (await rest.GetAsync($"/api/v1/audit?plan={plan}&what=move-started&limit=100")).GetProperty("items").GetArrayLength());
        var now = (await rest.GetAsync("/api/v1/map")).GetProperty("owners").EnumerateArray().Select(o => o.GetString()).ToList();
        Assert.Single(gathered.Select(s => now[s]).Distinct());
        output.WriteLine($"Killed {kills} times; {Moves} moves, each made once.");
    }

    private static async Task<List<JsonElement>> MovesAsync(RestClient rest, string plan) =>
        [.. (await rest.GetAsync("/api/v1/migrations?limit=200")).GetProperty("items").EnumerateArray().Select(m => m.GetProperty("status")).Where(m => m.GetProperty("planHash").GetString() == plan)];
}
