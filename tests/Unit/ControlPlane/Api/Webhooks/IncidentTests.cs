using System.Text.Json;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Api.Webhooks;
using ShardConsole.ControlPlane.Api.Webhooks.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Sharding.Health.Core;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Api.Webhooks;

/// <summary>What each payload format receives from the start of a condition to its end.</summary>
public sealed class IncidentTests : IDisposable
{
    private const string Key = "0123456789abcdef0123456789abcdef";

    private static readonly WebhookSight Calm = new([], null, Overload: new(null));
    private static readonly WebhookSight Overloaded =
        Calm with { Overload = new(new("10.0.0.1:6379", "It is saturated.", IsSevere: true)) };

    private readonly TestDatabase database = new();
    private readonly FakeTimeProvider time = TestClock.Real();
    private readonly Receiver receiver = new();
    private readonly AuditTrail audit;
    private readonly WebhookStore store;
    private readonly WebhookSender sender;
    private readonly WebhookDesk desk;
    private Incident[] incidents = [];

    public IncidentTests()
    {
        var (options, vault) = (new WebhookOptions { NodeLostSeconds = 0 }, new WebhookVault(new EphemeralDataProtectionProvider()));
        (audit, store) = (new AuditTrail(database, time), new WebhookStore(database, options));
        sender = new WebhookSender(receiver, vault, options, "shop", time, () => "http://console:5080");
        desk = new WebhookDesk(database, store, sender, vault, audit, options, time);
    }

    public void Dispose()
    {
        sender.Dispose();
        audit.Dispose();
        database.Dispose();
    }

    [Fact]
    public async Task A_shortage_is_announced_once_a_day_and_again_if_it_grows()
    {
        await AddAsync("json", "capacity-short");
        var counts = new List<int>();
        foreach (var (hours, factor) in new[] { (0, 0.5), (1, 1), (1, 1), (1, 2), (1, 1), (24, 1) })
        {
            counts.Add((await StepsAsync((60 * hours, Calm with { Capacity = FakeCapacity.Report(new(factor, null)) }, 0))).Count);
        }

        Assert.Equal([0, 1, 1, 2, 2, 3], counts);
    }

    [Fact]
    public async Task Skill_is_lost_once_until_it_was_really_better()
    {
        await AddAsync("json", "skill-lost");
        var counts = new List<int>();
        foreach (var skill in new[] { 0.2, -0.04, -0.06, -0.02, -0.3, double.NaN, 0.01, -0.2 })
        {
            counts.Add((await StepsAsync((1, Calm with { Skill = skill }, 0))).Count);
        }

        Assert.Equal([0, 0, 1, 1, 1, 1, 1, 2], counts);
    }

