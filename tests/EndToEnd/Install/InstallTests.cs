using System.Text.Json;
using System.Text.RegularExpressions;
using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.EndToEnd.Install;

/// <summary>The tool package and the published folder work from any folder, without the checkout.</summary>
[Trait("Tier", "Slow")]
[Collection(typeof(InstallationCollection))]
public sealed partial class InstallTests(Installation installation)
{
    private static readonly string[] AnyPorts = ["--port", "0", "--base-port", "0"];

    private readonly string folder = installation.NewFolder();

    [Theory]
    [InlineData(InstallKind.Tool, Traits = ["Job", "Long"])]
    [InlineData(InstallKind.Archive)]
    public async Task An_imported_log_is_forecast_and_a_planned_move_loses_no_write(InstallKind kind)
    {
        // Only the sharding threshold causes a plan, and the forecast is used however much this machine's load adds to its error.
        string[] command = [installation.Command(kind), .. AnyPorts, "--node-cpu", "1000000", "--shards-per-node", "2"];
        using var program = Installation.Start(
            folder, command, new() { ["SHARDCONSOLE_Scoring__MostVague"] = "0", [ConsoleProcess.Segments] = "128" });
        using var console = await ConsoleSession.OpenAsync(program);
        await program.UntilAsync("load reports", async () => (await console.OfAllShardsAsync("now")).Count > 0);
        var keys = await KeysOfOneShardAsync(console);
        await (kind == InstallKind.Tool ? ImportAsync(kind, WriteLog(keys)) : UploadAsync(program, console, WriteLog(keys)));
        var writer = LoadWriter.Start(ClientPorts(), keys, writers: 1);
        await writer.WaitForMoreAsync(100);
        await program.UntilAsync("the limits", async () =>
            (await console.SendAsync(HttpMethod.Patch, "limits", new { cutOverLimitMs = 10_000 })).ValueKind == JsonValueKind.Object);

        await program.UntilAsync("a committed move", () => HasMovedOrPlanAsync(console));

        await writer.WaitForMoreAsync(100);
        await writer.StopAndVerifyAsync();
        Assert.True((await console.SendAsync(HttpMethod.Get, "forecasts/horizons")).GetProperty("daysSeen").GetDouble() > 2);
        Assert.Equal(0, await program.StopAsync());
    }

    [Theory]
    [InlineData(InstallKind.Tool)]
    [InlineData(InstallKind.Published, Traits = ["Job", "Long"])]
    public async Task The_demo_generates_load_and_serves_the_console_with_its_assets(InstallKind kind)
    {
        using var program = installation.Start(kind, folder, ["--demo", .. AnyPorts]);
        using var console = await ConsoleSession.OpenAsync(program);

        var linked = Asset().Matches(await console.Http.GetStringAsync("/")).Select(match => match.Groups[1].Value).ToList();
        Assert.Contains("_framework/blazor.web.js", linked);
        string[] loadedLater = ["fonts/inter.woff2", "_content/Vizor.ECharts/js/vizor-echarts-bundle-min.js", "swagger/v1/swagger.json"];
        await Assert.AllAsync(linked.Concat(loadedLater), async asset =>
        {
            using var response = await console.Http.GetAsync(asset);
            Assert.NotEmpty(await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync());
            Assert.NotEqual("text/html", response.Content.Headers.ContentType?.MediaType);
        });
        await program.UntilAsync("the demo's keys", async () => (await console.OfAllShardsAsync("keys")).Sum() > 0);

        Assert.True(Directory.Exists(Path.Combine(folder, "data", "demo")));
        Assert.Equal(0, await program.StopAsync());
    }

