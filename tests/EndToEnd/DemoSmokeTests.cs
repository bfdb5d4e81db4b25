using System.Text;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Install;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Startup;

namespace ShardConsole.EndToEnd;

/// <summary>
/// The demo and the operator's commands, with nothing on the PATH. It runs the checkout's build without the Linux-only code, or, as it is,
/// the installed program that SHARDCONSOLE_TEST_PROGRAM names.
/// </summary>
[Trait("Tier", "Slow")]
[Trait("Job", "Long")]
public sealed class DemoSmokeTests : IAsyncDisposable
{
    private const string Listening = "Console at ";

    private static readonly string Key = "sck_" + new string('d', 64);
    private static readonly string? Installed = Environment.GetEnvironmentVariable("SHARDCONSOLE_TEST_PROGRAM");
    private static readonly string[] Command = Installed is null ? [Checkout.Dotnet, ConsoleProcess.Program] : [Installed];

    private readonly string folder = Directory.CreateTempSubdirectory("shardconsole demo ").FullName;
    private readonly Dictionary<string, string> variables = new()
    {
        ["PATH"] = "",
        [HostSystem.NoLinuxVariable] = Installed is null ? "1" : "0",
        ["SHARDCONSOLE_KEY"] = Key,
        ["SHARDCONSOLE_Security__AdminKey"] = Key,
        ["SHARDCONSOLE_Demo__Days"] = "1",
        ["SHARDCONSOLE_Demo__MeasureSeconds"] = "1",
        ["SHARDCONSOLE_Forecasting__TimeZone"] = "Europe/Berlin",

        // A light load and wide limits, so that no shard is too busy to take the test's segment.
        ["SHARDCONSOLE_Demo__BaseOpsPerSecond"] = "100",
        ["SHARDCONSOLE_Demo__MaxBandOpsPerSecond"] = "100",
        ["SHARDCONSOLE_Demo__KeysPerSegment"] = "2",
        ["SHARDCONSOLE_Scoring__ThresholdMillicores"] = "20000",
        ["SHARDCONSOLE_LocalCluster__NodeCpuMillicores"] = "100000",
    };

    private RunningProgram? demo;

    public async ValueTask DisposeAsync()
    {
        demo?.Dispose();
        await Teardown.DeleteAsync(folder);
    }

    [Fact]
    public async Task The_demo_forecasts_migrates_under_load_and_keeps_every_write_across_a_restart()
    {
        using var rest = await StartAsync();
        AssertEpollFollowsTheSwitch();
        var owners = await OwnersAsync(rest);
        var segments = Enumerable.Range(0, owners.Count).DistinctBy(segment => owners[segment]).Take(2).ToList();
        var keys = Enumerable.Range(0, int.MaxValue).Select(i => $"smoke:{i}")
            .Where(key => segments.Contains(Slot.Of(Encoding.ASCII.GetBytes(key)) * owners.Count / Slot.Count)).Take(20);
        var members = (await rest.GetAsync("/api/v1/members")).GetProperty("items").EnumerateArray();
        List<int> ports = [.. members.Select(member => new Uri($"tcp://{member.GetProperty("address")}").Port)];
        var load = LoadWriter.Start(ports, keys, writers: 1);
        await load.WaitForMoreAsync(40);

        await rest.PatchAsync("/api/v1/limits", new { cutOverLimitMs = 10_000 });
        var plan = await Eventually.ValueAsync("a plan is approved", async () =>
        {
            var id = (await rest.PostAsync("/api/v1/plans", new { segments, together = true })).GetProperty("id").GetString()!;
            return await rest.ApproveAsync(id) ? id : null;
        });
        await RunAsync("plans", "show", plan, "--wait");
        await load.WaitForMoreAsync(40);
        await load.StopAndVerifyAsync();
        await demo!.UntilAsync("a forecast", () => Task.FromResult(demo.Output.Contains("forecast is ready", StringComparison.Ordinal)));
        await RunAsync("backup", "demo.backup");

        await StopAsync();
        using var restarted = await StartAsync();

        await load.StopAndVerifyAsync();
        var moved = await OwnersAsync(restarted);
        Assert.Equal(moved[segments[0]], moved[segments[1]]);
        Assert.Equal("Done", (await restarted.GetAsync($"/api/v1/plans/{plan}")).GetProperty("summary").GetProperty("state").GetString());
        using var client = new ShardedClient(ports);
        Assert.Equal("Lua", (await client.RepeatAsync("EVAL", "return ARGV[1]", "0", "Lua")).Text);
    }

    private static async Task<List<string?>> OwnersAsync(RestClient rest) =>
        [.. (await rest.GetAsync("/api/v1/map")).GetProperty("owners").EnumerateArray().Select(owner => owner.GetString())];

    private async Task<RestClient> StartAsync()
    {
        var program = demo = new RunningProgram(folder, [.. Command, "--demo", "--port", "0", "--base-port", "0"], variables);
        string? Address() =>
            program.Lines.FirstOrDefault(line => line.StartsWith(Listening, StringComparison.Ordinal))?[Listening.Length..];
        await program.UntilAsync(
            "the cluster serves",
            () => Task.FromResult(Address() is not null && program.Output.Contains("Every shard has a leader", StringComparison.Ordinal)));
        variables["SHARDCONSOLE_URL"] = Address()!;
        return RestClient.WithKey(new Uri(Address()!), Key);
    }

    // Windows has no SIGTERM, so there the restart follows a crash.
    private async Task StopAsync()
    {
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(0, await demo!.StopAsync());
        }

        demo!.Dispose();
        demo = null;
    }

    private async Task RunAsync(params string[] arguments)
    {
        using var command = new RunningProgram(folder, [.. Command, .. arguments], variables);
        Assert.True(await command.WaitForExitAsync() == 0, $"{arguments[0]} failed:\n{command.Output}\n{demo!.Output}");
    }

    // The node's own transport has threads named "clients N".
    private void AssertEpollFollowsTheSwitch()
    {
        if (HostSystem.IsLinux)
        {
            var node = File.ReadAllText(Path.Combine(folder, "data", "demo", "nodes", "n1.pid")).Trim();
            Assert.Equal(Installed is not null, Directory.GetDirectories($"/proc/{node}/task").Any(IsClientThread));
        }
    }

    private static bool IsClientThread(string task)
    {
        try
        {
            return File.ReadAllText(Path.Combine(task, "comm")).StartsWith("clients ", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            // The thread has ended.
            return false;
        }
    }
}
