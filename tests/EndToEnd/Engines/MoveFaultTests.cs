using ShardConsole.ControlPlane.Load.Clients;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>Servers are killed, restarted and failed over during a move. Afterwards every key is readable and has one owner.</summary>
public sealed class MoveFaultTests
{
    public enum Fault
    {
        KillSource,
        KillTarget,
        FailOverSource,
        FailOverTarget,
    }

    /// <summary>Each fault on each engine. The slow tier's half gives each engine a kill and a failover, one on each side.</summary>
    public static TheoryData<Engine, Fault> Faults =>
    [
        Row("Slow", Engine.Valkey, Fault.KillSource), Row("Soak", Engine.Redis8, Fault.KillSource),
        Row("Soak", Engine.Valkey, Fault.KillTarget), Row("Slow", Engine.Redis8, Fault.KillTarget),
        Row("Soak", Engine.Valkey, Fault.FailOverSource), Row("Slow", Engine.Redis8, Fault.FailOverSource),
        Row("Slow", Engine.Valkey, Fault.FailOverTarget), Row("Soak", Engine.Redis8, Fault.FailOverTarget),
    ];

    /// <summary>
    /// The faults strike one cluster one after the other: while a move copies, while one is queued, and after a handover.
    /// </summary>
    [Theory]
    [MemberData(nameof(Faults))]
    public async Task The_move_reaches_the_shards_present_primary(Engine engine, Fault fault)
    {
        var isSource = fault is Fault.KillSource or Fault.FailOverSource;
        await using var scene = await Scene.StartAsync(engine, prepare: async c =>
        {
            await c.FillAsync([16, 32]);
            await c.AddReplicaAsync(isSource ? c.A : c.B);
        });
        var (cluster, steering) = (scene.Cluster, scene.Steering);
        var (primary, replica) = (isSource ? cluster.A : cluster.B, cluster.Servers[3]);
        var (shard, target) = (steering.ShardOf(primary), steering.ShardOf(cluster.B));
        async Task StrikeAsync()
        {
            await (fault is Fault.KillSource or Fault.KillTarget ? primary.KillAsync() : Task.CompletedTask);
            await cluster.FailOverAsync(replica, primary);
            await (primary.IsUp ? Task.CompletedTask : primary.StartAsync());
            (primary, replica) = (replica, primary);
            cluster.A.KillFork();
            await EngineCluster.FollowAsync(primary, replica);
        }

        var copying = await scene.CopyingAsync();
        await StrikeAsync();
        await steering.DoneAsync(copying);

        // Redis continues a job on the new primary, and that handover halts the moves.
        await steering.Fleet.SetHaltAsync(new(false, "test", ""), default);
        await steering.Fleet.SetLimitsAsync(steering.State.Limits with { MaxConcurrentMoves = 0 }, default);
        var queued = (await steering.TryMoveAsync(16, target, acceptFewerCopies: true)).Id;
        await StrikeAsync();
        await steering.Fleet.SetLimitsAsync(steering.State.Limits with { MaxConcurrentMoves = 1 }, default);
        await steering.DoneAsync(queued);

        await steering.Fleet.SetHaltAsync(new(false, "test", ""), default);
        var confirming = await HandOverAsync(scene, target);
        await EngineCluster.SyncAsync(primary, replica);
        cluster.C.Resume();
        await StrikeAsync();
        await steering.DoneAsync(confirming);

        await scene.AssertOwnerAsync(isSource ? cluster.B : primary);
        Assert.Equal(shard, steering.ShardOf(primary));
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData(Engine.Valkey, true)]
    [InlineData(Engine.Valkey, false)]
    [InlineData(Engine.Redis8, true)]
    [InlineData(Engine.Redis8, false)]
    public async Task A_kill_during_the_handover_loses_no_key(Engine engine, bool killSource)
    {
        await using var scene = await Scene.StartAsync(engine, prepare: c => c.AddReplicaAsync(killSource ? c.A : c.B));
        var (cluster, killed) = (scene.Cluster, killSource ? scene.Cluster.A : scene.Cluster.B);
        Task HoldHandoverAsync(bool hold) => cluster.B.RunAsync(engine == Engine.Valkey
            ? $"DEBUG SLOTMIGRATION PREVENT-FAILOVER {(hold ? 1 : 0)}"
            : $"DEBUG ASM-FAILPOINT {(hold ? "import-main-channel takeover" : " ")}");
        await HoldHandoverAsync(true);
        var move = await scene.Steering.MoveAsync(0, cluster.B, acceptFewerCopies: true);
        await scene.Steering.UntilAsync(move, "it hands over", m => m.Phase == MigrationPhase.CuttingOver);

        await killed.KillAsync();
        await cluster.FailOverAsync(cluster.Servers[3], killed);
        await killed.StartAsync();
        await HoldHandoverAsync(false);

        await scene.Steering.DoneAsync(move);
        await scene.AssertOwnerAsync(killSource ? cluster.B : cluster.Servers[3]);
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task A_target_that_restarts_during_the_copy_gets_the_slots_by_a_new_job(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine);
        var move = await scene.CopyingAsync();

        await scene.Cluster.B.KillAsync();
        await scene.Steering.WaitsAsync(move, scene.Cluster.B.Name);
        await scene.Cluster.B.StartAsync();
        scene.Cluster.A.KillFork();

        Assert.Equal(2, (await scene.Steering.DoneAsync(move)).Attempt);
        await scene.AssertOwnerAsync(scene.Cluster.B);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Keys_that_the_target_loses_after_the_handover_are_reported()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey, prepare: c => c.FillAsync([32], 100));
        var move = await HandOverAsync(scene, scene.Steering.ShardOf(scene.Cluster.B));

