using ShardConsole.NodeAgent.Replication.Groups;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

public sealed class CheckpointRuleTests
{
    [Theory]
    [InlineData(100, 0, 100, true)]
    [InlineData(99, 0, 100, false)]
    [InlineData(105, 100, 100, false)]
    [InlineData(200, 100, 100, true)]
    [InlineData(105, 100, 25, true)]
    [InlineData(256, 250, 250, true)]
    public void Copied_buckets_postpone_a_round_while_they_are_live_and_most_of_a_small_log(long log, long copied, long dirty, bool due) =>
        Assert.Equal(due, CheckpointRound.Outgrows(log << 20, copied << 20, dirty << 20));

    [Theory]
    [InlineData(0, 64)]
    [InlineData(1, 64)]
    [InlineData(4, 16)]
    [InlineData(100, 8)]
    public void The_shards_of_a_node_share_the_log_that_needs_no_checkpoint(int shards, long mebibytes) =>
        Assert.Equal(mebibytes << 20, new RaftLoopOptions().MinLogBytesWith(shards));
}
