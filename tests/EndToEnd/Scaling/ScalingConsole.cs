using System.Text.Json;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Scaling;

/// <summary>A control plane that may resize its cluster, and approves every resize. Sizes are set through its limits.</summary>
internal sealed class ScalingConsole(ConsoleProcess process, RestClient rest) : IAsyncDisposable
{
    private readonly HashSet<string> seen = [];
    private string evidence = "";

    public ConsoleProcess Process => process;

    public RestClient Rest => rest;

    public static async Task<ScalingConsole> StartAsync(Dictionary<string, string> environment, params string[] flags)
    {
        environment.TryAdd("SHARDCONSOLE_Redis__PollMs", "1000");
        environment.TryAdd("SHARDCONSOLE_Intake__LiveSeconds", "2");
        var process = await ConsoleProcess.StartAsync(environment, ["--allow-scaling", "--scale-in", .. flags]);
        var rest = await RestClient.SignInAsync(process);
        string[] kinds = ["resize"];
        await rest.PutAsync(
            "/api/v1/policies/resizes",
            new { enabled = true, maxMoves = 1024, maxBytes = 1L << 40, minConfidence = 0, minGainMinutes = 0, kinds });
        return new ScalingConsole(process, rest);
    }

    public Task LimitAsync(int fewest, int most) =>
        rest.PutAsync("/api/v1/settings", new { minPrimaries = fewest, maxPrimaries = most, reason = "test" });

    /// <summary>Asks for a size, and expects the next resize to succeed.</summary>
    public async Task ResizeAsync(int primaries)
    {
        await LimitAsync(primaries, primaries);
        await DoneAsync();
    }

    public async Task DoneAsync() => Assert.True(await EndAsync() is ("Done", _), $"{evidence}\n{process.Output}");

    /// <summary>Waits until a resize is proposed whose reason contains a text, and returns its id.</summary>
    public Task<string> ProposedAsync(string text) => Eventually.ValueAsync($"a resize says \"{text}\"", async () =>
        (await rest.GetAsync("/api/v1/plans?limit=200")).GetProperty("items").EnumerateArray()
            .Where(plan => Text(plan, "state") == "Proposed" && Text(plan, "reason").Contains(text, StringComparison.Ordinal))
            .Select(plan => Text(plan, "id")).FirstOrDefault());

    /// <summary>Approves the scale-out that waits for a person after a failure.</summary>
    public async Task RetryAsync() => Assert.True(await rest.ApproveAsync(await ProposedAsync("no policy will")));

    /// <summary>Waits for the next resize to fail, and returns the reason.</summary>
    public async Task<string> FailureAsync()
    {
        var (state, reason) = await EndAsync();
        Assert.True(state == "Failed", $"{evidence}\n{process.Output}");
        return reason;
    }

    /// <summary>Waits for the next resize to end.</summary>
    public async Task<(string State, string Reason)> EndAsync()
    {
        var (id, log) = await UntilAsync("the resize has ended", log => log.Exists(entry => entry.State is "Done" or "Failed" or "Halted"));
        seen.Add(id);
        return log.Find(entry => entry.State is "Done" or "Failed" or "Halted");
    }

    /// <summary>Waits until the next resize has entered a step.</summary>
    public Task StepAsync(string step) => UntilAsync($"the resize is {step}", log => log.Exists(entry =>
        entry.Reason.StartsWith(step, StringComparison.Ordinal) || entry.State is "Failed" or "Done"));

    /// <summary>Waits until the cluster has an alert that contains a text.</summary>
    public Task AlertAsync(string text) => ShowsAsync("/api/v1/cluster", text);

    public Task ShowsAsync(string path, string text) => Eventually.TrueAsync(
        $"{path} says \"{text}\"", async () => (evidence = (await rest.GetAsync(path)).ToString()).Contains(text, StringComparison.Ordinal),
        () => $"{evidence[..Math.Min(evidence.Length, 4000)]}\n{process.Output}");

    public Task LogsAsync(string text) => Eventually.TrueAsync(
        $"the log says \"{text}\"", () => Task.FromResult(process.Output.Contains(text, StringComparison.Ordinal)), () => process.Output);

    public async ValueTask DisposeAsync()
    {
        rest.Dispose();
        await process.DisposeAsync();
    }

    private static string Text(JsonElement item, string name) => item.GetProperty(name).GetString()!;

    private async Task<(string Id, List<(string State, string Reason)> Log)> UntilAsync(
        string what, Func<List<(string State, string Reason)>, bool> condition)
    {
        (string Id, List<(string State, string Reason)> Log) found = ("", []);
        await Eventually.TrueAsync(
            what,
            async () =>
            {
                var plans = (await rest.GetAsync("/api/v1/plans?limit=200")).GetProperty("items").EnumerateArray().ToList();
                var id = plans.Where(plan => Text(plan, "kind") == "resize" && Text(plan, "decidedBy") is not null)
                    .Select(plan => Text(plan, "id")).LastOrDefault(id => !seen.Contains(id));
                found = id is null ? ("", []) : (id, [.. (await rest.GetAsync($"/api/v1/plans/{id}")).GetProperty("log").EnumerateArray()
                    .Select(entry => (Text(entry, "state"), Text(entry, "reason")))]);
                evidence = string.Join(
                    '\n', [.. plans.Select(plan => $"{Text(plan, "state")} {Text(plan, "reason")}"), .. found.Log.Select(e => $"{e}")]);
                return condition(found.Log);
            },
            () => $"{evidence}\n{process.Output}");
        return found;
    }
}
