using System.Globalization;
using System.Text.Json;

namespace ShardConsole.Bench;

/// <summary>One cluster with its control plane, on which the loop runs: warmed up, given its history, sent the replay.</summary>
internal sealed class LoopCluster : IDisposable
{
    /// <summary>Part of the threshold under which a shard counts as at rest.</summary>
    private const double RestShare = 0.5;

    private readonly string program;
    private readonly TimeProvider time;
    private readonly LoopHistory history;

    private LoopCluster(string program, ConsoleClient console, IReadOnlyList<string> endpoints, LoopHistory history, TimeProvider time) =>
        (this.program, Console, Endpoints, this.history, this.time) = (program, console, endpoints, history, time);

    /// <summary>Its control plane.</summary>
    public ConsoleClient Console { get; }

    /// <summary>Where its nodes listen to clients.</summary>
    public IReadOnlyList<string> Endpoints { get; }

    /// <summary>Starts it in a folder of its own and waits until its nodes report.</summary>
    public static async Task<LoopCluster> StartAsync(string program, LoopSettings settings, LoopHistory history, string name, TimeProvider time)
    {
        var console = await ConsoleClient.StartAsync(
            program,
            Path.Combine(Peer.Folder, name),
            ["--clock", Text(settings.Clock), "--node-cpu", Text(settings.NodeCpu), "--threshold", "250", "--quantile", Text(settings.Quantile), "--horizon-hours", Text(settings.Horizon)],
            time);
        return new LoopCluster(program, console, await WaitForNodesAsync(console, time), history, time);
    }

    /// <summary>
    /// Sends the end of the history three times at the replay's peak rate, and returns the mean shard's load at that rate, millicores.
    /// The cost of a request falls as the rate rises, so it cannot be extrapolated from another rate.
    /// </summary>
    public async Task<double> WarmUpAsync(LoopSettings settings)
    {
        long Pass() => Replay(settings, history.WarmUpFrom, settings.From, history.WarmUpSpeed, verify: false).GetProperty("requests").GetInt64();

        // Not measured: the nodes are still compiling.
        Pass();
        var passes = Task.Run(() => Pass() + Pass());
        var looks = new List<LoopLook>();
        await LoopLook.WatchAsync(Console, passes, looks, time);
        var cpuMs = looks.Zip(looks.Skip(1), (last, look) => (look.At - last.At) * look.Shards.Values.Average()).Sum();
        return cpuMs / await passes * history.PeakPerSecond * settings.Amplify * settings.Clock;
    }

    /// <summary>
    /// Waits until what the warm-up was is no load of the present any more: plans answer load that is measured and was not forecast, and this one is over.
    /// </summary>
    public async Task RestAsync(double threshold)
    {
        var started = time.GetTimestamp();
        while ((await Console.GetAsync("/api/v1/shards")).EnumerateArray().Any(s => s.GetProperty("now").GetDouble() > RestShare * threshold))
        {
            if (time.GetElapsedTime(started) > TimeSpan.FromMinutes(5))
            {
                throw new InvalidOperationException("The cluster's load did not fade within five minutes of the warm-up's end.");
            }

            await Task.Delay(500);
        }
    }

    /// <summary>Imports the history so that it ends now, over what the warm-up left there, and forecasts.</summary>
    public async Task ImportAsync(LoopSettings settings)
    {
        var uploaded = await Console.UploadAsync(
            $"/api/v1/query-logs?fileName=history.csv.gz&shift=EndNow&overMeasured=true&amplify={settings.Amplify}&spread={Text(settings.Spread)}&writeShare={Text(settings.WriteShare)}",
            history.Path);
        var id = uploaded.GetProperty("id").GetString()!;
        var started = time.GetTimestamp();
        while (time.GetElapsedTime(started) < TimeSpan.FromMinutes(3))
        {
            var logs = await Console.GetAsync("/api/v1/query-logs");
            var row = (logs.ValueKind == JsonValueKind.Array ? logs : logs.GetProperty("items")).EnumerateArray().First(r => r.GetProperty("id").ToString() == id);
            switch (row.GetProperty("state").GetString())
            {
                case "done":
                    await Console.PostAsync("/api/v1/forecasts", new { });
                    return;
                case "failed":
                    throw new InvalidOperationException($"The import failed: {row.GetProperty("error")}");
            }

            await Task.Delay(200);
        }

        throw new InvalidOperationException("The import did not end within three minutes.");
    }

    /// <summary>Model time now.</summary>
    public async Task<DateTimeOffset> NowAsync() => (await Console.GetAsync("/api/v1/cluster")).GetProperty("now").GetDateTimeOffset();

    /// <summary>The fleet's measured load and what is forecast, in words: whether history is priced as the replay will be.</summary>
    public async Task<string> LevelsAsync()
    {
        var fleet = (await Console.GetAsync("/api/v1/overview")).GetProperty("fleet");
        IEnumerable<string> Values(string name) => fleet.GetProperty(name).EnumerateArray().Where(v => v.ValueKind == JsonValueKind.Number)
            .Select(v => v.GetDouble().ToString("0", CultureInfo.InvariantCulture));
        return $"measured {string.Join(' ', Values("measured").TakeLast(12))}, forecast {string.Join(' ', Values("q50").Take(12))}, q90 {string.Join(' ', Values("q90").Take(12))}";
    }

    /// <summary>Sends a log to the nodes; answers its report.</summary>
    public JsonElement Replay(LoopSettings settings, DateTimeOffset from, DateTimeOffset to, double speedUp, bool verify)
    {
        string[] arguments =
        [
            "replay", settings.Log, "--speed-up", Text(speedUp), "--amplify", Text(settings.Amplify), "--spread", Text(settings.Spread), "--write-share", Text(settings.WriteShare), "--json",
            "--overwrite", .. Endpoints.SelectMany(e => new[] { "--endpoint", e }),
            "--from", from.ToString("O", CultureInfo.InvariantCulture), "--to", to.ToString("O", CultureInfo.InvariantCulture),
            .. verify ? Array.Empty<string>() : ["--no-verify"],
        ];
        var output = Peer.Run(program, arguments, acceptFailure: true);
        var json = output.Split('\n').LastOrDefault(l => l.StartsWith('{')) ?? throw new InvalidOperationException($"The replay printed no report: {output}");
        return JsonSerializer.Deserialize<JsonElement>(json);
    }

    /// <inheritdoc/>
    public void Dispose() => Console.Dispose();

    private static async Task<IReadOnlyList<string>> WaitForNodesAsync(ConsoleClient console, TimeProvider time)
    {
        var started = time.GetTimestamp();
        while (true)
        {
            var nodes = await console.GetAsync("/api/v1/nodes");
            var shards = await console.GetAsync("/api/v1/shards");
            if (nodes.GetArrayLength() > 0 && shards.GetArrayLength() > 0 && shards.EnumerateArray().All(s => s.GetProperty("now").ValueKind == JsonValueKind.Number))
            {
                break;
            }

            if (time.GetElapsedTime(started) > TimeSpan.FromMinutes(2))
            {
                throw new InvalidOperationException("The local cluster did not report within two minutes.");
            }

            await Task.Delay(500);
        }

        var file = JsonSerializer.Deserialize<JsonElement>(await File.ReadAllTextAsync(Path.Combine(console.Folder, "local-cluster.json")));
        return [.. file.GetProperty("nodes").EnumerateArray().Select(n => $"127.0.0.1:{n.GetProperty("clientPort").GetInt32()}")];
    }

    private static string Text(double value) => value.ToString(CultureInfo.InvariantCulture);
}
