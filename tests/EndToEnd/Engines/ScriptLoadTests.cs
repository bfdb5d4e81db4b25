using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Engines;

[Trait("Tier", "Slow")]
public sealed class ScriptLoadTests
{
    // Valkey forgets a script's slot only when the script calls a command.
    private const string Script = "local n = 0 for i = 1, 300000 do n = n + i end return redis.call('EXISTS', KEYS[1])";

    [Fact]
    public async Task Scripts_without_a_shebang_raise_an_alert_that_the_shebang_clears()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey, []);

        // The key "06S" is in slot 0.
        Task RunUntilAsync(string script, bool alerts) => Eventually.TrueAsync($"the alert is {(alerts ? "raised" : "gone")}", async () =>
        {
            for (var i = 0; i < 20; i++)
            {
                Assert.Equal(":0", (await scene.Cluster.A.TryAsync(["EVAL", script, "1", "06S"])).ToString());
            }

            return scene.Steering.State.Alerts.Any(alert => alert.Detail.Contains("#!lua")) == alerts;
        });

        await RunUntilAsync(Script, alerts: true);
        Assert.Contains(scene.Steering.State.Alerts, alert => alert.Title == $"Script time on {scene.Cluster.A.Name} belongs to no slot");
        await RunUntilAsync($"#!lua\n{Script}", alerts: false);
    }
}