    [Fact]
    [Trait("Job", "Long")]
    public async Task The_demo_on_Valkey_measures_three_primaries_and_stops_them()
    {
        File.CreateSymbolicLink(Path.Combine(folder, "valkey-server"), EnginePrograms.Require(Engine.Valkey));
        string[] command = [installation.Command(InstallKind.Tool), "--demo", "--fleet", "redis", "--port", "0"];

        // The block covers the three client ports, and their bus ports 100 above.
        var first = FreePorts.Take(104)[0];
        command = [.. command, "--base-port", $"{first}"];
        using var program = Installation.Start(folder, command, new() { ["SHARDCONSOLE_Demo__Days"] = "1" });
        using var console = await ConsoleSession.OpenAsync(program);

        await program.UntilAsync("keys on all primaries", async () => await console.OfAllShardsAsync("keys") is [> 0, > 0, > 0]);

        using var third = await RespConnection.OpenAsync(first + 3);
        Assert.Contains($":{first + 3}@{first + 103}", (await third.ExecuteAsync("CLUSTER", "NODES")).Text, StringComparison.Ordinal);
        var servers = Directory.GetFiles(folder, "pid", SearchOption.AllDirectories).Select(f => File.ReadLines(f).First()).ToList();
        Assert.Equal((3, 0), (servers.Count, await program.StopAsync()));
        Assert.DoesNotContain(servers, id => Directory.Exists($"/proc/{id}"));
    }

    [Theory]
    [InlineData(InstallKind.Tool)]
    [InlineData(InstallKind.Published)]
    [InlineData(InstallKind.Archive)]
    public async Task The_node_command_becomes_the_node_and_stops_cleanly_on_SIGTERM(InstallKind kind)
    {
        var ports = FreePorts.Take(4);
        using var node = installation.Start(kind, folder, ["node", .. NodeProcess.Flags("n1", ports, "a földer")]);
        using var client = new ShardedClient([ports[0]]);

        await node.UntilAsync("a write", async () => (await client.TryAsync("SET", "a", "1")).Fate == Fate.Replied);

        Assert.Equal("1", (await client.RepeatAsync("GET", "a")).Text);
        Assert.Equal("1", (await client.RepeatAsync("EVAL", "return redis.call('GET', KEYS[1])", "1", "a")).Text);
        Assert.Equal($"{node.Id}", File.ReadLines(Path.Combine(folder, "a földer.pid")).First());
        var command = File.ReadAllText($"/proc/{node.Id}/cmdline").Split('\0');
        if (kind == InstallKind.Archive && NodeProcess.Native is not null)
        {
            var build = System.Runtime.Intrinsics.X86.Avx2.IsSupported ? "node-avx2" : "node";
            Assert.Equal($"{installation.Command(kind)}-{build}", command[0]);
        }
        else
        {
            Assert.Contains("QuickJit\": false", File.ReadAllText(Path.ChangeExtension(command[1], ".runtimeconfig.json")));
        }

        Assert.Equal(0, await node.StopAsync());
    }

    [Theory]
    [InlineData("node --client-port 70000", "--client-port 70000 is outside 1..65535.")]
    [InlineData("--port 0 node", "\"node\" has to be the first argument: shardconsole node [options].")]
    public async Task A_wrong_node_command_is_one_line_and_exit_code_2(string arguments, string line)
    {
        using var program = installation.Start(InstallKind.Tool, folder, arguments.Split(' '));

        Assert.Equal((2, line), (await program.WaitForExitAsync(), program.Output));
    }

    [Theory]
    [InlineData(InstallKind.Tool, "--version")]
    [InlineData(InstallKind.Published, "node --version")]
    public async Task The_version_names_the_commit(InstallKind kind, string arguments)
    {
        using var program = installation.Start(kind, folder, arguments.Split(' '));

        Assert.Equal(0, await program.WaitForExitAsync());
        Assert.Matches($@"^\d+\.\d+\.\d+\+{installation.Commit}$", program.Output);
    }

    [Theory]
    [InlineData("ShardConsole.NodeAgent.dll", "--port 0 --base-port 0")]
    [InlineData("ShardConsole.NodeAgent.runtimeconfig.json", "node --version")]
    public async Task A_missing_node_program_is_one_line_and_exit_code_2(string file, string arguments)
    {
        var (command, copy) = (installation.Command(InstallKind.Published), installation.NewFolder());
        await RunningProgram.RunAsync(installation.Published, "cp", "-r", ".", copy);
        File.Delete(Path.Combine(copy, file));

        using var program = Installation.Start(folder, [Path.Combine(copy, Path.GetFileName(command)), .. arguments.Split(' ')], []);

        Assert.Equal(2, await program.WaitForExitAsync());
        Assert.StartsWith($"The node program is missing: there is no file {Path.Combine(copy, file)}.", Assert.Single(program.Lines));
    }

