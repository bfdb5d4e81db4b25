using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.ControlPlane.Fleets.Simulated.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Fleets.Simulated;

public sealed class SimulatedLoadTests
{
    private const int Capacity = 1000;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_saturated_node_reports_its_capacity_and_scales_its_segments_in_proportion(int replicas)
    {
        var fleet = Fleet(replicas);
        var (map, hot) = (fleet.Genesis.Map, fleet.Members[0].Id);
        double[] rates = [.. map.Owners.Select((shard, s) => map.Find(shard)!.PreferredLeader == hot ? 3000.0 + (50 * s) : 10)];

        var reports = Reports(fleet, Load(fleet, rates));

        var demand = SimulatedLoad.Demand(map, fleet.Members, rates)[hot];
        var share = (Capacity - SimulatedLoad.BaseMillicores) / (demand - SimulatedLoad.BaseMillicores);
        Assert.InRange(share, 0.1, 0.9);
        Assert.Equal(Capacity, reports[0].Status.Use.CpuMillicores);
        Assert.All(reports, r => Assert.Equal(
            r.Status.Use.CpuMillicores - SimulatedLoad.BaseMillicores, r.Segments.Sum(s => s.CpuMicros + s.FollowerCpuMicros) / 1e3, 1.0));
        Assert.All(reports[0].Segments.Where(s => s.Keys >= 0), s => Assert.Equal(rates[s.Segment.Value] * share, s.Reads + s.Writes, 1.0));
        Assert.All(reports[1].Segments.Where(s => s.Keys >= 0), s => Assert.Equal(10, s.Reads + s.Writes));
    }

    [Fact]
    public void Followers_apply_only_the_writes_that_a_saturated_leader_served()
    {
        var fleet = Fleet(replicas: 3);
        var rates = new double[64];
        rates[0] = 100_000;

        var loads = Reports(fleet, Load(fleet, rates)).SelectMany(r => r.Segments)
            .Where(s => s.Segment.Value == 0).ToLookup(s => s.Keys >= 0);

        var expected = loads[true].Single().Writes * SimulatedLoad.Cost.Follow;
        Assert.Equal(2, loads[false].Count());
        Assert.All(loads[false], follower => Assert.Equal(1, follower.FollowerCpuMicros / expected, 0.001));
    }

    [Fact]
    public void A_resized_segment_shows_in_the_next_report()
    {
        var fleet = Fleet(replicas: 1);
        var load = Load(fleet, new double[64]);
        var before = Reports(fleet, load).Sum(r => r.Status.Use.MemoryBytes);

        fleet.Resize(new SegmentId(5), fleet.SegmentBytes[5] + 1000);

        var reports = Reports(fleet, load);
        Assert.Equal(before + 1000, reports.Sum(r => r.Status.Use.MemoryBytes));
        Assert.Equal(fleet.SegmentBytes[5], reports.SelectMany(r => r.Segments).Single(s => s.Segment.Value == 5).DataBytes);
    }

    private static SimulatedFleet Fleet(int replicas) => new(
        new SimulatedOptions { Nodes = 3, Segments = 64, NodeCpuMillicores = Capacity, Replicas = replicas },
        MigrationLimits.Default, TestClock.Real());

    private static SimulatedLoad Load(SimulatedFleet fleet, double[] rates) =>
        new(fleet.Options, (_, _) => rates, fleet.Members, fleet.SegmentBytes);

    private static LoadReport[] Reports(SimulatedFleet fleet, SimulatedLoad load) =>
        [.. load.Reports("c", fleet.Genesis.Map, [], false, TestClock.Start, TestClock.Start.ToUnixTimeMilliseconds(), 1000, 1, 1)];
}
