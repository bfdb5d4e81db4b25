using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Api.Webhooks;
using ShardConsole.ControlPlane.Api.Webhooks.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Fleets.Redis;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Sharding.Incidents;
using ShardConsole.ControlPlane.Sharding.Incidents.Core;
using ShardConsole.ControlPlane.Sharding.Timeline;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.ControlPlane.Sharding.Timeline;
using ShardConsole.Unit.Support;
using ShardConsole.Unit.Tidy;

namespace ShardConsole.Unit.ControlPlane.Hosting;

public sealed class ReleasedRowsTests
{
    /// <summary>Just after version 0.4.0 wrote its last row.</summary>
    private static readonly DateTimeOffset UpgradedAt = new(2027, 1, 3, 4, 42, 0, TimeSpan.Zero);

    [Fact]
    public async Task The_promises_server_limits_and_open_webhook_events_of_version_0_3_survive_the_upgrade()
    {
        using var world = new PlanWorld(database: await UpgradedAsync("0.3.0", "20261226050000_SlotMoves"));

        var promise = Assert.Single(await world.Plans.ListAsync(default)).Findings.Promise!.Promise;
        Assert.Equal((PromiseVerdict.Kept, 3), (promise.Verdict, promise.Nodes.Count));
        Assert.Equal(0.3303, promise.Nodes.Single(node => node.Name == "n001").Promised, 0.0001);
        Assert.Equal(
            [new ServerRule("10.0.0.*") { CpuMillicores = 250, MemoryBytes = 2_000_000_000, Zone = "a" }],
            world.Settings.Now.Values.Servers);

        // A pager can close an event only by the subject and the start that it was raised with.
        await using var db = world.Database.CreateDbContext();
        db.Webhooks.Add(new() { Name = "pager", Form = "json", Events = "capacity-short resolved", Enabled = true });
        await db.SaveChangesAsync();
        var (store, raised) = (new WebhookStore(world.Database, new()), DateTimeOffset.Parse("2026-12-31T18:43:41.8106202Z", null));
        var enough = new CapacityReport(raised, 6, [new CapacityHour(raised, 6, 6, default, 6)], [], []) { HasForecast = true };
        await store.GatherAsync(new WebhookSight([], null, enough), null, [], raised.AddMinutes(1), default);
        await store.GatherAsync(new WebhookSight([], null, enough), null, [], raised.AddHours(1), default);

        var sent = WebhookStore.EventOf(await db.WebhookDeliveries.SingleAsync());
        Assert.Equal(("6", EventPhase.Resolved, raised), (sent.Subject, sent.Phase, sent.Since));
    }

    [Fact]
    public async Task The_incidents_silences_timeline_and_ownership_history_of_version_0_4_survive_the_upgrade()
    {
        using var world = new PlanWorld(database: await UpgradedAsync("0.4.0", "20261231134500_Timeline"));
        using var plane = new RecordingPlane(world);

        var incidents = await plane.Get<IncidentStore>().ListAsync(UpgradedAt, DateTimeOffset.MaxValue, default);
        Assert.Equal(
            [("Keys were lost on 127.0.0.1:17603", 1, true), ("Node 127.0.0.1:17603 is down (5 more affected)", 3, false)],
            incidents.OrderBy(i => i.Id).Select(i => (i.Title, i.Revision, i.NeedsAcknowledgement)));
        Assert.Equal(3, (await plane.Get<IncidentStore>().MarksAsync(default)).Count);

        var silence = Assert.Single(await plane.Get<ISilences>().ListAsync(default));
        Assert.Equal(("kernel upgrade", true), (silence.Reason, silence.Covers("127.0.0.1:17602")));

        var frame = await plane.Get<ServerHistoryStore>().FindAsync(1, UpgradedAt.AddMinutes(-12), default);
        Assert.Contains(new ServerFigures("127.0.0.1:17601", 0.00326, 0.00489, 0.0314, 0.492, 0), frame!.Servers);
        Assert.NotEmpty(frame.Causes);

        var maps = await new MapStore(world.Database).LoadAsync(default);
        var move = Assert.Single(maps!.Versions.SelectMany(version => version.Changes));
        Assert.Equal(("127.0.0.1:17601", "127.0.0.1:17602", "0-15"), (move.FromNode, move.ToNode, $"{move.Slots}"));
    }

