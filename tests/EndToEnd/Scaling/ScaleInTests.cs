using System.Text.Json;
using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Install;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.EndToEnd.Scaling;

/// <summary>What a scale-in has to know about real servers, and to do for their clients.</summary>
[Trait("Tier", "Slow")]
public sealed class ScaleInTests
{
    [Fact]
    public async Task Neither_the_advice_nor_the_cluster_shrinks_while_a_primary_is_not_measured()
    {
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey, ["maxmemory 30mb"]);
        await using var pool = new ServerPool(() => throw new InvalidOperationException("No server is needed."));
        var handed = await cluster.AddAsync();
        await cluster.SettleAsync();
        await EngineCluster.MigrateAsync(cluster.A, handed, SlotSet.Of(Enumerable.Range(0, 2048)));
        foreach (var first in (int[])[0, 2048, 6000, 12_000])
        {
            await cluster.FillAsync(Enumerable.Range(0, 60).Select(i => first + (32 * i)), keysPerSlot: 32, valueBytes: 8000);
        }

        // The first report of the load comes long after the first poll.
        await using var console = await ScalingConsole.StartAsync(
            new() { ["SHARDCONSOLE_Redis__PollMs"] = "10000" }, "--fleet", "redis", "--redis", cluster.A.Name,
            "--provision-command", pool.Command, "--handed-over", handed.Name, "--max-primaries", "3", "--clock", "60");
        async Task<JsonElement> HourAsync() => (await console.Rest.GetAsync("/api/v1/capacity")).GetProperty("needed")[0];
        await console.ShowsAsync("/api/v1/capacity", "limited by memory");
        Assert.DoesNotContain("\"resize\":{", (await console.Rest.GetAsync("/api/v1/plans")).ToString(), StringComparison.Ordinal);
        var before = (await HourAsync()).GetProperty("primaries").GetInt32();

        await Task.WhenAll(cluster.B.RunAsync("ACL SETUSER default -info"), cluster.C.RunAsync("ACL SETUSER default -info"));
        await console.ShowsAsync("/api/v1/capacity", "is down");

        // A changed setting makes the next report a new one.
        await console.LimitAsync(3, 4);
        var hour = await HourAsync();
        Assert.Equal((4, 4, 4), (before, hour.GetProperty("primaries").GetInt32(), hour.GetProperty("advised").GetInt32()));
    }

    [Fact]
    [Trait("Job", "Long")]
    public async Task A_drained_server_redirects_a_client_that_was_idle()
    {
        await using var scene = await ScalingScene.StartAsync(Engine.Valkey);
        await scene.Console.ResizeAsync(4);
        var added = scene.Pool.Running.Single();
        var key = EngineCluster.Key((await added.NodesAsync()).Single(node => node.IsSelf).Slots.Slots.First());
        using (var idle = await added.ConnectAsync())
        {
            await scene.Console.LimitAsync(3, 3);
            await scene.Console.StepAsync("removing");

            // The server's uptime is the clock.
            async Task<long> UptimeAsync() => (await added.InfoAsync("server")).Number("uptime_in_seconds");
            var drainedAt = await UptimeAsync();
            await Eventually.TrueAsync("the client's interval is over", async () => !added.IsUp || await UptimeAsync() > drainedAt + 15);
            Assert.StartsWith("MOVED", (await idle.ExecuteAsync("GET", key)).Text, StringComparison.Ordinal);
        }

        await scene.Console.DoneAsync();
        await scene.AssertUnharmedAsync();
    }

    [Fact]
    public async Task The_example_command_stops_every_server_although_one_cannot_be_removed()
    {
        var folder = Directory.CreateTempSubdirectory("shardconsole-servers-").FullName;
        var (servers, programs) = (Path.Combine(folder, "servers"), Directory.CreateDirectory(Path.Combine(folder, "bin")).FullName);
        Array.ForEach(["1", "2", "3"], port => Directory.CreateDirectory(Path.Combine(servers, port)));
        await File.WriteAllTextAsync(Path.Combine(programs, "rm"), "#!/bin/sh\ncase $2 in */1) exit 1 ;; esac\nexec /bin/rm \"$@\"\n");
        await RunningProgram.RunAsync(programs, "chmod", "+x", "rm");

        using var stop = new RunningProgram(Checkout.Root, [
            "env", $"SERVERS_DIR={servers}", $"PATH={programs}:{Environment.GetEnvironmentVariable("PATH")}",
            "deploy/scaling/local-servers", "stop", "127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"]);

        Assert.Equal(1, await stop.WaitForExitAsync());
        Assert.Equal(["1"], Directory.GetDirectories(servers).Select(Path.GetFileName));
        Directory.Delete(folder, recursive: true);
    }
}
