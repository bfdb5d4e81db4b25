using System.Text.Json;
using System.Text.Json.Nodes;

namespace ShardConsole.Bench.RealSize;

/// <summary>Uses a control plane as its operator would: with default settings, the manual's policy and REST.</summary>
internal sealed class Operator(ConsoleClient client) : IDisposable
{
    /// <summary>The stated CPU capacity of a server. It leaves the machine room for the clients.</summary>
    public const int Millicores = 400;

    private const string Reason = "benchmark";

    /// <summary>The time that a control plane gets to measure new data before the first step.</summary>
    public static readonly TimeSpan LeadIn = TimeSpan.FromSeconds(60);

    public string Folder => client.Folder;

    public static async Task<Operator> StartAsync(Checkout checkout, string[] flags, TextWriter log, Cleanup cleanup)
    {
        var port = Peer.FreePorts(1)[0];
        var folder = Path.Combine(Peer.Folder, $"console-{port}");
        string[] command = ["dotnet", checkout.ControlPlane, "--data", folder, "--port", $"{port}", "--node-cpu", $"{Millicores}"];
        Environment.SetEnvironmentVariable("SHARDCONSOLE_LocalCluster__AgentPath", Peer.NativeNode);
        var client = await ConsoleClient.StartAsync(
            [.. command, .. flags], folder, TimeProvider.System, p => cleanup.Add(p), log.WriteLine);
        await checkout.ApplyPolicyAsync(client);
        return cleanup.Add(new Operator(client));
    }

    public async Task<JsonNode> GetAsync(string route) => (await client.GetAsync($"/api/v1/{route}")).Deserialize<JsonNode>()!;

    public Task<JsonElement> PostAsync(string route, object? body = null) =>
        client.PostAsync($"/api/v1/{route}", body ?? new { reason = Reason });

    public async Task<List<JsonNode>> PlansAsync(params string[] states) =>
        [.. (await GetAsync("plans"))["items"]!.AsArray().OfType<JsonNode>().Where(plan => states.Contains($"{plan["state"]}"))];

    /// <summary>Waits for the proposal whose reason begins with a word, and returns its id.</summary>
    public async Task<string> ProposalAsync(string word)
    {
        JsonNode? found = null;
        bool Matches(JsonNode plan) => $"{plan["reason"]}".StartsWith(word, StringComparison.Ordinal);
        await Until.TrueAsync($"a plan says \"{word}\"", async () => (found = (await PlansAsync("Proposed")).Find(Matches)) is not null);
        return $"{found!["id"]}";
    }

    /// <summary>Proposes to move a key's slot, and returns the plan's id.</summary>
    public async Task<string> ProposeMoveAsync(string key, Server target) =>
        $"{(await PostAsync("plans/move", new { keys = new[] { key }, to = target.Name, reason = Reason })).GetProperty("id")}";

    /// <summary>Approves a plan, and waits until its slots have moved.</summary>
    public async Task<Moved> RunAsync(string id)
    {
        var promised = (await GetAsync($"plans/{id}"))["summary"]!;
        await PostAsync($"plans/{id}/approve");
        await Until.TrueAsync($"plan {id} is done", async () =>
        {
            var plan = await GetAsync($"plans/{id}");
            var (state, harm) = ($"{plan["summary"]!["state"]}", plan["summary"]!["harm"]);
            if (harm is not null || state is not ("Approved" or "Scheduled" or "Running" or "Done"))
            {
                throw new InvalidOperationException($"Plan {id} is {state}: {harm} {plan["log"]!.AsArray()[^1]!.ToJsonString()}");
            }

            return state == "Done";
        });
        return new Moved((long?)promised["bytes"], (double?)promised["seconds"], (double?)promised["expectedStallMs"]);
    }

    /// <summary>Ends the rollback windows of our nodes, in which a segment cannot move again.</summary>
    public async Task FinishMigrationsAsync(string plan)
    {
        foreach (var move in (await GetAsync($"plans/{plan}"))["moves"]!.AsArray())
        {
            try
            {
                await PostAsync($"migrations/{move!["migrationId"]}/finish");
            }
            catch (InvalidOperationException e) when (e.Message.Contains("too-late", StringComparison.Ordinal))
            {
                // The window has ended already.
            }
        }

        await Task.Delay(TimeSpan.FromSeconds(10));
    }

    public void Dispose() => client.Dispose();
}
