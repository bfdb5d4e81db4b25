using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Sharding.Queries;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Load.Intake;

public sealed class LoadSketchTests
{
    [Fact]
    public void A_heavy_key_is_held_whatever_else_comes()
    {
        var sketch = new HotKeySketch(8, 1_000_000);
        for (var i = 0; i < 10_000; i++)
        {
            sketch.Add(i % 4 == 0 ? "hot" : $"cold{i}");
        }

        var top = sketch.Top(1)[0];
        Assert.Equal(("hot", 2500L, 0.25), (top.Key, top.Samples, top.Share));
    }

    [Fact]
    public void Old_heat_cools_when_counts_are_halved()
    {
        var sketch = new HotKeySketch(4, 100);
        for (var i = 0; i < 99; i++)
        {
            sketch.Add("old");
        }

        for (var i = 0; i < 150; i++)
        {
            sketch.Add("new");
        }

        Assert.Equal(["new", "old"], sketch.Top(2).Select(k => k.Key));
    }

    [Fact]
    public void Costs_of_reads_and_writes_are_told_apart()
    {
        var cost = new OperationCost(1);
        Assert.Equal((OperationCost.DefaultRead, OperationCost.DefaultWrite, OperationCost.DefaultFollow), cost.Current());
        for (var i = 0; i < 2000; i++)
        {
            int reads = 1000 + (i % 7 * 300), writes = 200 + (i % 5 * 100);
            cost.Add([Reports.Load(0, reads, writes, (reads * 12) + (writes * 90))]);
            cost.AddFollower(writes, writes * 25);
        }

        var (read, write, follow) = cost.Current();
        Assert.Equal(12, read, 0.5);
        Assert.Equal(90, write, 2.0);
        Assert.Equal(25, follow, 0.1);
    }

    [Fact]
    public void The_time_that_a_copy_will_take_is_its_sources_and_its_spread_what_past_ones_were_off()
    {
        var copying = new MigrationStatus(1, "h", 1, new SegmentId(1), Reports.S1, Reports.S2, MigrationPhase.Shadowing, false, 0, 0, 0, 0, 0, 0, 0, []);
        var clock = TestClock.Model(TestClock.Real());

        var row = MigrationRows.Of(copying with { EtaSeconds = 40, EtaError = 0.25 }, Reports.State(), clock);
        Assert.Equal((40.0, 10.0), (row.EtaSeconds, row.EtaSpreadSeconds));
        Assert.True(double.IsNaN(MigrationRows.Of(copying, Reports.State(), clock).EtaSeconds));
    }

    [Theory]
    [InlineData("s-02", "shard:Shard s-02", "key:Key s-02")]
    [InlineData("n2", "node:Node n2", "key:Key n2")]
    [InlineData("n02", "node:Node n2", "key:Key n02")]
    [InlineData("7", "segment:Segment 7", "slot:Slot 7", "key:Key 7")]
    [InlineData("slot:7", "slot:Slot 7", "key:Key slot:7")]
    [InlineData("plan", "page:Plans", "page:Control plane", "key:Key plan")]
    [InlineData("")]
    public void A_text_is_found_as_all_that_it_may_mean(string text, params string[] expected)
    {
        var hits = ClusterSearch.Find(text, Reports.State(), FleetCapabilities.All, FleetControls.OwnNodes).Where(h => h.Kind != "shard" || text.StartsWith('s'));
        Assert.Equal(expected, hits.Select(h => $"{h.Kind}:{h.Title}"));
    }

    [Fact]
    public void Nodes_and_shards_are_shown_with_roles_levels_and_ratios()
    {
        var state = Reports.State();
        var node = NodeRows.Of(state, null, null, 0.7)[0];
        var shard = ShardRows.Of(state, null, null, 250)[1];

        Assert.Equal([Reports.S1], node.Leads);
        Assert.Equal([Reports.S2], node.Follows);
        Assert.Equal((NodeHealth.Alive, 0.2), (node.State, node.Dimensions[0].Now));
        Assert.True(double.IsNaN(node.Dimensions[2].Now), "A capacity of 0 is not judged.");
        Assert.Equal((Reports.N2, 32, 250.0), (shard.Leader, shard.Segments, shard.Threshold));
    }

    [Fact]
    public void A_key_belongs_to_the_segment_of_its_slot()
    {
        var hit = ClusterSearch.Find("foo", Reports.State(), FleetCapabilities.All, FleetControls.OwnNodes).Single();
        Assert.Equal($"slot 12182, segment {12182 / 256} of shard s-02", hit.Detail);
        Assert.Equal(12182, Slot.Of("foo"u8));
    }

    [Fact]
    public void A_slot_that_there_is_not_is_told_to_whom_looks_for_it() =>
        Assert.StartsWith("slot 99999 is out of range (0–16383); as a key: slot ", ClusterSearch.Find("slot:99999", Reports.State(), FleetCapabilities.All, FleetControls.OwnNodes).Single().Detail, StringComparison.Ordinal);
}
