using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Fleets.Demo;
using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.ControlPlane.Fleets.Simulated.Core;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Runtime.Documents;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Shared.Startup;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Fleets.Simulated;

public sealed class SimulatedFleetTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("simulated").FullName;
    private readonly SimulatedFleet fleet = new(new SimulatedOptions { Nodes = 6, Segments = 64 }, MigrationLimits.Default, TestClock.Real());

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public void Every_report_can_be_taken_and_each_segment_has_one_leader_and_its_followers()
    {
        fleet.Begin(null);
        var load = new SimulatedLoad(fleet.Options, new DemoProfile(64, TestClock.Start, 10_000, 5000, 1), fleet.Members, [.. fleet.SegmentBytes]);
        var now = TestClock.Start.ToUnixTimeMilliseconds();

        var reports = load.Reports(fleet.State.ClusterId, fleet.State.Map, [], false, TestClock.Start, now, 1000, 7, 1).ToArray();

        Assert.Equal(6, reports.Length);
        Assert.All(reports, r => Assert.Null(ReportCheck.Problem(r, 64, now)));
        var all = reports.SelectMany(r => r.Segments).GroupBy(s => s.Segment).ToArray();
        Assert.Equal(64, all.Length);
        Assert.All(all, g => Assert.Equal((1, 2), (g.Count(s => s.Keys >= 0), g.Count(s => s.Keys < 0))));
        foreach (var report in reports)
        {
            Assert.Equal(40 + (report.Segments.Sum(s => s.CpuMicros + s.FollowerCpuMicros) / 1000.0), report.Status.Use.CpuMillicores, 1.0);
            fleet.Reported(report);
        }

        fleet.Advance(0.5);
        Assert.All(fleet.State.Map.Shards, s => Assert.Equal(s.PreferredLeader, fleet.State.LeaderOf(s.Id)));
        Assert.All(fleet.State.Nodes, n => Assert.True(n.Use.CpuMillicores > 40));
    }

    [Fact]
    public void The_generated_history_is_what_such_a_fleet_would_have_reported()
    {
        fleet.Begin(null);
        var profile = new DemoProfile(64, TestClock.Start, 40_000, 5000, 1);
        var load = new SimulatedLoad(fleet.Options, profile, fleet.Members, [.. fleet.SegmentBytes]);
        var middle = TestClock.Start.AddMinutes(-2.5);
        var lived = load.Reports(fleet.State.ClusterId, fleet.State.Map, [], false, middle, TestClock.Start.AddMinutes(-5).ToUnixTimeMilliseconds(), 1000, 7, 1).SelectMany(r => r.Segments).ToArray();

        var frames = DemoHistory.Of(profile.Rates, profile.Noise, TestClock.Start.AddHours(-1), TestClock.Start, 64, SimulatedLoad.Requests, SimulatedLoad.Cost, 1, 9)
            .SelectMany(r => r).Where(r => r.Tier == (byte)HistoryTier.FiveMinutes && r.Start == TestClock.Start.AddMinutes(-5).ToUnixTimeSeconds()).ToDictionary(r => (LoadMetric)r.Metric, r => MetricFrame.Decode(r.Data, 64)!);
        double Generated(LoadMetric metric) => Enumerable.Range(0, 64).Sum(s => (double)frames[metric].Mean(s, metric, 300));

        Assert.Equal(1, Generated(LoadMetric.Writes) / lived.Sum(s => s.Writes), 0.1);
        Assert.Equal(1, Generated(LoadMetric.Reads) / lived.Sum(s => s.Reads), 0.1);
        Assert.Equal(1, 1000 * Generated(LoadMetric.Cpu) / lived.Sum(s => s.CpuMicros), 0.1);
        Assert.Equal(1, Generated(LoadMetric.BytesIn) / lived.Sum(s => s.BytesIn), 0.1);
    }

    [Fact]
    public async Task A_restart_goes_on_with_map_limits_and_halt()
    {
        fleet.Begin(null);
        var segment = new SegmentId(5);
        var from = fleet.State.Map.OwnerOf(segment);
        var to = fleet.State.Map.Shards.First(s => s.Id != from).Id;
        var id = (await fleet.StartMovesAsync([new StartMigration("p", 1, segment, from, to, "ann", "")], default))[0].Id;
        for (var second = 0; second < 1000 && fleet.State.Map.OwnerOf(segment) == from; second++)
        {
            fleet.Advance(1);
        }

        await fleet.SetLimitsAsync(MigrationLimits.Default with { MaxConcurrentMoves = 7 }, default);
        await fleet.SetHaltAsync(new SetHalt(true, "ann", ""), default);
        fleet.Keep().Save(new FolderDocuments(folder));
        var again = new SimulatedFleet(fleet.Options, MigrationLimits.Default, TestClock.Real());
        again.Begin(SimulatedState.Load(new FolderDocuments(folder), 64));

        Assert.Equal((to, fleet.State.Map.Epoch, 7, true, "ann"), (again.State.Map.OwnerOf(segment), again.State.Map.Epoch, again.State.Limits.MaxConcurrentMoves, again.State.Halted, again.State.HaltedBy));
        await again.SetHaltAsync(new SetHalt(false, "ann", ""), default);
        var other = new SegmentId((ushort)again.State.Map.Owners.IndexOf(from));
        Assert.Equal(id + 1, (await again.StartMovesAsync([new StartMigration("q", 1, other, from, to, "ann", "")], default))[0].Id);
        Assert.Throws<StartupException>(() => SimulatedState.Load(new FolderDocuments(folder), 128));
    }

    [Fact]
    public async Task A_kill_forgets_no_migration_no_change_of_replicas_and_no_answer()
    {
        fleet.Begin(null, state => state.Save(new FolderDocuments(folder)));
        var map = fleet.State.Map;
        var (segment, from) = (new SegmentId(5), map.OwnerOf(new SegmentId(5)));
        var order = new StartMigration("p", 1, segment, from, map.Shards.First(s => s.Id != from).Id, "ann", "hot");
        var shard = map.Shards[0];
        var change = new ReplaceReplica(shard.Replicas[0], fleet.Members.First(m => !shard.Replicas.Contains(m.Id)).Id, "ann", "");
        var (move, replica) = ((await fleet.StartMovesAsync([order], default))[0], await fleet.ReplaceReplicaAsync(GroupId.Of(shard.Id), change, default));
        fleet.Advance(1);

        // Nobody has told it to save: the file is as the last answer or phase has left it.
        var again = new SimulatedFleet(fleet.Options, MigrationLimits.Default, TestClock.Real());
        again.Begin(SimulatedState.Load(new FolderDocuments(folder), 64), state => state.Save(new FolderDocuments(folder)));

        Assert.Equal((MigrationPhase.Shadowing, 2), (again.State.Migrations.Single().Phase, again.State.Migrations.Single().Log.Length));
        Assert.Equal((move, replica), ((await again.StartMovesAsync([order], default))[0], await again.ReplaceReplicaAsync(GroupId.Of(shard.Id), change, default)));
        for (var second = 0; second < 10_000 && again.State.Map.OwnerOf(segment) == from; second++)
        {
            again.Advance(1);
        }

        Assert.Equal(("hot", ReplicaPhase.Done), (again.State.Map.Exceptions.Single().Reason, again.State.ReplicaChanges.Single().Phase));
    }
}