    [Fact]
    public async Task PagerDuty_gets_a_trigger_and_its_resolution_and_a_worse_status_is_a_new_incident()
    {
        await AddAsync("pagerduty", "cluster-status");

        var sent = await StepsAsync((0, Calm, ClusterStatus.Degraded), (20, Calm, ClusterStatus.Down), (1, Calm, ClusterStatus.Ok));

        Assert.Equal(
            ["trigger warning", "resolve warning", "trigger critical", "resolve critical"],
            sent.Select(e => $"{e.GetProperty("event_action")} {e.GetProperty("payload").GetProperty("severity")}"));
        Assert.Equal([2, 2], sent.CountBy(e => e.GetProperty("dedup_key").GetString()!).Select(key => key.Value));
        Assert.All(sent, e => Assert.Equal($"{Key} http://console:5080/", $"{e.GetProperty("routing_key")} {e.GetProperty("client_url")}"));
        Assert.DoesNotContain(Key, JsonSerializer.Serialize(await desk.ListAsync(default)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Alertmanager_gets_an_alert_again_until_the_overload_has_stayed_away()
    {
        await AddAsync("alertmanager", "overload");
        var start = time.GetUtcNow();

        var alerts = (await StepsAsync((0, Overloaded, 0), (5, Calm, 0), (5, Overloaded, 0), (5, Calm, 0), (15, Calm, 0)))
            .Select(a => a[0]);

        Assert.Equal([60, 70, 30], alerts.Select(alert => (alert.GetProperty("endsAt").GetDateTimeOffset() - start).TotalMinutes));
        Assert.All(alerts, alert => Assert.Equal(
            """{"alertname":"ShardConsoleOverload","severity":"critical","cluster":"shop","subject":"10.0.0.1:6379"}""",
            alert.GetProperty("labels").GetRawText()));
    }

    [Fact]
    public async Task Slack_gets_the_severity_a_link_and_the_resolution()
    {
        await AddAsync("slack", "node-lost");

        var texts = (await StepsAsync((0, Calm with { Away = ["n1"] }, 0), (20, Calm, 0)))
            .ConvertAll(e => e.GetProperty("text").GetString()!);

        Assert.Equal(
            ["*Node n1 is down* · shop · system · warning", "*Resolved: Node n1 is down* · shop · system"],
            texts.Select(t => t.Split('\n')[0]));
        Assert.All(
            texts, text => Assert.EndsWith("<http://console:5080/fleet?node=n1|Open in ShardConsole>", text, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("node-lost")]
    [InlineData("node-lost", "resolved")]
    public async Task Json_gets_a_resolution_only_on_request(params string[] events)
    {
        await AddAsync("json", events);

        var sent = await StepsAsync((0, Calm with { Away = ["n1"] }, 0), (20, Calm, 0));

        Assert.Equal(events, sent.Select(e => e.GetProperty("event").GetString()));
        Assert.Single(sent.Select(e => e.GetProperty("incident").GetString()).OfType<string>().Distinct());
    }

    [Fact]
    public async Task A_finished_plan_and_capacity_that_runs_out_are_sent_once()
    {
        await AddAsync("json", "plan-finished", "capacity-runs-out");
        var ending =
            Calm with { Capacity = FakeCapacity.Report(null) with { RunsOut = [new(CapacityLimit.Memory, FakeCapacity.Midnight, null)] } };
        await StepsAsync((0, Calm, 0));
        await audit.AddAsync(new AuditEntry("rollout", "plan-done", "7c1e94", "", "7c1e94"), default);

        var sent = await StepsAsync((0, ending, 0), (60, ending, 0));

        Assert.Equal(
            ["Plan 7c1e is done", "The cluster runs out of memory on 2026-03-04"], sent.Select(e => e.GetProperty("title").GetString()));
    }

    [Fact]
    public async Task A_missed_promise_is_one_incident_until_it_is_cleared()
    {
        await AddAsync("json", "promise-missed", "resolved");
        var missed = Calm with { Missed = new Dictionary<string, PlanPromise> { ["7c1e94"] = new(PromiseVerdict.Missed) } };

        var sent = await StepsAsync((0, missed, 0), (1, missed, 0), (1, Calm, 0),
            (1, Calm with { Missed = new Dictionary<string, PlanPromise>() }, 0));

        Assert.Equal(["promise-missed", "resolved"], sent.Select(e => e.GetProperty("event").GetString()));
    }

    [Fact]
    public async Task PagerDuty_needs_a_key_and_keeps_it_when_the_url_changes()
    {
        var refused = await desk.AddAsync(new WebhookInput("p", "https://hooks.example", "pagerduty", ["overload"]), "ann", default);
        await AddAsync("pagerduty", "overload");
        await desk.ChangeAsync(1, new WebhookInput(Url: "https://eu.hooks.example/v2/enqueue"), "ann", default);

        Assert.StartsWith("routingKey:", refused.Outcome.Detail, StringComparison.Ordinal);
        Assert.Equal(Key, Assert.Single(await StepsAsync((0, Overloaded, 0))).GetProperty("routing_key").GetString());
    }

    [Fact]
    public async Task An_open_overload_does_not_hide_that_of_another_server()
    {
        await AddAsync("json", "overload");

        var sent = await StepsAsync((0, Overloaded, 0), (1, Calm with { Overload = new(new("10.0.0.2:6379", "", IsSevere: true)) }, 0));

        Assert.Equal(["10.0.0.1:6379", "10.0.0.2:6379"], sent.Select(e => e.GetProperty("subject").GetString()));
    }

    [Fact]
    public async Task A_silenced_server_is_not_reported_as_lost()
    {
        await AddAsync("json", "node-lost");

        var sent = await StepsAsync((0, Calm with { Away = ["n1", "n2"], Silences = [new(1, "n1", default, "ann", "upgrade")] }, 0));

        Assert.Equal("n2", Assert.Single(sent).GetProperty("subject").GetString());
    }

    [Theory]
    [InlineData("json", "<b id=forged>")]
    [InlineData("slack", "&lt;b id=forged&gt;")]
    [InlineData("alertmanager", "<b id=forged>")]
    [InlineData("pagerduty", "<b id=forged>")]
    public async Task Each_revision_of_an_incident_is_sent_once_with_its_link_and_then_its_end(string form, string key)
    {
        await AddAsync(form, [.. WebhookKinds.Default]);
        foreach (var revision in (int[])[1, 1, 2])
        {
            incidents = [FakePast.Loss with { Revision = revision, AnnouncedAt = FakePast.At }];
            await StepsAsync((1, Calm, 0));
        }

        incidents = [];
        var sent = await StepsAsync((1, Calm, 0));

        Assert.Equal(WebhookForms.IsPager(form) ? 4 : 3, sent.Count);
        Assert.Contains(key, sent[0].GetRawText(), StringComparison.Ordinal);
        Assert.All(sent, e => Assert.Contains("/timeline?incident=1", e.GetRawText(), StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("alertmanager")]
    [InlineData("pagerduty")]
    public async Task A_revision_of_the_same_severity_is_a_new_alert_and_each_alert_ends(string form)
    {
        await AddAsync(form, [.. WebhookKinds.Default]);
        foreach (var revision in (int[])[1, 2])
        {
            incidents = [FakePast.Loss with { Revision = revision, AnnouncedAt = FakePast.At }];
            await StepsAsync((1, Calm, 0));
        }

        incidents = [];
        var sent = await StepsAsync((1, Calm, 0));

        var identities = sent.Select(e => $"{(form == "pagerduty" ? e.GetProperty("dedup_key") : e[0].GetProperty("labels"))}");
        Assert.Equal([2, 2], identities.CountBy(identity => identity).Select(alert => alert.Value));
        Assert.Contains("\"condition\":\"data-lost\",\"server\":\"n1\"", sent[0].GetRawText(), StringComparison.Ordinal);
    }

    [Fact]
    public void An_alert_from_before_an_upgrade_ends_with_the_labels_that_it_began_with()
    {
        var stored = JsonSerializer.Deserialize<IncidentReference>("""{"Id":1,"Revision":2,"Condition":"data-lost","Servers":["n1"]}""");
        var e = new WebhookEvent("incident", FakePast.At, "", "", "", "incident 1", "", "/") { Incident = stored };

        Assert.Contains("\"subject\":\"incident 1\"}", WebhookBody.Of("alertmanager", e, 1, "shop", ""), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_webhook_gets_an_open_incident_once()
    {
        incidents = [FakePast.Loss with { Revision = 1, AnnouncedAt = FakePast.At }];
        await StepsAsync((0, Calm, 0));
        await AddAsync("json", [.. WebhookKinds.Default]);

        Assert.Equal("data-lost", Assert.Single(await StepsAsync((1, Calm, 0), (1, Calm, 0))).GetProperty("condition").GetString());
    }

    private Task<WebhookSecret> AddAsync(string form, params string[] events) => desk.AddAsync(
        new WebhookInput(form, "https://hooks.example", form, events, RoutingKey: form == "pagerduty" ? Key : null), "ann", default);

    private async Task<List<JsonElement>> StepsAsync(params (int Minutes, WebhookSight Sight, ClusterStatus Status)[] steps)
    {
        foreach (var (minutes, sight, status) in steps)
        {
            time.Advance(TimeSpan.FromMinutes(minutes));
            await store.GatherAsync(sight, ClusterHealth.Unknown with { Status = status }, incidents, time.GetUtcNow(), default);
            while (await store.HeadsAsync(time.GetUtcNow(), default) is [var (webhook, delivery)])
            {
                await sender.SendAsync(webhook, delivery, default);
                delivery.State = WebhookStore.Delivered;
                await store.SaveAsync(delivery, default);
            }
        }

        return [.. receiver.Taken.Select(request => JsonSerializer.Deserialize<JsonElement>(request.Body))];
    }
}
