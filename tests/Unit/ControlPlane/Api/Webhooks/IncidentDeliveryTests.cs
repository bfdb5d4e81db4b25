using System.Net;
using System.Net.Http.Headers;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Api.Webhooks;
using ShardConsole.ControlPlane.Api.Webhooks.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Load.Clients;
using ShardConsole.ControlPlane.Sharding.Health;
using ShardConsole.ControlPlane.Sharding.Incidents;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.ControlPlane.Sharding.Health;
using ShardConsole.Unit.ControlPlane.Sharding.Timeline;

namespace ShardConsole.Unit.ControlPlane.Api.Webhooks;

/// <summary>From the state of three nodes, through incidents, the database and deliveries, to a model of each receiver.</summary>
public sealed class IncidentDeliveryTests : IDisposable
{
    private const int StepSeconds = 2, LimitSeconds = 30;

    private static readonly string[] Faults =
        ["server-down", "server-down", "too-few-replicas", "memory-full", "disk-error", "connection-limit", "node-fault"];

    private static readonly string[] Forms = [.. WebhookForms.All.Select(form => form.Form)];

    private readonly PlanWorld world = new();
    private readonly WebhookVault vault = new(new EphemeralDataProtectionProvider());
    private readonly PagerModel pager;
    private readonly WebhookSender sender;
    private readonly Dictionary<string, Outage> outages = [];
    private RecordingPlane plane;
    private WebhookDriver? driver;

    public IncidentDeliveryTests()
    {
        (pager, plane) = (new PagerModel(world.Real), new RecordingPlane(world));
        sender = new WebhookSender(pager, vault, new(), "shop", world.Real, () => "http://console");
    }

    private DateTimeOffset Now => world.Real.GetUtcNow();

    public static TheoryData<int> Seeds =>
        [.. Enumerable.Range(1, 6).Select(seed => new TheoryDataRow<int>(seed))
            .Select(row => row.Data > 2 ? row.WithTrait("Job", "Long") : row)];

