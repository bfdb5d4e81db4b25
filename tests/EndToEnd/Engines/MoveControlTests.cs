using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Redis;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>Cancel, halt, limits and restarts of slot moves on real servers.</summary>
[Trait("Tier", "Slow")]
public sealed class MoveControlTests
{
    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task A_cancelled_move_leaves_no_job_that_could_move_the_slots_later(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine);
        var move = await scene.CopyingAsync();

        Assert.Equal(FleetRefusal.TooLate, (await scene.Steering.ChangeAsync(move, MoveChange.Pause)).Refusal);
        Assert.True((await scene.Steering.ChangeAsync(move, MoveChange.Cancel)).Accepted);

        Assert.Equal("test", await scene.Steering.AbortedAsync(move));
        Assert.DoesNotContain((await scene.Cluster.A.JobsAsync()).Concat(await scene.Cluster.B.JobsAsync()), job => job.IsLive);
        await scene.Steering.ReportsAsync(scene.Cluster.B, 6);
        await scene.AssertOwnerAsync(scene.Cluster.A);
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task A_queued_move_gets_no_job_in_a_freeze_and_gets_one_after_it(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine);
        Task SetWindowsAsync(params WindowRule[] windows) => scene.Steering.Get<SettingsStore>()
            .ChangeAsync(now => (now.Values with { Windows = windows }, null), "ann", "", null, default);
        await SetWindowsAsync(new WindowRule("sale", WindowKind.Freeze, true, [], default, default, "UTC"));

        var move = await scene.Steering.MoveAsync(0, scene.Cluster.B, acceptFewerCopies: true);

        await scene.Steering.WaitsAsync(move, "Freeze window sale");
        await scene.Steering.ReportsAsync(scene.Cluster.B, 2);
        Assert.Empty((await scene.Cluster.A.JobsAsync()).Concat(await scene.Cluster.B.JobsAsync()));
        await SetWindowsAsync();
        await scene.Steering.DoneAsync(move);
    }

    [Fact]
    public async Task A_fork_that_outlives_its_cancelled_job_is_an_alert_until_it_ends()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey);
        var (steering, source, move) = (scene.Steering, scene.Cluster.A, await scene.CopyingAsync());
        source.StallFork();

        await steering.ChangeAsync(move, MoveChange.Cancel);

        var alert = Assert.Single((await steering.UntilAsync("the fork is reported", state => state.Alerts.Count > 0)).Alerts);
        Assert.Equal($"A migration's fork is stuck on {source.Name}", alert.Title);
        source.KillFork();
        await steering.UntilAsync("the alert is cleared", state => state.Alerts.Count == 0);
        await scene.AssertOwnerAsync(source);
    }

    [Fact]
    public async Task Cancelling_on_Valkey_spares_another_tools_job_and_says_so()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey);
        var (cluster, move) = (scene.Cluster, await scene.CopyingAsync());
        await EngineCluster.MigrateAsync(cluster.A, cluster.C, SlotSet.Parse("500"), wait: false);

        await scene.Steering.ChangeAsync(move, MoveChange.Cancel);

        await scene.Steering.WaitsAsync(move, "another tool's migration of slots 500");
        Assert.Equal(2, (await cluster.A.JobsAsync()).Count(job => job.IsLive));
        await cluster.A.RunAsync("CLUSTER CANCELSLOTMIGRATIONS");
        await scene.Steering.AbortedAsync(move);
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task A_halt_cancels_the_job_survives_a_restart_and_the_move_resumes_after_it(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine);
        var (steering, move) = (scene.Steering, await scene.CopyingAsync());

        await steering.Fleet.SetHaltAsync(new SetHalt(true, "ops", "incident"), default);
        await steering.WaitsAsync(move, "paused by ops");
        scene.Cluster.A.KillFork();
        await steering.StartAsync();
        await steering.WaitsAsync(move, "paused by ops");
        await scene.AssertOwnerAsync(scene.Cluster.A);
        await steering.Fleet.SetHaltAsync(new SetHalt(false, "ops", ""), default);

        Assert.Equal(1, (await steering.DoneAsync(move)).Attempt);
        await scene.AssertOwnerAsync(scene.Cluster.B);
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task A_job_that_was_journaled_but_never_sent_starts_once_after_a_restart(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine);
        var (steering, cluster) = (scene.Steering, scene.Cluster);
        var (ledger, now) = (steering.Fleet.Ledger!, TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds());

        // Not the running fleet's journal: a poll during this save would take it for a failed one of its own, and delete the move.
        var journal = ActivatorUtilities.CreateInstance<RedisJournal>(steering.Get<IServiceProvider>());
        var job = new SlotJob(
            engine == Engine.Valkey
                ? MigrationDialect.Export : MigrationDialect.Import, SlotSet.Parse("0-15"), cluster.A.Id, cluster.B.Id, [], now, 15, 0);
        var move = new SlotMove(
            1, "plan", 1, new SegmentId(0), job.Slots, steering.ShardOf(cluster.A), steering.ShardOf(cluster.B),
            [new PhaseEntry(MigrationPhase.Shadowing, now, "test", 0, "")]);
        await journal.SaveAsync(ledger, ledger.With(move with { Job = job }));

        await steering.StartAsync();

        Assert.Contains("never received", (await steering.DoneAsync(1)).Log[1].Reason, StringComparison.Ordinal);
        Assert.Single(await cluster.B.JobsAsync());
        await scene.AssertOwnerAsync(cluster.B);
    }

    [Fact]
    public async Task The_copy_rate_spaces_the_jobs_and_a_paused_move_waits()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey, prepare: c => c.FillAsync([0], 10, 100_000));
        var (steering, cluster) = (scene.Steering, scene.Cluster);
        await steering.ReportsAsync(cluster.A, 1);
        await steering.Fleet.SetLimitsAsync(steering.State.Limits with { NodeBytesPerSecond = 1000 }, default);
        await steering.DoneAsync(await steering.MoveAsync(0, cluster.B));

        var (second, paused) = (await steering.MoveAsync(100, cluster.C), await steering.MoveAsync(200, cluster.C));
        await steering.WaitsAsync(second, "copy rate limit");
        await steering.ChangeAsync(paused, MoveChange.Pause);
        await steering.Fleet.SetLimitsAsync(MigrationLimits.Default, default);

        await steering.DoneAsync(second);
        Assert.Equal(cluster.A, await cluster.OwnerOfAsync(200));
        await steering.ChangeAsync(paused, MoveChange.Resume);
        await steering.DoneAsync(paused);
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task A_job_that_overruns_its_deadline_is_cancelled_and_tried_again(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine);
        var move = await scene.CopyingAsync();
        scene.Steering.Options.MoveDeadlineSeconds = 3;
        await scene.Steering.StartAsync();

        var retried = await scene.Steering.UntilAsync(move, "it is tried again", m => m.Attempt > 1);

        Assert.Contains(retried.Log, entry => entry.Reason.Contains("no progress for 3 s", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task When_another_tool_undoes_a_move_all_moves_are_halted(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine);
        await scene.Steering.DoneAsync(await scene.Steering.MoveAsync(0, scene.Cluster.B));

        await EngineCluster.MigrateAsync(scene.Cluster.B, scene.Cluster.A, SlotSet.Parse("0-3"));

        var state = await scene.Steering.UntilAsync("moves are halted", state => state.Halted);
        Assert.Contains(state.Alerts, alert => alert.Detail.Contains("undoing migration 1", StringComparison.Ordinal));
    }
}