        await scene.Cluster.B.RunAsync("FLUSHALL");

        Assert.Contains("0 keys in slots 32-47; the source had 100", await scene.Steering.AbortedAsync(move), StringComparison.Ordinal);
        Assert.True(scene.Steering.State.Halted);
        Assert.Contains(scene.Steering.State.Alerts, alert => alert.Title == "Slots 32-47 moved, but a check failed");
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task A_source_that_falls_silent_at_the_handover_halts_the_moves_and_shows_in_its_clients_figures(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine, prepare: c => c.FillAsync([32]));
        var (steering, source) = (scene.Steering, scene.Cluster.A);
        var move = await HandOverAsync(scene, steering.ShardOf(scene.Cluster.B));

        source.Stall();
        var silent = await steering.UntilAsync(move, "its silence is noticed", m => m.Harm is not null);
        source.Resume();
        scene.Cluster.C.Resume();

        Assert.StartsWith($"{source.Name} did not answer for", (await steering.DoneAsync(move)).Harm, StringComparison.Ordinal);
        Assert.True(steering.State.Halted);
        Assert.Contains(steering.State.Alerts, alert => alert.Title == "Clients were affected while slots 32-47 moved");
        await steering.UntilAsync("the silence is a round trip", _ => steering.Get<ClientHistory>().Of(steering.Node(source).Id)
            .Any(sample => sample.Figures.MaxRoundTripMs >= silent.StallMs / 2));
    }

    private static TheoryDataRow<Engine, Fault> Row(string tier, Engine engine, Fault fault) =>
        new(engine, fault) { Traits = { ["Tier"] = [tier] } };

    /// <summary>Moves slots 32-47 and leaves the move unconfirmed, with C stalled.</summary>
    private static async Task<ulong> HandOverAsync(Scene scene, Shared.Cluster.ShardId target)
    {
        // The event is raised between the journal and the command.
        var sent = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        void StallOnceJournaled()
        {
            if (scene.Steering.State.Migrations is [.., { Segment.Value: 2, Phase: MigrationPhase.Shadowing }] && sent.TrySetResult())
            {
                scene.Cluster.C.Stall();
            }
        }

        scene.Steering.Fleet.Changed += StallOnceJournaled;
        var move = (await scene.Steering.TryMoveAsync(32, target, acceptFewerCopies: true)).Id;
        await scene.Steering.WaitsAsync(move, $"{scene.Cluster.C.Name} does not name");
        scene.Steering.Fleet.Changed -= StallOnceJournaled;
        return move;
    }
}
