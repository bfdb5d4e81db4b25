using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Scaling;

[Trait("Tier", "Slow")]
public sealed class BadProvisionerTests
{
    // One control plane meets them all. Its fast clock shortens the pauses between attempts. From the fifth failure on, a person approves.
    [Fact]
    [Trait("Job", "Long")]
    public async Task A_bad_delivery_stops_the_plan_with_its_reason_and_only_empty_servers_are_stopped()
    {
        await using var scene = await ScalingScene.StartAsync(
            Engine.Valkey, environment: new() { ["SHARDCONSOLE_Scaling__DeadlineSeconds"] = "20" }, flags: ["--clock", "600"]);
        await using var other = await EngineCluster.StartAsync(Engine.Valkey);
        await using var used = new EngineServer(Engine.Valkey, "cluster-require-full-coverage no");
        await used.StartAsync();
        await used.RunAsync("CLUSTER ADDSLOTSRANGE 0 16383");
        await Eventually.TrueAsync("it takes a key", async () => !(await used.TryAsync("SET", "precious", "1")).IsError);
        await used.RunAsync("CLUSTER DELSLOTSRANGE 0 16383");
        var never = new TaskCompletionSource<string[]>().Task;
        (string Reason, Func<string[], Task<string[]>> Answer)[] cases =
        [
            ("exited with code 3: quota exceeded", _ => throw new InvalidOperationException("quota exceeded")),
            ("did not finish within 20 s", _ => never),
            ("which is not HOST:PORT", names => Task.FromResult<string[]>(["Creating instances...", .. names])),
            ("delivered 1 of 2 servers", names => Task.FromResult(names[..1])),
            ($"{used.Name} has 1\u00A0key", names => Task.FromResult<string[]>([names[0], used.Name])),
            ($"{other.B.Name} belongs to another cluster", names => Task.FromResult<string[]>([names[0], other.B.Name])),
            ($"{scene.Cluster.B.Name} is already a member", names => Task.FromResult<string[]>([names[0], scene.Cluster.B.Name])),
        ];
        var calls = 0;
        scene.Pool.OnStart = names => cases[Math.Min(calls++, cases.Length - 1)].Answer(names);

        await scene.Console.LimitAsync(5, 5);
        foreach (var (attempt, (reason, _)) in cases.Index())
        {
            await (attempt < 5 ? Task.CompletedTask : scene.Console.RetryAsync());
            Assert.Contains(reason, await scene.Console.FailureAsync(), StringComparison.Ordinal);
            await scene.Console.LogsAsync(reason);
        }

        await scene.Console.AlertAsync("is already a member");
        await scene.ListsAsync(3, 3);
        Assert.Equal(("1", 3), ((await used.RunAsync("DBSIZE")).Text, (await other.B.NodesAsync()).Count));
        Assert.Empty(scene.Pool.StopCalls.Except(scene.Pool.Servers.Select(server => server.Name)));
        Assert.InRange(scene.Pool.StopCalls.Count, 5, int.MaxValue);
    }
}
