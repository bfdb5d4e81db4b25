using System.Collections.Concurrent;
using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Install;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.EndToEnd.Scaling;

/// <summary>The real program asks the owner of a real cluster for resizes, with no right beyond watching.</summary>
public sealed class OwnerResizeTests
{
    private const string Watcher = "user watcher on nopass -@all +ping +info +cluster|info +cluster|nodes "
        + "+cluster|countkeysinslot +config|get";

    [Fact]
    [Trait("Tier", "Slow")]
    [Trait("Job", "Long")]
    public async Task The_redis_cli_example_resizes_Redis_7_under_writes_and_a_kill_does_not_repeat_it()
    {
        await using var cluster = await EngineCluster.StartAsync(Engine.Redis7, [Watcher]);
        await using var pool = new ServerPool(() => new EngineServer(Engine.Redis7, Watcher));
        await using var writer = new ClusterWriter(cluster.A.Port);
        var folder = Directory.CreateTempSubdirectory("shardconsole-owner-");
        Dictionary<string, string> environment = new()
        {
            ["RESIZE_SEED"] = cluster.A.Name,
            ["RESIZE_DIR"] = folder.FullName,
            ["RESIZE_SERVERS"] = pool.Command,
            ["RESIZE_CLI"] = Path.Combine(Path.GetDirectoryName(EnginePrograms.Require(Engine.Redis7))!, "redis-cli"),
        };
        await using var console = await StartAsync(cluster, Path.Combine(Checkout.Root, "deploy/scaling/redis-cli-cluster"), environment);

        await console.LimitAsync(4, 4);
        await Eventually.TrueAsync("slots are moving", async () => (await cluster.A.NodesAsync()).Count(n => n.Slots.Count > 0) == 4);
        await console.Process.KillAndStartAsync();
        await console.DoneAsync();
        Assert.All(await cluster.A.NodesAsync(), node => Assert.InRange(node.Slots.Count, 4095, 4097));
        await console.ResizeAsync(3);

        Assert.Equal((3, 1), ((await cluster.A.NodesAsync()).Count, pool.Servers.Count));
        Assert.Empty(pool.Running);
        await writer.AssertNothingLostAsync();
        Assert.All(writer.Errors, error => Assert.Contains(": ASK ", error, StringComparison.Ordinal));
        Assert.False((await console.Rest.GetAsync("/api/v1/cluster")).GetProperty("halted").GetBoolean());
        folder.Delete(recursive: true);
    }

    [Fact]
    [Trait("Tier", "Soak")]
    public async Task A_command_that_misbehaves_ends_the_plan_with_its_reason_and_waits_for_a_person()
    {
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey, [Watcher]);
        async Task<string[]> OvershootAsync()
        {
            foreach (var first in new[] { 0, 100 })
            {
                var added = await cluster.AddAsync();
                await cluster.SettleAsync();
                await EngineCluster.MigrateAsync(cluster.A, added, SlotSet.Of(Enumerable.Range(first, 100)));
            }

            return [];
        }

        var never = new TaskCompletionSource<string[]>().Task;
        (string Reason, Func<Task<string[]>> Answer)[] cases =
        [
            ("exited with code 3: no quota. The cluster has 3 primaries", () => throw new InvalidOperationException("no quota")),
            ("so the resize command was killed", () => never),
            ("since the resize command was called", () => Task.FromResult<string[]>([])),
            ("The cluster has 5 primaries. The plan asked for 4", OvershootAsync),
        ];
        var calls = new ConcurrentQueue<string>();
        using var script = new ProvisionScript(words =>
        {
            calls.Enqueue(string.Join(' ', words));
            return cases[calls.Count - 1].Answer();
        });
        await using var console = await StartAsync(
            cluster, script.Command, new() { ["SHARDCONSOLE_Scaling__DeadlineSeconds"] = "30" }, "--clock", "60");

        await console.LimitAsync(4, 5);
        foreach (var (attempt, (reason, _)) in cases.Index())
        {
            // A policy repeats only a failure that left the cluster unchanged.
            await (attempt < 2 ? Task.CompletedTask : console.RetryAsync());
            Assert.Contains(reason, await console.FailureAsync(), StringComparison.Ordinal);
            await (attempt == 0 ? Task.CompletedTask : console.AlertAsync(reason));
        }

        Assert.Equal(Enumerable.Repeat("resize 4", cases.Length), calls);
    }

    private static Task<ScalingConsole> StartAsync(
        EngineCluster cluster, string command, Dictionary<string, string> environment, params string[] flags)
    {
        environment["SHARDCONSOLE_Redis__Password"] = "unused";
        return ScalingConsole.StartAsync(
            environment, ["--fleet", "redis", "--redis", cluster.A.Name, "--redis-user", "watcher", "--resize-command", command, .. flags]);
    }
}
