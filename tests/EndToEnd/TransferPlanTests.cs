using System.Text.Json;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.EndToEnd;

/// <summary>A plan that hands leadership over, on real nodes: proposed because a node is over its comfort zone, approved over REST or by steering, carried out by the meta group while clients write.</summary>
[Trait("Tier", "Slow")]
public sealed class TransferPlanTests
{
    private const int Readers = 2;

    [Fact]
    public Task A_node_over_its_comfort_zone_hands_a_shard_over_by_an_approved_plan_and_no_write_is_lost() => HandOverAsync(ApprovedAsync);

    [Fact]
    [Trait("Job", "Long")]
    public Task With_steering_it_does_so_without_anybody_s_approval() => HandOverAsync(SteeredAsync);

    /// <param name="transferred">Gets leadership off the busy node; the transfer, when it has ended.</param>
    private static async Task HandOverAsync(Func<RestClient, string, ConsoleProcess, Task<JsonElement>> transferred)
    {
        // The smallest comfort zone is 5 % of a node, which the readers have to exceed even on a busy machine.
        var quick = new Dictionary<string, string> { ["SHARDCONSOLE_Intake__LiveSeconds"] = "5", [ConsoleProcess.Segments] = "128" };
        await using var console = await ConsoleProcess.StartAsync(quick, "--node-cpu", "300", "--threshold", "250");
        using var rest = await RestClient.SignInAsync(console);
        var map = await Eventually.ValueAsync<object>(
            "every node has reported its use", async () => (await NodesAsync(rest)) is { Count: 3 } nodes && nodes.All(n => Cpu(n) > 0) ? await rest.GetAsync("/api/v1/map") : null, () => console.Output) is JsonElement found ? found : default;
        var ports = JsonSerializer.Deserialize<JsonElement>(await File.ReadAllTextAsync(Path.Combine(console.Folder, "local-cluster.json")))
            .GetProperty("nodes").EnumerateArray().Select(n => n.GetProperty("clientPort").GetInt32()).ToArray();

        // Reads load whoever leads a segment, and nobody else: all of them go to what one node leads.
        var busy = map.GetProperty("shards")[0].GetProperty("preferredLeader").GetString();
        var led = map.GetProperty("shards").EnumerateArray().Where(s => s.GetProperty("preferredLeader").GetString() == busy).Select(s => s.GetProperty("id").GetString()).ToHashSet();
        var owners = map.GetProperty("owners").EnumerateArray().Select(o => o.GetString()).ToArray();
        var segments = led.SelectMany(s => Enumerable.Range(0, owners.Length).Where(i => owners[i] == s).Take(2));
        string[] keys = [.. segments.SelectMany(s => Keys.In(new SegmentId((ushort)s), owners.Length, 2, "t"))];
        using var stop = new CancellationTokenSource();
        var writer = LoadWriter.Start(ports, keys, writers: 1);
        var readers = Enumerable.Range(0, Readers).Select(r => Task.Run(() => ReadAsync(ports, [.. keys.Where((_, i) => i % Readers == r)], stop.Token))).ToArray();

        var transfer = await transferred(rest, busy!, console);
        Assert.True(transfer.GetProperty("outcome").GetString() == "done", $"{transfer}");
        var (shard, to) = (transfer.GetProperty("transfer").GetProperty("shard").GetString(), transfer.GetProperty("transfer").GetProperty("to").GetString());
        await Eventually.TrueAsync(
            "the map and the nodes name the new leader",
            async () => (await rest.GetAsync("/api/v1/map")).GetProperty("shards").EnumerateArray().Single(s => s.GetProperty("id").GetString() == shard).GetProperty("preferredLeader").GetString() == to
                && (await NodesAsync(rest)).Single(n => n.GetProperty("id").GetString() == to).GetProperty("leads").EnumerateArray().Any(s => s.GetString() == shard),
            () => console.Output);

        await writer.WaitForMoreAsync(50);
        await stop.CancelAsync();
        await Task.WhenAll(readers);
        await writer.StopAndVerifyAsync();
    }

