using System.Text;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Load.KeyGroups.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.Load.KeyGroups;

public sealed class KeyGroupTableTests
{
    [Fact]
    public void A_tag_that_fills_its_slot_is_measured_and_names_its_segment()
    {
        var report = KeyGroupTable.Of([Cell(4128, 320, 1000, "{tenant-3}:cart:1", "{tenant-3}:cart:2"), Cell(4129, 80, 10, "other")]);

        var tag = Assert.Single(report.Groups, group => group.Kind == KeyGroup.Tag);
        Assert.Equal(("{tenant-3}", 4128, 0.8, true, false), (tag.Name, tag.Slot, tag.ShareOfLoad, tag.LoadMeasured, tag.MemoryMeasured));
        Assert.Equal("{tenant-3}, slot 4128, 32 % of 10.0.0.1:6379", report.Segments[258].Description.Replace('\u00A0', ' '));
    }

    [Fact]
    public void Tags_that_share_a_slot_are_estimated_by_their_keys()
    {
        var groups = KeyGroupTable.Of([Cell(7, 100, 400, "{a}1", "{a}2", "{a}3", "{b}1")]).Groups;

        Assert.Equal(
            [("{a}", 75, 300, false), ("{b}", 25, 100, false)], groups.Select(g => (g.Name, g.Millicores, g.Bytes, g.LoadMeasured)));
    }

    [Fact]
    public void Slots_without_a_sample_count_towards_the_prefixes_of_untagged_keys()
    {
        var groups = KeyGroupTable.Of([Cell(1, 10, 100, "session:1", "cart:1"), Cell(2, 30, 300)]).Groups;

        Assert.Equal(
            [("cart:", double.NaN, 200), ("session:", double.NaN, 200)], groups.Select(g => (g.Name, g.Millicores, g.Bytes)).Order());
    }

    [Fact]
    public void A_slot_without_a_sample_is_listed_without_a_name() =>
        Assert.Equal("slot 9", Assert.Single(KeyGroupTable.Of([Cell(9, 50, 10)]).HotSlots).Label);

    [Fact]
    public void Only_requests_name_a_hot_slot_and_give_a_prefix_its_load()
    {
        KeyCell[] cells = [Cell(1, 60, 100, "user:1") with { Keys = 1 }, Cell(2, 40, 100, "user:2")];
        cells[1] = cells[1] with { Requested = Cell(2, 0, 0, "post:7").Stored };

        var report = KeyGroupTable.Of(cells);

        Assert.Equal([null, "post:7"], report.HotSlots.Select(slot => slot.Name));
        Assert.Equal(
            [("post:", 0.4, true), ("user:", double.NaN, true)], report.Groups.Select(g => (g.Name, g.ShareOfLoad, g.LoadPartial)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_large_key_that_the_sample_missed_is_not_charged_to_its_tiny_neighbours(bool isWeighed)
    {
        var list = new SampledKey(KeyName.Of("feed:1"u8), 290_000);
        var tiny = Enumerable.Range(0, 16).Select(user => new SampledKey(KeyName.Of(Encoding.ASCII.GetBytes($"user:{user}")), 50));
        var cell = new KeyCell(null, 3, "n1", 1000, 100, 101, 295_000)
        {
            Stored = KeyMix.Of(new KeySample(3, [.. tiny]) { Weighed = isWeighed ? [list] : null }, 101, 295_000),
            Requested = KeyMix.Of([list]),
        };

        var report = KeyGroupTable.Of([cell]);

        Assert.Equal((isWeighed ? 290_000 : 0, !isWeighed), (report.HotSlots[0].Bytes, report.HotSlots[0].SizeUnknown));
        Assert.InRange(report.Groups.Single(group => group.Name == "user:").Bytes, 4900, 5100);
        Assert.InRange(report.Largest.Sum(slot => slot.Bytes), 294_980, 295_020);
    }

    [Fact]
    public void Slots_that_have_grown_since_their_sample_get_the_mix_of_the_recent_ones()
    {
        var old = Enumerable.Range(1, 9).Select(slot => Cell(slot, 0, 400, "user:1") with { IsStale = true, IsRecent = false });

        var parts = StoredKeys.Of([.. old, Cell(10, 0, 400, "user:1", "job:1", "job:2", "job:3")]);

        Assert.Equal([("job:", 3000), ("user:", 1000)], parts.Select(part => (part.Name, part.Bytes)));
    }

    [Theory]
    [InlineData(0.5, false)]
    [InlineData(50, true)]
    public void Only_a_busy_slot_is_said_to_hide_a_hot_key(double millicores, bool hides)
    {
        var others = Enumerable.Range(2, 100).Select(slot => Cell(slot, millicores / 500, 400, "user:1"));

        var report = KeyGroupTable.Of([Cell(1, millicores, 400, "user:1", "user:2", "user:3"), .. others]);

        Assert.Equal((1, hides), (report.HotSlots[0].Slot, report.HotSlots[0].HidesHotKey));
    }

    private static KeyCell Cell(int slot, double millicores, long bytes, params string[] keys) =>
        new(slot, slot / 16, "10.0.0.1:6379", 1000, millicores, 100, bytes)
        {
            LoadMeasured = true,
            Stored = KeyMix.Of([.. keys.Select(key => new SampledKey(KeyName.Of(Encoding.UTF8.GetBytes(key)) with { Slot = slot }, 10))]),
        };
}
