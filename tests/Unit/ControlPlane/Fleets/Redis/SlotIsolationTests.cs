using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

/// <summary>A primary of 1,000 millicores with the slots 0 to 1,599. Segment 10 begins with the slots 160 to 175.</summary>
public sealed class SlotIsolationTests
{
    private const int Owned = 1600;

    private static readonly SlotLayout Even = SlotLayout.Even(1024);
    private static readonly SegmentId Ten = new(10);

    [Theory]
    [InlineData(21, 800, 400_000, "165")]
    [InlineData(19, 800, 400_000, "160-175")]
    [InlineData(500, 800, 4000, "160-175")]
    [InlineData(0, 51_000, 400_000, "165")]
    [InlineData(0, 49_000, 400_000, "160-175")]
    public void A_hot_or_large_slot_keeps_its_segment_and_loses_neighbours_with_data(double load, long keys, long bytes, string expected)
    {
        var slots = Slots(new() { [165] = load }).Slots.Select(s => s with { Bytes = bytes, Keys = s.Slot == 165 ? keys : s.Keys });

        Assert.Equal(expected, $"{SlotIsolation.Apply(Even, new([.. slots], 1000), SegmentUse.None).SlotsOf(Ten)}");
    }

    [Theory]
    [InlineData(null, "170", 165)]
    [InlineData(165, "165", 170)]
    [InlineData(160, "160-164 166-169 171-175", 170)]
    public void Two_hot_slots_part_and_the_tagged_or_else_the_hotter_one_keeps_the_history(int? tagged, string kept, int parted)
    {
        var use = new SegmentUse { Tagged = tagged is { } slot ? [slot] : [] };

        var layout = SlotIsolation.Apply(Even, Slots(new() { [165] = 100, [170] = 200 }), use);

        Assert.Equal((kept, $"{parted}"), ($"{layout.SlotsOf(Ten)}", $"{layout.SlotsOf(layout.SegmentOf(parted))}"));
    }

    [Theory]
    [InlineData(60, 1)]
    [InlineData(70, 16)]
    public void A_segment_stays_whole_while_its_forecast_may_be_that_of_another_slot(float peak, int slots)
    {
        var use = new SegmentUse { Peaks = [.. new float[10], peak] };

        Assert.Equal(slots, SlotIsolation.Apply(Even, Slots(new() { [165] = 30 }), use).SlotsOf(Ten).Count);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Wandering_hot_keys_leave_every_segment_small_and_what_is_named_unchanged(int seed)
    {
        var (random, layout) = (new Random(seed), Even);
        var use = new SegmentUse
        {
            Named = [.. Enumerable.Range(0, 10).Select(_ => new SegmentId((ushort)random.Next(Owned / 16)))],
            Tagged = [.. Enumerable.Range(0, 10).Select(_ => random.Next(Owned)).DistinctBy(Even.SegmentOf)],
        };
        for (var round = 0; round < 40; round++)
        {
            var hot = Enumerable.Range(0, 6).Select(_ => random.Next(Owned)).Distinct().ToDictionary(s => s, _ => 30.0 + random.Next(99));
            layout = SlotIsolation.Apply(layout, Slots(hot), use);

            Assert.All(hot.Keys.Select(layout.SegmentOf).Except(use.Named), segment => Assert.Equal(1, layout.SlotsOf(segment).Count));
            Assert.Same(layout, SlotIsolation.Apply(layout, Slots(hot), use));
        }

        Assert.All(use.Named, segment => Assert.Equal(Even.SlotsOf(segment), layout.SlotsOf(segment)));
        Assert.All(use.Tagged, slot => Assert.Equal(Even.SegmentOf(slot), layout.SegmentOf(slot)));
        Assert.Equal(Enumerable.Range(0, Slot.Count).Select(slot => slot < Owned), layout.Segments.Select(s => s.Value < Owned / 16));
        Assert.All(Enumerable.Range(0, 1024), segment => Assert.InRange(layout.SlotsOf(new SegmentId((ushort)segment)).Count, 1, 32));
    }

    private static PrimarySlots Slots(Dictionary<int, double> hot) =>
        new([.. Enumerable.Range(0, Owned).Select(s => new SlotLoad(s, hot.GetValueOrDefault(s, 0.1), 800, 400_000, true, true))], 1000);
}
