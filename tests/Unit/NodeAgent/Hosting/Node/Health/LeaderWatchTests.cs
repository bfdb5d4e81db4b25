using ShardConsole.NodeAgent.Hosting.Node.Health;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.NodeAgent.Hosting.Node.Health;

public sealed class LeaderWatchTests
{
    private static readonly GroupId Shard = GroupId.Of(new ShardId(7));

    private readonly LeaderWatch watch = new(graceMs: 3000);

    [Fact]
    public void A_node_has_started_once_all_of_its_groups_are_led()
    {
        watch.Observe([new(GroupId.Meta, 4, true), new(Shard, 4, false)], 0);
        watch.Observe([new(GroupId.Meta, 4, true), new(Shard, 4, false)], 8000);
        Assert.Equal((false, null), (watch.HasStarted, watch.Problem));

        watch.Observe([new(GroupId.Meta, 4, true), new(Shard, 5, true)], 8100);
        Assert.True(watch.HasStarted);
    }

    [Fact]
    public void Elections_are_counted_and_are_no_problem()
    {
        watch.Observe([new(Shard, 40, true)], 0);
        watch.Observe([new(Shard, 41, false)], 1000);
        watch.Observe([new(Shard, 42, true)], 3900);
        watch.Observe([new(Shard, 1_800_000_000_000, false)], 4500);

        Assert.Equal((3, null, true), (watch.Elections, watch.Problem, watch.HasStarted));
    }

    [Fact]
    public void A_group_that_stays_without_a_leader_is_named_until_it_has_one_or_is_gone()
    {
        watch.Observe([new(GroupId.Meta, 1, true), new(Shard, 1, true)], 0);
        watch.Observe([new(GroupId.Meta, 1, false), new(Shard, 1, false)], 0);
        watch.Observe([new(GroupId.Meta, 1, false), new(Shard, 1, false)], 3000);
        Assert.StartsWith("No leader for meta, s-07: ", watch.Problem?.Detail, StringComparison.Ordinal);

        watch.Observe([new(GroupId.Meta, 2, true)], 3500);
        Assert.Null(watch.Problem);
    }
}