    [Fact]
    public async Task What_version_0_4_has_announced_is_not_announced_again_and_ends_with_its_labels()
    {
        using var world = new PlanWorld(database: await UpgradedAsync("0.4.0", "20261231134500_Timeline"));
        using var plane = new RecordingPlane(world);
        await using var db = world.Database.CreateDbContext();
        db.Webhooks.Add(new() { Name = "pager", Form = "json", Events = "incident node-lost resolved", Enabled = true });
        await db.SaveChangesAsync();
        var stored = await plane.Get<IncidentStore>().ListAsync(UpgradedAt, DateTimeOffset.MaxValue, default);
        var tracker = new IncidentTracker(stored, 2, UpgradedAt);
        var seen = new Observation(UpgradedAt, TimeSpan.FromSeconds(20), []) { Silences = await plane.Get<ISilences>().ListAsync(default) };
        async Task<List<WebhookEvent>> RunAsync(List<Condition> holding)
        {
            var down = holding.Where(condition => condition.Rule == ConditionTable.ServerDown).Select(condition => condition.Subject);
            var sight = new WebhookSight([.. down], null) { DownFor = _ => seen.Age(UpgradedAt) };
            for (var step = 0; step < 20; step++)
            {
                tracker.Observe(seen = seen with { Now = seen.Now + seen.Elapsed, Conditions = holding });
                await plane.Get<WebhookStore>().GatherAsync(sight, null, [.. tracker.Open], seen.Now, default);
            }

            return (await db.WebhookDeliveries.ToListAsync()).ConvertAll(WebhookStore.EventOf);
        }

        Assert.Empty(await RunAsync([.. stored.Single(incident => incident.Id == 2).Conditions.Select(AsHolding)]));

        var ends = await RunAsync([]);
        Assert.Equal(Enumerable.Repeat(EventPhase.Resolved, 4), ends.Select(e => e.Phase));
        Assert.Contains(
            """{"alertname":"ShardConsoleIncident","severity":"critical","cluster":"local","subject":"incident 2"}""",
            WebhookBody.Of("alertmanager", ends.Single(e => e.Incident is not null), 1, "local", ""), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_episodes_split_segments_and_waiting_plans_of_version_0_5_survive_the_upgrade()
    {
        using var world = new PlanWorld(database: await UpgradedAsync("0.5.0", "20261231134500_Timeline"));

        var episodes = new EpisodeStore(world.Database, NullLogger<EpisodeStore>.Instance);
        await episodes.UpdateAsync(log => log, default);
        Assert.Equal([("127.0.0.1:7202", 124), ("s-02", 101)], episodes.Log.Open.Select(e => (e.Subject, (int)Math.Round(e.Seconds))));

        // Another tool had moved the slots 100 to 102 out of their segment.
        var layout = (await new RedisJournal(world.Database).LoadAsync(default))!.Layout;
        Assert.Equal("96-99 103-111", $"{layout.SlotsOf(layout.SegmentOf(96))}");
        Assert.Equal(layout.SegmentOf(100), layout.SegmentOf(102));

        var plan = Assert.Single(await world.Plans.ListAsync(default));
        Assert.Equal((PlanState.Proposed, null), (plan.State, plan.Damage));
        Assert.Equal([670, 495], plan.Plan.Moves.Select(move => (int)move.Segment.Value));
        Assert.Equal("127.0.0.1:7202", plan.Findings.Causes[0].Subject);
    }

    private static Condition AsHolding(IncidentCondition stored) => ConditionTable.Of(stored.Kind).On(stored.Subject, stored.Title, "") with
    {
        Key = stored.Key,
        Impact = ConditionTable.Of(stored.Kind).ImpactOn(ownsSlots: stored.Severity == IncidentSeverity.Critical),
    };

    private static async Task<TestDatabase> UpgradedAsync(string version, string migration)
    {
        var database = new TestDatabase();
        await using var db = database.CreateDbContext();
        await db.Database.MigrateAsync(migration);
        await db.Database.OpenConnectionAsync();
        var rows = await File.ReadAllTextAsync(Path.Combine(Repository.Root, $"tests/Unit/ControlPlane/Hosting/rows-{version}.sql"));
        await using var insert = new SqliteCommand(rows, (SqliteConnection)db.Database.GetDbConnection());
        await insert.ExecuteNonQueryAsync();
        await db.Database.MigrateAsync();
        return database;
    }
}
