using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Sharding.Queries;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Load.History;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Queries;

public sealed class SqliteMapRecorderTests() : MapRecorderTests(url: null);

[Trait("Tier", "Slow")]
public sealed class PostgresMapRecorderTests() : MapRecorderTests(PostgresServer.Shared.CreateMigrated());

public abstract class MapRecorderTests : IDisposable
{
    private readonly FleetOptions polls = new();
    private readonly PlanWorld world;
    private MapRecorder recorder;

    protected MapRecorderTests(string? url)
    {
        world = new(database: new TestDatabase(url is null ? null : PostgresServer.Open(url)));
        recorder = NewRecorder();
    }

    private FleetState State => world.Fleet.State;

    private IEnumerable<MapChange> Changes => recorder.Timeline.Versions.SelectMany(version => version.Changes);

    public void Dispose()
    {
        recorder.Dispose();
        world.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task The_time_between_two_rare_polls_is_no_gap()
    {
        polls.AliveSeconds = 65;
        await SeeAsync(0, State);
        await SeeAsync(30, State);

        Assert.False(recorder.Timeline.IsAssumed(At(0), At(30)));
    }

    [Fact]
    public async Task Every_observed_map_is_read_back_at_its_time_after_restarts()
    {
        var (random, seen) = (new Random(7), new List<FleetState>());
        for (var second = 0; second < 60; second++)
        {
            await SeeAsync(second, State.Shuffle(random));
            seen.Add(State);
            await (second % 20 == 19 ? RestartAsync() : Task.CompletedTask);
        }

        Assert.All(seen, (state, second) =>
        {
            var map = recorder.Timeline.At(At(second + 0.5));
            Assert.Equal(state.Map.Owners.ToList(), map.Owners.ToList());
            Assert.Equal([state.LeaderOf(Reports.S1), state.LeaderOf(Reports.S2)], map.Shards.Select(shard => shard.Leader));
        });
        Assert.False(recorder.Timeline.IsAssumed(At(0), At(60)));
    }

    [Fact]
    public async Task The_map_is_assumed_before_the_record_while_the_control_plane_is_down_and_while_the_cluster_is_silent()
    {
        await SeeAsync(0, State);
        await SeeAsync(10, State);
        await RestartAsync();
        await SeeAsync(600, State.Move(0, Reports.S2));
        await RestartAsync();

        (int From, int To)[] periods = [(-1, 5), (0, 10), (5, 11), (300, 300), (599, 605), (600, 610), (600, 700)];
        Assert.Equal([true, false, true, true, true, false, true], periods.Select(p => recorder.Timeline.IsAssumed(At(p.From), At(p.To))));
        Assert.Equal(Reports.S1, recorder.Timeline.At(At(300)).Owners[0]);
    }

    [Fact]
    public async Task An_election_is_one_change_even_if_the_clock_goes_back()
    {
        await SeeAsync(5, State.Elect(Reports.S1, Reports.N2));
        await SeeAsync(6, State.Elect(Reports.S1, default));
        Assert.Empty(Changes);

        await SeeAsync(2, State.Elect(Reports.S1, Reports.N1));
        await RestartAsync();

        Assert.Equal([(MapChangeKind.Leader, "n2", "n1")], Changes.Select(c => (c.Kind, c.FromNode, c.ToNode)));
    }

    [Fact]
    public async Task A_move_or_transfer_names_its_plan_and_the_same_move_by_another_tool_does_not()
    {
        var moves = PlanWorld.Of("hot", 0);
        var transfer = new LeaderTransfer(2, Reports.S1, Reports.N1, Reports.N2, 0, "");
        var plan = await world.ProposeAsync(new Plan(moves.Kind, moves.MadeAt, 1, "", moves.Moves, moves.Preconditions, [transfer]));
        plan.Moves[1].StartedAt = At(0);
        await world.Plans.SaveMoveAsync(plan.Moves[1], null, default);
        await SeeAsync(0, State);
        world.Fleet.Show(plan.Plan, 1, MigrationPhase.CuttingOver);
        await SeeAsync(1, State.Move(0, Reports.S2).Move(2, Reports.S2).Elect(Reports.S1, Reports.N2));

        var done = State.Migrations[0] with
        {
            Phase = MigrationPhase.Done,
            Log = [new(MigrationPhase.Done, At(2).ToUnixTimeMilliseconds(), "", 0, "")],
        };
        await SeeAsync(100, State.Move(0, Reports.S1) with { Migrations = [done] });
        await SeeAsync(101, State.Move(0, Reports.S2));

        Assert.Equal(
            [("0-255", plan.Id), ("512-767", null), ("", plan.Id), ("0-255", null), ("0-255", null)],
            Changes.Select(c => (c.Slots.ToString(), c.Plan)));
    }

    [Fact]
    public async Task A_rollback_names_the_plan_whose_move_it_undoes()
    {
        var plan = PlanWorld.Of("hot", 0);
        world.Fleet.Show(plan, 1, MigrationPhase.RollingBack);
        var move = State.Migrations[0];
        var back = move with { Id = move.Id + 1, Base = move.Id, PlanHash = $"rollback:{move.Id}", From = move.To, To = move.From };
        await SeeAsync(0, State.Move(0, move.To));

        await SeeAsync(1, State.Move(0, move.From) with { Migrations = [move, back with { Phase = MigrationPhase.CuttingOver }] });

        Assert.Equal(plan.Hash, Assert.Single(Changes).Plan);
    }

    [Fact]
    public async Task A_slot_that_joins_a_segment_of_another_shard_is_a_move_and_follows_the_advice_that_names_it()
    {
        await SeeAsync(0, State);
        await SeeAsync(1, State with { OwnLayout = new SlotLayout(State.Layout.Segments.SetItem(255, new SegmentId(1))) });

        var move = Assert.Single(Changes);
        Assert.Equal((Reports.S1, Reports.S2, "255"), (move.From, move.To, move.Slots.ToString()));

        var plan = await world.ProposeAsync(PlanWorld.Of("hot", 0));
        string? PlanOf(string slots, PlanState state) => PlanAttribution.Find(
            move, recorder.Timeline.Latest,
            [plan with { State = state, Findings = plan.Findings with { Slots = [SlotSet.Parse(slots)] } }], At(0));
        Assert.Equal(plan.Id, PlanOf("0-255", PlanState.Stale));
        Assert.Null(PlanOf("0-254", PlanState.Proposed));
        Assert.Null(PlanOf("0-255", PlanState.Rejected));
    }

    [Fact]
    public async Task Retention_keeps_the_map_of_the_oldest_load_and_drops_what_is_older()
    {
        for (var second = 0; second < 4; second++)
        {
            await SeeAsync(second, State.Move(2 * second, Reports.S2));
            await recorder.SaveAsync(default);
        }

        await SeeAsync(TimeSpan.FromDays(new HistoryOptions().HourDays).TotalSeconds + 2.5, State);
        await RestartAsync();

        await using var db = world.Database.CreateDbContext();
        var oldest = recorder.Timeline.At(At(2.5)).Owners;
        Assert.Equal((3, At(2)), (await db.MapHistory.CountAsync(), recorder.Timeline.Start));
        Assert.Equal([Reports.S2, Reports.S2, Reports.S1], [oldest[2], oldest[4], oldest[6]]);
    }

    [Fact]
    public async Task A_write_can_be_repeated_after_a_commit_that_was_not_acknowledged()
    {
        await SeeAsync(0, State);
        await recorder.SaveAsync(default);
        await SeeAsync(1, State.Move(0, Reports.S2));
        await new MapStore(world.Database).SaveAsync(recorder.Timeline, default);
        await SeeAsync(2, State.Move(2, Reports.S2));

        await RestartAsync();

        Assert.Equal(2, Changes.Count());
    }

    [Fact]
    public async Task A_database_from_before_the_record_is_migrated_and_begins_one()
    {
        await using var db = world.Database.CreateDbContext();
        await db.Database.MigrateAsync(
            db.Database.GetMigrations().TakeWhile(name => !name.EndsWith("_MapHistory", StringComparison.Ordinal)).Last());
        await world.Audit.AddAsync("ann", "halted", "cluster", "", default);

        await db.Database.MigrateAsync();
        await SeeAsync(0, State);
        await RestartAsync();

        Assert.Equal((1, 1), (await db.Audit.CountAsync(), await db.MapHistory.CountAsync()));
    }

    private static DateTimeOffset At(double second) => TestClock.Start.AddSeconds(second);

    private MapRecorder NewRecorder() => new(
        world.Fleet, new MapStore(world.Database), world.Plans, new HistoryOptions(), world.Clock, world.Real,
        polls, NullLogger<MapRecorder>.Instance);

    private Task SeeAsync(double second, FleetState state)
    {
        world.Fleet.State = state with { AnsweredAt = At(second) };
        return recorder.ObserveAsync(default);
    }

    // The cluster has not answered yet, so the timeline comes from the database alone.
    private async Task RestartAsync()
    {
        var before = JsonSerializer.Serialize(recorder.Timeline with { Grace = default });
        await recorder.SaveAsync(default);
        recorder.Dispose();
        (recorder, var state) = (NewRecorder(), State);
        world.Fleet.State = FleetState.Unknown;
        await recorder.ObserveAsync(default);
        Assert.Equal(before, JsonSerializer.Serialize(recorder.Timeline));
        world.Fleet.State = state;
        await recorder.ObserveAsync(default);
    }
}
