using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Api.Webhooks.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Incidents;
using ShardConsole.ControlPlane.Sharding.Timeline;
using ShardConsole.ControlPlane.Sharding.Timeline.Core;
using ShardConsole.Unit.ControlPlane.Api;
using ShardConsole.Unit.ControlPlane.Load.History;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.ControlPlane.Sharding.Health;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Timeline;

public sealed class SqliteTimelineTests() : TimelineTests(url: null);

[Trait("Tier", "Slow")]
public sealed class PostgresTimelineTests() : TimelineTests(PostgresServer.Shared.CreateMigrated());

/// <summary>A restart here is also what a standby does when it takes over: new services on the same database.</summary>
public abstract class TimelineTests : IDisposable
{
    private static readonly DateTimeOffset Start = TestClock.Start;

    private readonly PlanWorld world;
    private RecordingPlane plane;

    protected TimelineTests(string? url)
    {
        world = new(database: new TestDatabase(url is null ? null : PostgresServer.Open(url)));
        plane = new(world);
        using var db = world.Database.CreateDbContext();
        db.Add(new WebhookRow { Enabled = true, Form = "json", Events = $"{string.Join(' ', WebhookKinds.Default)} plan-proposed" });
        db.SaveChanges();
    }

    private ITimeline Past => plane.Get<ITimeline>();

    private DateTimeOffset Now => world.Clock.GetUtcNow();

