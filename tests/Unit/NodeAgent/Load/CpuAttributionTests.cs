using ShardConsole.NodeAgent.Load;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.NodeAgent.Load;

public sealed class CpuAttributionTests
{
    private static readonly CpuAttributionOptions Options = new() { FixedMicrosPerCommand = 10, FixedMicrosPerFollowedEntry = 5, MaxOverhead = 4 };

    [Fact]
    public void What_was_not_recorded_goes_by_number_and_all_adds_up_to_what_was_used_for_serving()
    {
        // Recorded 3000; fixed shares 100 × 10 + 100 × 10 + 200 × 5 = 3000, which share the other 6000.
        var cpu = CpuAttribution.Distribute([Tally(1, 100, 2000), Tally(2, 100, 0), Tally(3, 0, 0, 200, 1000)], 10_000, 1_000, Options);

        Assert.Equal([new SegmentCpu(4000, 0), new SegmentCpu(2000, 0), new SegmentCpu(0, 3000)], cpu);
    }

    [Fact]
    public void A_first_command_that_waited_for_its_code_is_not_blamed_for_what_the_node_did_meanwhile()
    {
        // A young node uses a core and a half; one command of its first second took 200 ms.
        var cpu = CpuAttribution.Distribute([Tally(1, 20, 200_100), Tally(2, 20, 100)], 1_500_000, 20_000, Options);

        Assert.Equal([new SegmentCpu(201_380, 0), new SegmentCpu(420, 0)], cpu);
    }

    [Fact]
    public void Rounding_loses_nothing_of_the_sum()
    {
        var segments = Enumerable.Range(0, 997).Select(i => Tally(i, 1 + (i % 7), i * 0.37, i % 3, i % 5)).ToList();
        var cpu = CpuAttribution.Distribute(segments, 54_321, 321, Options);

        Assert.Equal(54_000, cpu.Sum(c => c.LeaderMicros + c.FollowerMicros));
    }

    [Fact]
    public void A_few_commands_are_not_blamed_for_the_overhead_of_the_node()
    {
        // 5 recorded, and at most four times the fixed share of 10.
        Assert.Equal([new SegmentCpu(45, 0)], CpuAttribution.Distribute([Tally(1, 1, 5)], 50_000, 0, Options));
    }

    [Fact]
    public void Recorded_time_beyond_the_processor_time_is_scaled_down()
    {
        Assert.Equal([new SegmentCpu(500, 0)], CpuAttribution.Distribute([Tally(1, 10, 100_000)], 600, 100, Options));
        Assert.Equal([new SegmentCpu(0, 0)], CpuAttribution.Distribute([Tally(1, 10, 100_000)], 50, 100, Options));
        Assert.Empty(CpuAttribution.Distribute([], 600, 100, Options));
    }

    [Fact]
    public void A_command_that_lost_the_processor_does_not_make_the_others_cheap()
    {
        // Two hundred commands of 20 µs, and one that waited 50 ms while another process ran; the node used 10 ms.
        var cpu = CpuAttribution.Distribute([Tally(1, 100, 2000), Tally(2, 100, 2000), Tally(3, 1, 50_000)], 10_000, 0, Options);

        // Each keeps its own and its fixed share; the one that waited gets what is left.
        Assert.Equal([new SegmentCpu(3000, 0), new SegmentCpu(3000, 0), new SegmentCpu(4000, 0)], cpu);
    }

    [Theory]
    [InlineData(0, 500, 300)]
    [InlineData(4800, 1500, 3300)]
    [InlineData(900_000, 3500, 9300)]
    public void The_CPU_of_replicating_and_storing_goes_to_the_writes(double micros, double ofLeader, double ofFollower)
    {
        var all = CpuAttribution.WithWritePath([Tally(1, 900, 2000), Tally(2, 0, 500) with { Writes = 10 }, Tally(3, 0, 0, 30, 300)], micros);

        Assert.Equal([2000, ofLeader, ofFollower], all.Select(segment => segment.CpuMicros + segment.FollowerCpuMicros));
    }

    [Fact]
    public void A_pipeline_gets_the_unseen_CPU_of_its_round_trips_and_not_of_its_commands() => Assert.Equal(
        [new SegmentCpu(12_000, 0), new SegmentCpu(12_000, 0)],
        CpuAttribution.Distribute([Tally(1, 100, 2000), Tally(2, 1600, 2000)], 24_000, 0, Options));

    [Fact]
    public void What_the_node_uses_by_itself_is_learned_from_buckets_that_served_nobody()
    {
        var idle = new BucketTally([], 0);
        var busy = new BucketTally([Tally(1, 1, 1)], 0);
        double After(double was, BucketTally tally, double process) => CpuAttribution.Idle(was, tally, process, new CpuAttributionOptions { IdleRiseMillicores = 0.5, IdleFall = 0.2 });

        // A young node that compiles its code is no measure of an old one's idling: up by a little, down by much.
        Assert.Equal(15.5, After(15, idle, 600));
        Assert.Equal(15.1, After(15, idle, 15.1), 1e-9);
        Assert.Equal(14, After(15, idle, 10), 1e-9);
        Assert.Equal(15, After(15, busy, 600));
        Assert.Equal(15, After(15, new BucketTally([Tally(1, 0, 800) with { ScannedKeys = 1000 }], 0), 600));

        // It is never more than all that was used.
        Assert.Equal(14, After(15, busy, 10), 1e-9);
    }

    private static SegmentTally Tally(int segment, long reads, double cpu, long followed = 0, double followerCpu = 0) =>
        new(new SegmentId((ushort)segment), reads, 0, 0, 0, cpu, followerCpu, followed, 0, 0);
}
