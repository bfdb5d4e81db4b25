using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.EndToEnd;

[Trait("Tier", "Slow")]
public sealed class TargetLimitsTests
{
    [Fact]
    public async Task A_target_over_the_default_comfort_zone_takes_a_move_that_the_control_plane_has_checked()
    {
        await using var cluster = await TestCluster.StartAsync(3, null, 1, "--cpu-millicores", "1");
        var (map, segment) = (await cluster.MapAsync(), new SegmentId(0));
        var owner = map.OwnerOf(segment);
        var others = map.Shards.Select(shard => shard.Id).Where(shard => shard != owner).ToList();

        // This request names the wrong source, so it moves nothing while the target's load is still unknown.
        await Eventually.TrueAsync(
            "the target refuses a move without limits",
            async () => (await cluster.Admin.StartAsync("probe", 1, segment, others[0], others[1])).Error == "over-comfort",
            () => cluster.Output);
        var answer = await cluster.Admin.StartAsync("plan", 1, segment, owner, others[1], new TargetLimits(0.7, 0.9));

        Assert.True(answer.Accepted, answer.Detail);
    }
}
