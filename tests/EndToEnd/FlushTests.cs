using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd;

[Trait("Tier", "Slow")]
public sealed class FlushTests
{
    [Fact]
    public async Task A_segment_that_moves_between_two_flushes_makes_the_second_fail()
    {
        await using var cluster = await TestCluster.StartAsync(2, replicationFactor: 1, shardsPerNode: 1);
        await cluster.WaitUntilSettledAsync();
        await cluster.Admin.LimitAsync(TestCluster.Patient with { RetainSeconds = 0 });
        var move = await SegmentMove.PickAsync(cluster, otherLeader: true);
        var (source, target) = (await cluster.LeaderOfAsync(move.From), await cluster.LeaderOfAsync(move.To));

        // The longest window, so that a busy machine does not outlast it.
        await source.KillAsync();
        source.Variables["SHARDCONSOLE_ClientProtocol__FlushSettleMs"] = "60000";
        source.Start();
        await cluster.WaitUntilSettledAsync();
        using var toSource = await RespConnection.OpenAsync(source.ClientPort);
        using var toTarget = await RespConnection.OpenAsync(target.ClientPort);
        Assert.Equal("OK", (await toSource.ExecuteAsync("FLUSHALL")).Text);

        Assert.Equal("OK", (await toTarget.ExecuteAsync("FLUSHALL")).Text);
        await cluster.WaitForMigrationAsync(await move.StartAsync(), "is done", m => m.Phase == MigrationPhase.Done);
        await cluster.WaitUntilOnlyOwnersHoldAsync();

        Assert.Contains("A segment has just moved", (await toSource.ExecuteAsync("FLUSHALL")).ToString(), StringComparison.Ordinal);
    }
}