    public void Dispose()
    {
        driver?.Dispose();
        plane.Dispose();
        sender.Dispose();
        pager.Dispose();
        world.Dispose();
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [MemberData(nameof(Seeds))]
    public async Task Every_outage_pages_in_time_and_resolves_only_afterwards(int seed)
    {
        var (random, faults) = (new Random(seed), new List<(int Node, string Kind, DateTimeOffset Until)>());
        bool Every(int seconds) => random.Next(seconds / StepSeconds) == 0;
        await SubscribeAsync(Forms, [.. WebhookKinds.Default]);
        await StepAsync(HealthWorld.Serving());
        var (end, checks) = (Now.AddMinutes(25), 0);
        while (Now < end)
        {
            faults.AddRange(Every(50) ? [(random.Next(1, 4), random.GetItems(Faults, 1)[0], Now.AddSeconds(random.Next(4, 240)))] : []);
            pager.IsDown ^= Every(pager.IsDown ? 120 : 300);
            if (Every(400))
            {
                await plane.Get<ISilences>().AddAsync(new(random.GetItems([null, "n1", "n2"], 1)[0], 2, "work"), "ann", default);
            }

            if (Every(400))
            {
                Restart();
            }

            await StepAsync(faults.Where(f => f.Until > Now).Aggregate(HealthWorld.Serving(), (state, f) => With(state, f.Node, f.Kind)));
            checks += await CheckAsync();
        }

        pager.IsDown = false;
        for (var step = 0; step < 150; step++)
        {
            await StepAsync(HealthWorld.Serving(), seconds: 20);
        }

        await using var db = world.Database.CreateDbContext();
        Assert.NotEqual(0, checks);
        Assert.Empty(Forms.SelectMany(pager.Firing));
        Assert.InRange(pager.Notifications.Count / Forms.Length, 1, 2 * faults.Count);
        Assert.InRange(db.WebhookDeliveries.Count() / Forms.Length, 1, 4 * faults.Count);
        Assert.InRange(db.Incidents.Count(), 1, faults.Count);
    }

    [Fact]
    public async Task A_node_is_lost_when_its_condition_has_lasted_and_a_restart_repeats_nothing()
    {
        await SubscribeAsync(["json"], ["node-lost", "resolved"]);
        var (counts, down) = (new List<int>(), With(HealthWorld.Serving(1, 3), 2, "server-down"));
        await StepAsync(HealthWorld.Serving());
        for (var step = 0; step < 14; step++)
        {
            await StepAsync(down, seconds: 8);
            counts.Add(pager.Notifications.Count);
            if (step == 4)
            {
                Restart();
            }
        }

        Assert.Equal([0, 0, .. Enumerable.Repeat(1, 12)], counts);
        Assert.Single(pager.Firing("json"));
    }

    [Theory]
    [InlineData(503, null, 5)]
    [InlineData(503, 300, 1)]
    [InlineData(410, null, 1)]
    public async Task Extra_attempts_respect_the_receivers_response(int status, int? retryAfter, int expected)
    {
        await SubscribeAsync(["json"], ["incident"]);
        var (state, attempts) = (With(HealthWorld.Serving(), 2, "connection-limit"), 0);
        HttpResponseMessage Refuse()
        {
            attempts++;
            var wait = retryAfter is { } seconds ? new RetryConditionHeaderValue(TimeSpan.FromSeconds(seconds)) : null;
            return new((HttpStatusCode)status) { Headers = { RetryAfter = wait } };
        }

        pager.IsDown = true;
        await StepAsync(HealthWorld.Serving());
        for (var step = 0; step < 12; step++)
        {
            pager.Refusal = step < 7 ? pager.Refusal : Refuse;
            await StepAsync(state, seconds: step < 7 ? 200 : 10);
        }

        Assert.Equal(expected, attempts);
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public async Task An_expected_flush_is_no_loss_and_silences_nothing_else(bool isExpected, int losses)
    {
        FleetState Holding(int keys, int flushes) =>
            HealthWorld.Serving().With(node => node with { Vitals = new(Now, keys, 0) { Flushes = flushes } }, 1);
        await plane.Get<ISilences>().AddAsync(new(null, 60, "nightly", isExpected), "ann", default);

        await StepAsync(Holding(9000, 0));
        await StepAsync(With(Holding(0, 1), 2, "connection-limit"));

        var open = plane.Get<IncidentMonitor>().Open!;
        Assert.Equal((losses, !isExpected), (open.Count(i => i.NeedsAcknowledgement), open[^1].Silenced));
    }

    [Fact]
    public async Task Errors_that_have_risen_are_not_resolved_by_a_restart()
    {
        var state = HealthWorld.Serving();
        for (var step = 0; step < 110; step++)
        {
            if (step == 60)
            {
                Restart();
            }

            plane.Get<ClientHistory>().Add(state.Nodes[0].Id, new(Now, Now.AddSeconds(5), new(100, null, null, null, step < 20 ? 0 : 40)));
            await StepAsync(state, seconds: 5);
        }

        Assert.Equal("errors-rose", Assert.Single(plane.Get<IncidentMonitor>().Open!).Kind);
    }

    private static FleetState With(FleetState state, int node, string kind)
    {
        var problem = new NodeProblem(kind, "") { Kind = kind, Impact = ConditionTable.Of(kind).ImpactOn(ownsSlots: true) };
        return state.With(
            n => kind == "server-down" ? n with { Health = NodeHealth.Dead } : n with { Problems = [.. n.Problems, problem] }, node);
    }

    /// <summary>Returns the number of outages that were due.</summary>
    private async Task<int> CheckAsync()
    {
        var (health, silences, due) = (plane.Get<HealthMonitor>(), await plane.Get<ISilences>().ListAsync(default), 0);
        var holding = health.Conditions.Where(c => c.Impact == Impact.Outage).Select(c => (c.Subject, c.Group)).Distinct();
        foreach (var (server, group) in holding)
        {
            // A return within a minute or so, or after a time in which nothing was known, continues an outage.
            var known = outages.GetValueOrDefault($"{server} {group}");
            var began = known?.SeenAt > Now.AddMinutes(-4) ? known.BeganAt : Now;
            var isHeldUp = pager.IsDown || health.Settled is null || silences.Any(silence => silence.Covers(server));
            var dueAt = known?.SeenAt == Now.AddSeconds(-StepSeconds) && !isHeldUp ? known.DueAt : Now.AddSeconds(LimitSeconds);
            outages[$"{server} {group}"] = new Outage(began, Now, dueAt);
            foreach (var form in Forms.Where(_ => Now >= dueAt))
            {
                var isNotified = server.Length == 0 || pager.Notifications.Exists(n => n.Form == form && n.At >= began && n.Names(server));
                Assert.True(isNotified, $"At {Now:T}, {form} has not heard of {server}'s outage of {group} since {began:T}.");
                Assert.True(pager.Firing(form).Any(alert => alert.Names(server)), $"At {Now:T}, {form} has no alert for {server}.");
                due++;
            }
        }

        return due;
    }

    private void Restart()
    {
        driver?.Dispose();
        plane.Dispose();
        (driver, plane) = (null, new RecordingPlane(world));
    }

    private async Task SubscribeAsync(string[] forms, string[] events)
    {
        var desk = new WebhookDesk(world.Database, plane.Get<WebhookStore>(), sender, vault, world.Audit, new(), world.Real);
        foreach (var form in forms)
        {
            var key = form == "pagerduty" ? new string('0', 32) : null;
            await desk.AddAsync(new WebhookInput(form, $"https://{form}.example", form, events, RoutingKey: key), "ann", default);
        }
    }

    private async Task StepAsync(FleetState state, int seconds = StepSeconds)
    {
        world.Real.Advance(TimeSpan.FromSeconds(seconds));
        world.Fleet.State = state with { AnsweredAt = Now };
        if (world.Scores.Newest is null)
        {
            await world.Intake.StartAsync(state.Map.SegmentCount, reportSeconds: 60, default);
            await world.Scores.RefreshAsync(default);
        }

        plane.Get<HealthMonitor>().Check();
        await plane.Get<IncidentMonitor>().ObserveAsync(default);
        driver ??= new WebhookDriver(
            plane.Get<WebhookStore>(), sender, world.Fleet, plane.Get<HealthMonitor>(), world.Forecasts, new(), world.Real, new Random(1),
            NullLogger<WebhookDriver>.Instance, incidents: plane.Get<IncidentMonitor>(), silences: plane.Get<ISilences>());
        await driver.TurnAsync(default);
        await driver.IdleAsync();
    }

    private sealed record Outage(DateTimeOffset BeganAt, DateTimeOffset SeenAt, DateTimeOffset DueAt);
}
