using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class SlotGroupingTests
{
    private static readonly SlotLayout Even = SlotLayout.Even(1024);

    [Fact]
    public void A_fresh_cluster_changes_only_the_slots_at_its_two_borders()
    {
        var (layout, _) = Regroup(Even, slot => slot <= 5460 ? 1 : slot <= 10922 ? 2 : 3);

        Assert.Equal(
            "5456-5460 10923-10927", $"{SlotSet.Of(Enumerable.Range(0, Slot.Count).Where(s => layout.SegmentOf(s) != Even.SegmentOf(s)))}");
        Assert.Equal(layout.Segments, SlotLayout.FromBytes(layout.ToBytes()).Segments);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(7, Traits = ["Tier", "Slow"])]
    [InlineData(100, Traits = ["Tier", "Slow"])]
    [InlineData(400, Traits = ["Tier", "Slow"])]
    public void Randomly_scattered_slots_end_in_small_segments_with_one_owner(int primaries)
    {
        var random = new Random(primaries);
        var (layout, owners) = (Even, new int[Slot.Count]);
        for (var round = 0; round < 3; round++)
        {
            // Squaring gives the primaries very different shares.
            owners = [.. owners.Select(o => o > 0 && random.Next(4) > 0 ? o : 1 + (int)(primaries * Math.Pow(random.NextDouble(), 2)))];
            (layout, var segmentOwners) = Regroup(layout, slot => owners[slot]);

            Assert.Equal(owners, layout.Segments.Select(segment => (int)segmentOwners[segment.Value].Value));
            Assert.All(Enumerable.Range(0, 1024), segment => Assert.InRange(layout.SlotsOf(new SegmentId((ushort)segment)).Count, 1, 32));
            Assert.Same(layout, Regroup(layout, slot => owners[slot]).Layout);
        }
    }

    [Fact]
    public void Slots_without_an_owner_stay_in_their_segment() => Assert.Same(Even, Regroup(Even, slot => slot < 40 ? 0 : 1).Layout);

    private static (SlotLayout Layout, ShardId[] Owners) Regroup(SlotLayout layout, Func<int, int> ownerOf) =>
        SlotGrouping.Regroup(
            layout, [.. Enumerable.Range(0, Slot.Count).Select(slot => new ShardId((ushort)ownerOf(slot)))], new ShardId(1));
}