    public void Dispose()
    {
        plane.Dispose();
        world.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task The_mean_of_an_hour_follows_a_slow_ramp()
    {
        var store = plane.Get<ServerHistoryStore>();
        for (var step = 0; step < 120; step++)
        {
            var (at, cpu) = (Start.AddSeconds(30 * step), 0.1 + (0.1 * step / 119));
            await store.AppendAsync([new(at, at.AddSeconds(30), [new("n1", cpu, cpu, 0, 0, 0) { HitRatio = 0.7 }], [])], [], default);
        }

        var hour = (await store.FindAsync(60, Start, default))!.Servers[0];
        Assert.Equal((0.15, 0.7), (hour.Cpu, hour.HitRatio));
    }

    [Fact]
    public async Task An_incident_survives_a_restart_without_a_second_message()
    {
        await plane.RunAsync(5, Cluster());
        await plane.RunAsync(15, Cluster().WithDown(2, 3));
        Restart(TimeSpan.FromMinutes(5));
        await plane.RunAsync(170, Cluster().WithDown(2, 3));
        Assert.Equal(["incident"], await MessagesAsync());
        Assert.Equal("Node n2 is down (1 more affected)", Assert.Single(plane.Get<IncidentMonitor>().ActionItems).Title);

        await plane.RunAsync(65, Cluster());
        Assert.Equal(["incident", "resolved"], await MessagesAsync());
    }

    [Fact]
    public async Task Keys_that_were_lost_during_downtime_are_reported_until_that_is_acknowledged()
    {
        var emptied = Cluster(run: "second", keys: 0);
        await plane.RunAsync(10, Cluster());
        Restart(TimeSpan.FromHours(1));
        await plane.RunAsync(10, emptied);
        Restart(TimeSpan.FromDays(2));
        await plane.RunAsync(10, emptied);
        Assert.Equal("Keys were lost on n1", Assert.Single(plane.Get<IncidentMonitor>().ActionItems).Title);

        Assert.True((await plane.Get<IOpenIncidents>().AcknowledgeAsync(1, "ann", "refilled", default)).Done);
        await plane.RunAsync(10, emptied);

        Assert.Equal(["incident", "resolved"], await MessagesAsync());
        Assert.Equal("conflict", (await plane.Get<IOpenIncidents>().AcknowledgeAsync(1, "ann", "again", default)).Code);
        Assert.Equal(
            ["Incident acknowledged by ann (incident 1): refilled", "n1 restarted"],
            (await Past.ReadAsync(Start, Now, null, default)).Events.Select(e => e.Title));
    }

    [Fact]
    public void A_node_that_has_not_measured_itself_has_no_figures()
    {
        var figures = ServerReadings.FiguresOf(Cluster().Nodes[0] with { Use = new(0, 0, 0, 0) }, clients: null);
        Assert.Equal(new ServerFigures("n1", null, null, null, null, null), figures);
    }

    [Fact]
    public async Task A_silence_is_audited_survives_a_restart_and_expires()
    {
        await plane.Get<ISilences>().AddAsync(new SilenceRequest(null, 1, "new\0kernel"), "ann", default);
        Restart(TimeSpan.Zero);
        await plane.RunAsync(55, Cluster().WithDown(2, 3));
        Assert.Empty(await MessagesAsync());

        await plane.RunAsync(5, Cluster().WithDown(2, 3));
        Assert.Equal(["incident"], await MessagesAsync());
        Assert.Equal("ann", Assert.Single(await world.Audit.ListAsync(new AuditFilter(What: "silence-added"), 0, 9, default)).By);
    }

    [Theory]
    [InlineData("policy small", 0)]
    [InlineData("ann", 1)]
    public async Task Only_a_plan_that_no_policy_approves_is_said_to_need_approval(string by, int messages)
    {
        await plane.RunAsync(5, Cluster());
        var plan = await world.ProposeAsync(PlanWorld.Of("hot", 2));
        await plane.RunAsync(0, Cluster());
        await world.Plans.ChangeAsync(plan, PlanState.Approved, Now, by, "", null, default);
        await plane.RunAsync(10, Cluster());

        Assert.Equal(messages, (await MessagesAsync()).Count);
    }

    [Fact]
    public async Task The_past_has_the_figures_of_its_time_and_a_gap_while_the_control_plane_was_down()
    {
        await plane.RunAsync(60, Cluster(cpu: 0.4));
        await plane.RunAsync(55, Cluster(cpu: 1.02));
        Restart(TimeSpan.FromSeconds(125));
        await plane.RunAsync(55, Cluster(cpu: 0.5));

        var view = await Past.ReadAsync(Start.AddSeconds(5), Now, "n1", default);
        Assert.Equal([0.4, 1.02, null, null, 0.5], Assert.Single(view.Servers).Cpu);
        Assert.Equal([new TimelineGap(Start.AddSeconds(115), Start.AddSeconds(245))], view.Gaps);
        Assert.Equal(1.02, (await Past.ServersAtAsync(Start.AddSeconds(90), default))[0].Explanation?.Utilisation);
        Assert.Empty(await Past.ServersAtAsync(Start.AddSeconds(118), default));

        // Only the coarser steps are left, and then nothing.
        await TrimAsync(days: 7);
        Assert.Equal(1.02, (await Past.ReadAsync(Start, Now, "n1", default)).Servers[0].PeakCpu[0]);
        Assert.Equal(300, (await Past.ServersAtAsync(Start.AddSeconds(90), default))[0].StepSeconds);
        Assert.Empty(await Past.ServersAtAsync(Start.AddSeconds(180), default));
        await TrimAsync(days: 36);
        await using var db = world.Database.CreateDbContext();
        Assert.Equal(0, await db.ServerHistory.CountAsync());
    }

    [Fact]
    public async Task A_report_says_what_rose_why_and_what_helped()
    {
        await StoreOverloadAsync();
        var moved = Reports.State().Move(0, Reports.S2);
        ((FakeMaps)plane.Get<IMapHistory>()).Recorded =
            Timelines.Of((0, Reports.State()), (3, moved), (4, moved.Elect(Reports.S1, Reports.N2)));

        var report = (await Past.ReportAsync(1, default))!;

        Assert.Equal([new FigureRise("n1", "CPU", 0.4, 0.99, Start.AddMinutes(2), 0.5)], report.Rises);
        Assert.Equal("post:7", report.Why?.Causes[0].Name);
        Assert.Equal([TimelineEventKind.OutsideMove, TimelineEventKind.Failover], report.Actions.Select(action => action.Kind));
        Assert.True(report.Helped);
    }

    [Fact]
    public async Task No_key_names_erases_those_that_are_stored()
    {
        await StoreOverloadAsync();
        Restart(TimeSpan.Zero, noKeyNames: true);
        await plane.RunAsync(5, Cluster());
        Restart(TimeSpan.Zero);

        var report = (await Past.ReportAsync(1, default))!;

        Assert.Equal((null, "Its CPU is at 99 %.", 0.99), (report.Why, report.Incident.Detail, report.Rises[0].Peak));
    }

    [Fact]
    public async Task The_retention_spares_open_incidents_and_the_newest()
    {
        Incident[] all = [Overload(1), Overload(2) with { ResolvedAt = null }, Overload(3)];
        await plane.Get<IncidentStore>().SaveAsync(all, [], null, default);
        await TrimAsync(days: 43);

        Assert.Equal([3, 2], (await Past.IncidentsAsync(Start, Now, default)).Select(incident => incident.Id));
    }

    private static FleetState Cluster(double cpu = 0, string run = "first", long keys = 5000) => HealthWorld.Serving().With(
        node => node with { Use = new(cpu * node.Member.Capacity.CpuMillicores, 1, 0, 0), RunId = run, Vitals = new(Start, keys, 0) }, 1);

    private static Incident Overload(long id)
    {
        var (since, end) = (Start.AddMinutes(2), Start.AddMinutes(4));
        IncidentCondition hot = new("k", "saturated", "n1", IncidentSeverity.Critical, "Hot", "Its CPU is at 99 %.", "post:7", since);
        return new Incident(id, CauseGroup.Load, end, [hot with { EndedAt = end }]) { ResolvedAt = end };
    }

    private async Task StoreOverloadAsync()
    {
        // Its memory and its errors rise too, for reasons of their own.
        double[] loads = [0.4, 0.6, 0.99, 0.95, 0.5];
        var frames = loads.Select((cpu, i) =>
            new ServerFrame(Start.AddMinutes(i), Start.AddMinutes(i + 1), [new("n1", cpu, cpu, 0.1 + (0.2 * i), 1, 10 * i)], [])
            {
                Causes = [new("n1", cpu, new(1000, 0, 0, 0), [new(CauseKind.HotKey, 0.6) { Name = cpu > 0.9 ? "post:7" : "calm" }], [])],
            });
        await plane.Get<ServerHistoryStore>().AppendAsync([.. frames], [], default);
        await plane.Get<IncidentStore>().SaveAsync([Overload(1)], [], null, default);
        world.Real.Advance(TimeSpan.FromHours(8));
    }

    private void Restart(TimeSpan downtime, bool noKeyNames = false)
    {
        plane.Dispose();
        world.Real.Advance(downtime);
        plane = new RecordingPlane(world, noKeyNames);
    }

    private async Task TrimAsync(int days)
    {
        world.Real.Advance(TimeSpan.FromDays(days));
        await plane.Get<ServerHistoryStore>().TrimAsync(Now, default);
        await plane.Get<IncidentStore>().TrimAsync(Now, default);
    }

    private async Task<List<string>> MessagesAsync()
    {
        await using var db = world.Database.CreateDbContext();
        return await db.WebhookDeliveries.OrderBy(row => row.Id).Select(row => row.Kind).ToListAsync();
    }
}
