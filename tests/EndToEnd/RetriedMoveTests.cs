using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd;

/// <summary>A move whose cut-over a failpoint makes last too long, on real nodes: the cluster tries it again by itself, once, whatever dies meanwhile.</summary>
[Trait("Tier", "Slow")]
public sealed class RetriedMoveTests
{
    [Fact]
    public async Task A_cut_over_that_takes_too_long_is_tried_again_after_all_nodes_were_killed_and_no_write_is_lost()
    {
        await using var cluster = await TestCluster.StartWithFailpointAsync(3, "cutover.commit:error");
        var move = await SegmentMove.PickAsync(cluster, otherLeader: true);
        await move.FillAsync(3 << 20);
        await cluster.Admin.LimitAsync(TestCluster.Patient with { RetainSeconds = 0 });
        var writer = LoadWriter.Start(cluster, [.. move.Keys(10, "r"), .. move.KeysElsewhere(10)]);

        // It lasts too long as soon as the limit is short again. The second attempt is not about slowness: until the limit is long, it copies.
        var first = await move.StartAsync();
        await cluster.WaitForMigrationAsync(first, "is cut over", m => m.Phase >= MigrationPhase.CuttingOver);
        await cluster.Admin.LimitAsync(TestCluster.Crawling with { RetainSeconds = 0, CutOverLimitMs = 500 });
        var slow = await cluster.WaitForMigrationAsync(first, "is given up", m => m.RetriedBy != 0);
        Assert.Equal((1, "cluster"), (slow.Attempt, slow.Log.Last(e => e.Phase == MigrationPhase.Aborting).By));

        await writer.WaitForMoreAsync(50);
        await Task.WhenAll(cluster.Nodes.Select(n => n.KillAsync()));
        foreach (var node in cluster.Nodes)
        {
            node.Start();
        }

        await cluster.WaitUntilServingAsync();
        Assert.Equal(slow.RetriedBy, await move.StartAsync());
        await cluster.Admin.LimitAsync(TestCluster.Patient with { RetainSeconds = 0 });
        var second = await cluster.WaitForMigrationAsync(slow.RetriedBy, "ends", m => m.Phase.IsEnded());
        Assert.Equal((MigrationPhase.Done, 2, 0UL), (second.Phase, second.Attempt, second.RetriedBy));
        Assert.Equal(move.To, (await cluster.MapAsync()).OwnerOf(move.Segment));
        Assert.Equal(2, (await cluster.Admin.MigrationsAsync(await cluster.MetaLeaderAsync())).Length);

        await writer.WaitForMoreAsync(50);
        await writer.StopAndVerifyAsync();
        await move.VerifyFillAsync();
        await cluster.WaitUntilOnlyOwnersHoldAsync();
    }

    [Fact]
    public async Task When_the_attempts_are_used_up_the_source_goes_on_serving_and_the_last_one_says_so()
    {
        await using var cluster = await TestCluster.StartWithFailpointAsync(3, "cutover.commit:error");
        var move = await SegmentMove.PickAsync(cluster, otherLeader: true);
        await move.FillAsync(1 << 18);
        await cluster.Admin.LimitAsync(MigrationLimits.Default with { CutOverAttempts = 2 });

        var first = await cluster.WaitForMigrationAsync(await move.StartAsync(), "is given up", m => m.RetriedBy != 0);
        var last = await cluster.WaitForMigrationAsync(first.RetriedBy, "ends", m => m.Phase.IsEnded());
        Assert.Equal((MigrationPhase.Aborted, 0UL), (last.Phase, last.RetriedBy));
        Assert.Equal("The cut-over took longer than 500 ms (attempt 2 of 2)", last.Log.Last(e => e.Phase == MigrationPhase.Aborting).Reason);
        Assert.Equal(move.From, (await cluster.MapAsync()).OwnerOf(move.Segment));
        await move.VerifyFillAsync();
        await cluster.WaitUntilOnlyOwnersHoldAsync();
    }
}
