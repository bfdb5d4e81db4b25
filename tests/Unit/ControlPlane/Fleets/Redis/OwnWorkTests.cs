using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class OwnWorkTests
{
    [Theory]
    [InlineData("active_defrag_running:10 total_active_defrag_time:5000 active_defrag_misses:900000", CommandLoad.Defrag, 450_000)]
    [InlineData("pubsub_channels:1 total_reads_processed:1000 total_writes_processed:61000", CommandLoad.PubSub, 720_000)]
    [InlineData("total_reads_processed:1000 total_writes_processed:61000", CommandLoad.PubSub, 0)]
    public void Work_that_the_counters_show_is_kept_from_the_slots(string fields, string name, double micros) => Assert.Equal(
        micros,
        OwnWork.Between(new(""), new(fields.Replace(' ', '\n'))).Where(work => work.Name == name).Sum(w => w.Least + (20 * w.Trips)), 1.0);

    [Fact]
    public void A_count_of_keys_is_no_key() => Assert.Equal(2, CommandKinds.KeyPosition(["SUNIONCARD", "2", "A", "B"]));

    [Theory]
    [InlineData("cmdstat_cluster|flushslot:calls=1,usec=9", 1, 0)]
    [InlineData("db0:keys=10,expires=2,keys_with_volatile_items=7", 0, 1)]
    [InlineData("db0:keys=10,expires=2,subexpiry=10", 0, 0)]
    public void Keys_can_vanish_with_their_slot_or_their_last_field(string info, int flushes, int permanent)
    {
        var vitals = new ServerInfo(info).VitalsAt(default)!;

        Assert.Equal((flushes, permanent), (vitals.Flushes, vitals.PermanentKeys));
    }

    [Fact]
    public void The_cursor_of_a_cluster_scan_is_no_key() => Assert.Equal(-1, CommandKinds.KeyPosition(["CLUSTERSCAN", "0-{06S}-0"]));
}
