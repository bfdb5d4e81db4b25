using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Engines;

[Trait("Tier", "Slow")]
public sealed class ScriptLoadTests
{
    // The servers forget a script's slot only when the script calls a command.
    private const string Script = "local n = 0 for i = 1, 300000 do n = n + i end return redis.call('EXISTS', KEYS[1])";

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task A_script_without_a_shebang_is_an_estimated_load_of_its_slot(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine);
        await using var reader = new Requests(scene.Cluster.A, 2, $"GET {EngineCluster.Key(1)}");

        await Eventually.TrueAsync("the script's slot is the first cause", async () =>
        {
            for (var i = 0; i < 20; i++)
            {
                Assert.Equal(":1", (await scene.Cluster.A.TryAsync(["EVAL", Script, "1", EngineCluster.Key(15)])).ToString());
            }

            return scene.Steering.Explain(scene.Cluster.A).Causes is [{ Slot: 15, Share: > 0.6, Measured: false }, ..];
        });

        Assert.Contains(scene.Steering.Explain(scene.Cluster.A).Unknown, note => note.Contains("scripts", StringComparison.Ordinal));
    }
}