    private static async Task<JsonElement> ApprovedAsync(RestClient rest, string busy, ConsoleProcess console)
    {
        // What the nodes carry goes up and down with the machine: a plan that it has overtaken cannot be approved, a transfer that would do harm at the moment when it is due is refused, and the next plan is another try.
        JsonElement transfer;
        var begin = TimeProvider.System.GetTimestamp();
        do
        {
            var id = await ProposedAsync(rest, busy, console);
            transfer = (await rest.GetAsync($"/api/v1/plans/{id}")).GetProperty("transfers")[0];
            Assert.Contains("'s peak load", transfer.GetProperty("transfer").GetProperty("reason").GetString(), StringComparison.Ordinal);
            if (!await rest.ApproveAsync(id))
            {
                continue;
            }

            await Eventually.TrueAsync(
                "the plan says how the transfer ended",
                async () => (transfer = (await rest.GetAsync($"/api/v1/plans/{id}")).GetProperty("transfers")[0]).GetProperty("outcome").GetString() is { Length: > 0 },
                () => $"{transfer}\n{console.Output}");
        }
        while (transfer.GetProperty("outcome").GetString() != "done" && TimeProvider.System.GetElapsedTime(begin) < Eventually.Guard);

        return transfer;
    }

    // Steering is switched off again at once, or it might hand the shard on before the test has seen who leads it.
    private static async Task<JsonElement> SteeredAsync(RestClient rest, string busy, ConsoleProcess console)
    {
        await rest.PutAsync("/api/v1/settings", new { steering = true, reason = "test" });
        var id = await Eventually.ValueAsync(
            "steering has handed a shard over",
            async () => !await SqueezeAsync(rest, busy) ? null
                : Items(await rest.GetAsync("/api/v1/plans")).Where(p => p.GetProperty("kind").GetString() == "steering" && p.GetProperty("movesDone").GetInt32() > 0)
                    .Select(p => p.GetProperty("id").GetString()).FirstOrDefault(),
            () => console.Output);
        await rest.PutAsync("/api/v1/settings", new { steering = false, reason = "test" });
        return (await rest.GetAsync($"/api/v1/plans/{id}")).GetProperty("transfers").EnumerateArray().First(t => t.GetProperty("outcome").GetString() == "done");
    }

    /// <summary>Puts the comfort zone between the busy node and the others, if it stands out: how much it carries depends on the machine. False while nothing was measured.</summary>
    private static async Task<bool> SqueezeAsync(RestClient rest, string busy)
    {
        var use = (await NodesAsync(rest)).ToDictionary(n => n.GetProperty("id").GetString()!, Cpu);
        var others = use.Where(u => u.Key != busy).Max(u => u.Value);
        if (use[busy] > 1.3 * others)
        {
            await rest.PutAsync("/api/v1/settings", new { comfortZone = Math.Clamp((use[busy] + others) / 2, 0.05, 1), thresholdMillicores = 1e6, minGainMinutes = 0, reason = "test" });
        }

        return use.Values.Any(u => u > 0);
    }

    /// <summary>Id of a plan with a transfer off the busy node.</summary>
    private static Task<string> ProposedAsync(RestClient rest, string busy, ConsoleProcess console) => Eventually.ValueAsync(
        "a plan that takes leadership off the busy node",
        async () =>
        {
            if (!await SqueezeAsync(rest, busy))
            {
                return null;
            }

            // Until the busy one stands out, somebody else may be over the zone on a busy machine: that plan is for another day.
            await rest.PostAsync("/api/v1/plans", new { });
            foreach (var plan in Items(await rest.GetAsync("/api/v1/plans")).Where(p => p.GetProperty("state").GetString() == "Proposed" && p.GetProperty("transfers").GetInt32() > 0))
            {
                var id = plan.GetProperty("id").GetString();
                if ((await rest.GetAsync($"/api/v1/plans/{id}")).GetProperty("transfers")[0].GetProperty("transfer").GetProperty("from").GetString() == busy)
                {
                    return id;
                }
            }

            return null;
        },
        () => console.Output);

    private static List<JsonElement> Items(JsonElement answer) => [.. (answer.ValueKind == JsonValueKind.Array ? answer : answer.GetProperty("items")).EnumerateArray()];

    private static async Task<List<JsonElement>> NodesAsync(RestClient rest) => Items(await rest.GetAsync("/api/v1/nodes"));

    private static double Cpu(JsonElement node) => node.GetProperty("dimensions")[0].GetProperty("now") is { ValueKind: JsonValueKind.Number } now ? now.GetDouble() : 0;

    private static async Task ReadAsync(int[] ports, string[] keys, CancellationToken stop)
    {
        using var client = new ShardedClient(ports);
        for (var i = 0; !stop.IsCancellationRequested; i++)
        {
            await client.RepeatAsync("GET", keys[i % keys.Length]);
        }
    }
}