    /// <summary>One key in each of twelve segments.</summary>
    private static async Task<List<string>> KeysOfOneShardAsync(ConsoleSession console)
    {
        var map = await console.SendAsync(HttpMethod.Get, "map");
        var owners = map.GetProperty("owners").EnumerateArray().Select(owner => owner.GetString()).ToList();
        var segments = Enumerable.Range(0, owners.Count).Where(segment => owners[segment] == owners[0]).Take(12);
        return [.. segments.SelectMany(segment => Keys.In(new SegmentId((ushort)segment), owners.Count, 1, "user"))];
    }

    /// <summary>True once a segment has moved. Otherwise plans again, since newer load can invalidate a plan.</summary>
    private static async Task<bool> HasMovedOrPlanAsync(ConsoleSession console)
    {
        if ((await console.ListAsync("migrations?limit=200")).Exists(Operator.HasMoved))
        {
            return true;
        }

        if ((await console.ListAsync("plans")).Exists(plan => plan.GetProperty("state").GetString() is "Approved" or "Running"))
        {
            return false;
        }

        await console.SendAsync(HttpMethod.Post, "forecasts", new { });
        if (await console.OfAllShardsAsync("peak") is not { Count: > 0 } peaks)
        {
            return false;
        }

        // So far below the hot shard's peak that even an uncertain forecast exceeds it. The other five shards have room.
        var threshold = 0.3 * peaks.Max();
        if (threshold < 1)
        {
            // The forecast that includes the import has not been scored yet.
            return false;
        }

        await console.SendAsync(HttpMethod.Put, "settings", new { thresholdMillicores = threshold, reason = "test" });
        await console.SendAsync(HttpMethod.Post, "plans", new { });
        foreach (var plan in await console.ListAsync("plans?state=proposed&limit=1"))
        {
            await console.SendAsync(HttpMethod.Post, $"plans/{plan.GetProperty("id")}/approve", new { reason = "test" });
        }

        return false;
    }

    private async Task ImportAsync(InstallKind kind, string log)
    {
        using var import = installation.Start(kind, folder, "import", log, "--shift", "EndNow", "--over-measured", "--amplify", "100000");
        Assert.True(await import.WaitForExitAsync() == 0, import.Output);
    }

    private async Task UploadAsync(RunningProgram program, ConsoleSession console, string log)
    {
        using var content = new ByteArrayContent(await File.ReadAllBytesAsync(Path.Combine(folder, log)));
        content.Headers.ContentType = new("application/octet-stream");
        const string Route = "api/v1/query-logs?fileName=log.csv&shift=EndNow&overMeasured=true&amplify=100000";
        using var response = await console.Http.PostAsync(Route, content);
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
        async Task<string?> StateAsync() => (await console.ListAsync("query-logs"))[0].GetProperty("state").GetString();
        await program.UntilAsync("the import", async () => await StateAsync() is "done" or "failed");
        Assert.Equal("done", await StateAsync());
    }

    private List<int> ClientPorts()
    {
        var cluster = JsonSerializer.Deserialize<JsonElement>(File.ReadAllText(Path.Combine(folder, "data", "local-cluster.json")));
        return [.. cluster.GetProperty("nodes").EnumerateArray().Select(node => node.GetProperty("clientPort").GetInt32())];
    }

    /// <summary>Three days of a noisy daily cycle that ends in its trough, so only the forecast shows the peak.</summary>
    private string WriteLog(List<string> keys)
    {
        const int Day = 24 * 60 * 60;
        var random = new Random(7);
        var begin = new DateTimeOffset(2026, 1, 5, 0, 0, 0, TimeSpan.Zero);
        var rows = Enumerable.Range(0, 3 * Day / 3).Select(step => 3 * step)
            .Where(second => random.NextDouble() < 0.5 - (0.4 * Math.Cos(2 * Math.PI * second / Day)))
            .Select((second, row) => $"{begin.AddSeconds(second):s}Z,{keys[row % keys.Count]},GET");
        File.WriteAllLines(Path.Combine(folder, "log.csv"), rows.Prepend("timestamp,key,op"));
        return "log.csv";
    }

    [GeneratedRegex(@"(?:src|href)=""([^""]+\.(?:js|css|svg))""")]
    private static partial Regex Asset();
}
