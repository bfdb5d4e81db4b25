using ShardConsole.ControlPlane.Contracts;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>Holds, refusals for known defects, and the verification of jobs, on real servers.</summary>
[Trait("Tier", "Slow")]
public sealed class WriteHoldTests
{
    private const string Restricted = "user console on >secret ~* +@all -client|pause -command -scan";

    private static readonly string Counter = EngineCluster.Key(100, -1);

    [Theory]
    [InlineData(Engine.Valkey, true)]
    [InlineData(Engine.Valkey, false)]
    [InlineData(Engine.Redis8, true)]
    [InlineData(Engine.Redis8, false)]
    public async Task Writes_are_held_only_for_a_trigger_and_the_move_says_how_it_was_verified(Engine engine, bool hasTrigger)
    {
        await using var scene = await Scene.StartAsync(engine, prepare: c => hasTrigger ? TriggerAsync(c.A) : Task.CompletedTask);

        var done = await scene.Steering.DoneAsync(await scene.Steering.MoveAsync(0, scene.Cluster.B));

        var source = await scene.Cluster.A.InfoAsync();
        Assert.Equal(new KeyVerification(15, 15, 0), done.Verification! with { HeldMs = null });
        Assert.Equal((hasTrigger, hasTrigger), (done.Verification.HeldMs > 0, source.HasRun("client|unpause")));
        Assert.Matches("^Verified .*: source and target both counted 15 keys", done.Log[^1].Reason);
        Assert.Equal(hasTrigger, (await FindingsAsync(scene, scene.Cluster.A)).Any(f => Says(f, "Its writes are held")));
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task A_job_that_would_outlast_its_hold_is_cancelled_before_writes_resume(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine, prepare: c => TriggerAsync(c.A));
        var (steering, source) = (scene.Steering, scene.Cluster.A);
        await source.BlockHandoverAsync(true);
        var move = await steering.MoveAsync(0, scene.Cluster.B);
        await ForkedAsync(source);

        // The reply comes when the hold has ended.
        await source.RunAsync($"INCR {Counter}");

        Assert.DoesNotContain(await source.JobsAsync(), job => job.IsLive);
        var retried = await steering.UntilAsync(move, "it is tried again", m => m.Attempt > 1);
        Assert.Contains(retried.Log, entry => entry.Reason.Contains("would have held the source's writes", StringComparison.Ordinal));
        Assert.Empty(steering.State.Alerts);
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task A_trigger_that_first_appears_during_a_job_cancels_it_and_the_next_is_held(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine);
        var (steering, source) = (scene.Steering, scene.Cluster.A);
        await source.BlockHandoverAsync(true);
        var move = await steering.MoveAsync(0, scene.Cluster.B);
        await ForkedAsync(source);

        await TriggerAsync(source);

        await steering.UntilAsync(move, "it is tried again", m => m.Attempt > 1);
        await source.BlockHandoverAsync(false);
        Assert.NotNull((await steering.DoneAsync(move)).Verification!.HeldMs);
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task Without_the_right_to_hold_the_move_is_refused_as_the_doctor_says(Engine engine)
    {
        await using var scene = await StartRestrictedAsync(engine, c => TriggerAsync(c.A));

        var reason = await scene.Steering.AbortedAsync(await scene.Steering.MoveAsync(0, scene.Cluster.B));

        var finding = Assert.Single(await FindingsAsync(scene, scene.Cluster.A), f => f.Level == FindingLevel.Moves);
        Assert.Contains(finding.Problem, reason, StringComparison.Ordinal);
        Assert.EndsWith("ACL SETUSER console '+client|pause' '+client|unpause'", finding.Fix, StringComparison.Ordinal);
        Assert.Empty(await scene.Cluster.B.JobsAsync());
    }

    [Fact]
    public async Task A_disabled_command_is_found_without_the_right_to_list_commands()
    {
        await using var scene = await StartRestrictedAsync(Engine.Redis8, _ => Task.CompletedTask, "rename-command RESTORE \"\"");

        var reason = await scene.Steering.AbortedAsync(await scene.Steering.MoveAsync(0, scene.Cluster.B));

        Assert.Matches("It lacks RESTORE, .* Upgrade to Redis 8.12.0, or remove the rename-command lines", reason);
    }

    [Theory]
    [InlineData(Engine.Valkey, "XTRIM {0} MAXLEN 597")]
    [InlineData(Engine.Redis8, "XDEL {0} 3-1")]
    public async Task A_slot_with_pending_entries_of_deleted_messages_stays_until_they_are_cleared(Engine engine, string delete)
    {
        var stream = EngineCluster.Key(3, -1);
        await using var scene = await Scene.StartAsync(engine, prepare: async c =>
        {
            await c.FillAsync([3], keysPerSlot: 3000);
            await c.A.TryAsync("EVAL", "for i = 1, 600 do redis.call('XADD', KEYS[1], i .. '-1', 'f', 1) end", "1", stream);
            await c.A.RunAsync($"XGROUP CREATE {stream} workers 0");
            await c.A.RunAsync($"XREADGROUP GROUP workers w COUNT 10 STREAMS {stream} >");
            await c.A.RunAsync(delete.Replace("{0}", stream, StringComparison.Ordinal));
        });
        var (steering, source, target) = (scene.Steering, scene.Cluster.A, scene.Cluster.B);
        const string Problem = "Streams in slots 3 have pending entries whose messages are deleted";

        Assert.Contains(await FindingsAsync(scene, source), finding => finding.Level == FindingLevel.Moves && Says(finding, Problem));
        Assert.Contains(Problem, await steering.AbortedAsync(await steering.MoveAsync(0, target)), StringComparison.Ordinal);
        await source.RunAsync($"XACK {stream} workers 1-1 2-1 3-1");
        await steering.DoneAsync(await steering.MoveAsync(0, target));

        Assert.Equal(":7", (await target.RunAsync($"XPENDING {stream} workers")).Items[0].ToString());
    }

    [Fact]
    public async Task A_command_that_the_target_rejects_cancels_the_job()
    {
        await using var scene = await Scene.StartAsync(Engine.Redis8, prepare: c => c.A.BlockHandoverAsync(true));
        var (steering, source, target) = (scene.Steering, scene.Cluster.A, scene.Cluster.B);
        var move = await steering.MoveAsync(0, target);
        await ForkedAsync(source);
        await steering.StopAsync();

        await target.RunAsync("CONFIG SET min-replicas-to-write 1");
        await source.RunAsync($"SET {EngineCluster.Key(0)} 1");
        await Eventually.TrueAsync("it is rejected", async () => (await target.InfoAsync()).Number("unexpected_error_replies") > 0);
        await target.RunAsync("CONFIG SET min-replicas-to-write 0");
        await steering.StartAsync();

        var retried = await steering.UntilAsync(move, "it is tried again", m => m.Attempt > 1);
        Assert.Contains(retried.Log, entry => entry.Reason.Contains("The target rejected", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_loss_while_the_control_plane_was_down_fails_the_move_and_pauses_rebalancing()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey, prepare: c => c.A.BlockHandoverAsync(true));
        var (steering, source) = (scene.Steering, scene.Cluster.A);
        var move = await steering.MoveAsync(0, scene.Cluster.B);
        await ForkedAsync(source);
        await steering.StopAsync();

        await TriggerAsync(source, EngineCluster.Key(0, -1));
        await source.BlockHandoverAsync(false);
        await Eventually.TrueAsync("the job has ended", async () => (await source.JobsAsync()).TrueForAll(job => job.HasSucceeded));
        await steering.StartAsync();

        var ended = await steering.UntilAsync(move, "it has ended", m => m.Phase.IsEnded());
        Assert.Equal((MigrationPhase.Aborted, true), (ended.Phase, steering.State.Halted));
        Assert.StartsWith("Writes during the move may be lost", ended.Log[^1].Reason, StringComparison.Ordinal);
        Assert.Contains(steering.State.Alerts, alert => alert is { Title: "Slots 0-15 moved, but a check failed", Rule.Kind: "move-harm" });
    }

    // Transactions with scripts need a hold on every Valkey, and a command outside the catalog on every Redis.
    private static async Task TriggerAsync(EngineServer server, string? key = null)
    {
        key ??= Counter;
        using var connection = await server.ConnectAsync();
        string[][] commands = server.Engine == Engine.Valkey
            ? [["MULTI"], ["EVAL", "return redis.call('GET', KEYS[1])", "1", key], ["INCR", key], ["EXEC"]]
            : [["PFADD", $"{key}:h", "1"], ["PFDEBUG", "TODENSE", $"{key}:h"]];
        foreach (var command in commands)
        {
            Assert.False((await connection.ExecuteAsync(command)).IsError);
        }
    }

    private static Task<Scene> StartRestrictedAsync(Engine engine, Func<EngineCluster, Task> prepare, string setting = "") =>
        Scene.StartAsync(engine, [Restricted, setting], prepare, options => options.Seeds = $"redis://console:secret@{options.Seeds}");

    private static Task ForkedAsync(EngineServer source) =>
        Eventually.TrueAsync("the source has forked", async () => (await source.InfoAsync()).Number("total_forks") > 0);

    private static bool Says(Finding finding, string text) => finding.Problem.Contains(text, StringComparison.Ordinal);

    private static async Task<IReadOnlyList<Finding>> FindingsAsync(Scene scene, EngineServer server) =>
        (await scene.Steering.Fleet.DiagnoseAsync(default)).Single(node => node.Node == server.Name).Findings;
}
