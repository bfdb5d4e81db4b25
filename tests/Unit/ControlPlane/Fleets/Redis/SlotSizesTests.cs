using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

/// <summary>Three slots of 10 MB each, all sampled.</summary>
public sealed class SlotSizesTests
{
    private readonly SlotSizes sizes = new();

    public SlotSizesTests() => Array.ForEach(Slots(0, 0, 0), slot => sizes.Record(Info(30), slot, TestClock.Start, Sizes(8)));

    [Theory]
    [InlineData(30.2, new int[0])]
    [InlineData(31, new[] { 2, 0 })]
    [InlineData(20, new[] { 2, 0 })]
    public void Slots_that_received_bytes_are_resampled_only_when_the_dataset_has_changed(double megabytes, int[] expected) =>
        Assert.Equal(expected, sizes.Due(Info(megabytes), Slots(50, 0, 1_000_000), TestClock.Start).Select(c => c.Slot.Slot));

    [Fact]
    public void The_first_poll_samples_the_slots_that_are_probably_largest()
    {
        SlotCounters[] slots =
            [.. Enumerable.Range(10, 500).Select(i => new SlotCounters(i, i == 300 ? 900 : 1, 0, i == 400 ? 9_000_000 : 0, 0))];

        Assert.Empty(((int[])[300, 400]).Except(sizes.Due(Info(30), slots, TestClock.Start).Select(c => c.Slot.Slot)));
    }

    [Fact]
    public void Without_byte_counters_all_slots_of_a_grown_server_are_resampled() =>
        Assert.Equal(3, sizes.Due(Info(31), Slots(0, 0, 0), TestClock.Start).Count);

    [Theory]
    [InlineData(20, "", 30)]
    [InlineData(33, "", 30)]
    [InlineData(40, "", 36)]
    [InlineData(100, "", 37.5)]
    [InlineData(100, "db1:keys=5", 30)]
    public void Estimates_are_scaled_up_only_as_far_as_the_allocator_explains(double megabytes, string keyspace, double expected)
    {
        var slots = Slots(0, 0, 0);
        Assert.Equal(expected, slots.Sum(sizes.For(Info(megabytes, keyspace), slots, [])) / 1e6, 0.5);
    }

    [Fact]
    public void Missing_memory_is_sought_where_the_bytes_arrived_and_counts_once()
    {
        var slots = Slots(5000, 80_000_000, 5000);
        Assert.Equal([12, 77, 12], slots.Select(sizes.For(Info(110), slots, [])).Select(bytes => bytes / 1_000_000));
        Assert.Equal((slots[1], 10), sizes.Due(Info(110), slots, TestClock.Start)[0]);

        sizes.Record(Info(110), slots[1], TestClock.Start, [.. Sizes(9), 81_000_000]);

        var bytesOf = sizes.For(Info(110), slots, [new(new(1, null, null, "stream"), "xadd", 81_000_000, 0, null)]);
        Assert.Equal([10_000_000, 90_000_000, 10_000_000], slots.Select(bytesOf));
    }

    [Fact]
    public void A_poll_weighs_a_bounded_number_of_keys()
    {
        SlotCounters[] slots = [.. Slots(1 << 30, 1 << 30, 1 << 30).Select(slot => slot with { Keys = 1_000_000 })];

        Assert.InRange(sizes.Due(Info(9000), slots, TestClock.Start).Sum(due => due.Keys), 100, 2600);
    }

    [Theory]
    [InlineData(30.5, 9, 11)]
    [InlineData(1020, 900, 1000)]
    public void Keys_of_other_databases_get_the_memory_that_the_samples_cannot_explain(double megabytes, int least, int most)
    {
        var (info, slots) = (Info(megabytes, "db0:keys=21\ndb1:keys=9"), Slots(0, 0, 0));
        sizes.Record(info, slots[1], TestClock.Start, [100], share: 0.1);

        var bytesOf = sizes.For(info, slots, []);

        Assert.InRange(bytesOf(slots[1]), least * 1_000_000L, most * 1_000_000L);
        Assert.Equal(10_000_000, bytesOf(slots[0]));
    }

    private static long[] Sizes(int keys) => [.. Enumerable.Repeat(1_000_000L, keys)];

    private static ServerInfo Info(double megabytes, string keyspace = "") =>
        new($"used_memory_dataset:{(long)(megabytes * 1e6)}\n{keyspace}");

    private static SlotCounters[] Slots(params long[] bytesIn) => [.. bytesIn.Select((bytes, i) => new SlotCounters(i, 10, 0, bytes, 0))];
}
