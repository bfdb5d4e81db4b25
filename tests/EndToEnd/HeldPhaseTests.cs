using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd;

/// <summary>What an operator may do in the two phases that pass too quickly to be met: a failpoint at the meta group's leader holds them open.</summary>
[Trait("Tier", "Slow")]
public sealed class HeldPhaseTests
{
    [Fact]
    public async Task While_it_verifies_a_move_is_paused_resumed_and_cancelled_and_a_paused_one_stays_so_over_a_restart_of_all_nodes()
    {
        await using var cluster = await TestCluster.StartWithFailpointAsync(3, "cutover.allow:error");
        var move = await SegmentMove.PickAsync(cluster, otherLeader: true);
        await cluster.Admin.LimitAsync(TestCluster.Patient);
        await move.FillAsync(1 << 18);
        var writer = LoadWriter.Start(cluster, [.. move.Keys(10, "v"), .. move.KeysElsewhere(10)]);

        var cancelled = await BeginAsync(cluster, move, 1);
        await cluster.WaitForMigrationAsync(cancelled, "verifies", m => m.Phase == MigrationPhase.Verifying);
        await AcceptedAsync(cluster, cancelled, "pause", "resume", "pause");
        await RefusedAsync(cluster, cancelled, "not-retained", "rollback");
        await RefusedAsync(cluster, cancelled, "too-late", "finish");
        await writer.WaitForMoreAsync(50);
        Assert.True(await cluster.Admin.FindMigrationAsync(cancelled) is { Phase: MigrationPhase.Verifying, Paused: true });
        await AcceptedAsync(cluster, cancelled, "cancel");
        Assert.Equal(MigrationPhase.Aborted, (await cluster.WaitForMigrationAsync(cancelled, "ends", m => m.Phase.IsEnded())).Phase);
        Assert.Equal(move.From, (await cluster.MapAsync()).OwnerOf(move.Segment));

        var paused = await BeginAsync(cluster, move, 2);
        await cluster.WaitForMigrationAsync(paused, "verifies", m => m.Phase == MigrationPhase.Verifying);
        await AcceptedAsync(cluster, paused, "pause");
        await RestartAsync(cluster);
        await writer.WaitForMoreAsync(50);
        Assert.True(await cluster.Admin.FindMigrationAsync(paused) is { Phase: MigrationPhase.Verifying, Paused: true });
        await AcceptedAsync(cluster, paused, "resume");
        await cluster.WaitForMigrationAsync(paused, "is retained", m => m is { Phase: MigrationPhase.Retaining, RetainUntilUnixMs: > 0 });
        Assert.Equal(move.To, (await cluster.MapAsync()).OwnerOf(move.Segment));
        await AcceptedAsync(cluster, paused, "finish");
        await EndAsync(cluster, move, writer, paused);
    }

    [Fact]
    public async Task While_it_is_cut_over_a_move_can_only_be_cancelled_and_its_source_serves_again()
    {
        await using var cluster = await TestCluster.StartWithFailpointAsync(3, "cutover.commit:error");
        var move = await SegmentMove.PickAsync(cluster, otherLeader: true);
        await move.FillAsync(1 << 18);
        await cluster.Admin.LimitAsync(TestCluster.Patient);
        var writer = LoadWriter.Start(cluster, move.KeysElsewhere(10));

        var held = await BeginAsync(cluster, move, 1);
        await cluster.WaitForMigrationAsync(held, "is cut over", m => m.Phase == MigrationPhase.CuttingOver);
        await RefusedAsync(cluster, held, "too-late", "pause", "resume", "finish");
        await RefusedAsync(cluster, held, "not-retained", "rollback");

        // The segment is closed: its commands are held until the abort. All others are served.
        var source = await cluster.LeaderOfAsync(move.From);
        await Eventually.TrueAsync(
            "the segment is closed",
            async () => await cluster.Admin.MetricAsync(source, "shardconsole_segments{state=\"frozen\"}") == 1,
            () => cluster.Output);
        using var client = await RespConnection.OpenAsync(source.ClientPort, Eventually.Guard);
        var write = client.ExecuteAsync("SET", move.Keys(1, "h").Single(), "0");

        await writer.WaitForMoreAsync(50);
        Assert.Equal(MigrationPhase.CuttingOver, (await cluster.Admin.FindMigrationAsync(held))!.Phase);
        await AcceptedAsync(cluster, held, "cancel");
        Assert.Matches(@"^(\+OK|-MOVED|-CLUSTERDOWN|-UNKNOWN)", (await write).ToString());
        Assert.Equal(MigrationPhase.Aborted, (await cluster.WaitForMigrationAsync(held, "ends", m => m.Phase.IsEnded())).Phase);
        Assert.Equal(move.From, (await cluster.MapAsync()).OwnerOf(move.Segment));
        await RefusedAsync(cluster, held, "too-late", "pause", "resume", "cancel", "rollback", "finish");
        var moved = LoadWriter.Start(cluster, move.Keys(10, "c"));
        await moved.WaitForMoreAsync(50);
        await moved.StopAndVerifyAsync();
        await EndAsync(cluster, move, writer, held);
    }

    private static async Task<ulong> BeginAsync(TestCluster cluster, SegmentMove move, int number)
    {
        var answer = await cluster.Admin.StartAsync("held", number, move.Segment, move.From, move.To);
        Assert.True(answer.Accepted, $"{answer}\n{cluster.Output}");
        return answer.MigrationId;
    }

    private static async Task AcceptedAsync(TestCluster cluster, ulong id, params string[] controls)
    {
        foreach (var control in controls)
        {
            var answer = await cluster.Admin.ChangeAsync(id, control);
            Assert.True(answer.Accepted, $"{control}: {answer}");
        }
    }

    private static async Task RefusedAsync(TestCluster cluster, ulong id, string code, params string[] controls)
    {
        foreach (var control in controls)
        {
            var answer = await cluster.Admin.ChangeAsync(id, control);
            Assert.True(!answer.Accepted && answer.Error == code, $"{control}: {answer}");
        }
    }

    private static async Task RestartAsync(TestCluster cluster)
    {
        foreach (var node in cluster.Nodes)
        {
            await node.TerminateAsync();
            node.Start();
            await cluster.WaitUntilServingAsync();
        }
    }

    private static async Task EndAsync(TestCluster cluster, SegmentMove move, LoadWriter writer, ulong last)
    {
        await cluster.WaitForMigrationAsync(last, "ends", m => m.Phase.IsEnded());
        await writer.WaitForMoreAsync(50);
        await writer.StopAndVerifyAsync();
        await move.VerifyFillAsync();
        await cluster.WaitUntilOnlyOwnersHoldAsync();
    }
}
