using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Api.Webhooks;
using ShardConsole.ControlPlane.Api.Webhooks.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Sharding.Health;
using ShardConsole.ControlPlane.Sharding.Health.Core;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Api.Webhooks;

/// <summary>One webhook that subscribes to all events, on a disk that fills up.</summary>
public sealed class FullDiskWebhookTests : IAsyncLifetime
{
    private readonly WebhookOptions options = new() { MaxWaiting = 4 };
    private readonly WebhookVault vault = new(new EphemeralDataProtectionProvider());
    private readonly FakeTimeProvider time = TestClock.Real();
    private readonly TestDatabase database = new();
    private readonly Receiver receiver = new();
    private readonly WebhookStore store;
    private readonly WebhookSender sender;
    private readonly AuditTrail audit;
    private readonly HealthMonitor health;
    private readonly WebhookDriver driver;

    public FullDiskWebhookTests()
    {
        var fleet = new ScriptedFleet();
        (store, sender, audit) = (new(database, options), new(receiver, vault, options, "orders-eu", time), new(database, time));
        health = new(fleet, new(), new(), time, NullLogger<HealthMonitor>.Instance);
        driver = new(
            store, sender, fleet, health, new ForecastStore(database, new()), options, time,
            new Random(1), NullLogger<WebhookDriver>.Instance, null);
    }

    public async ValueTask InitializeAsync()
    {
        var input = new WebhookInput("ops", "https://hooks.example/ops", null, [.. WebhookKinds.All.Select(kind => kind.Kind)]);
        await new WebhookDesk(database, store, sender, vault, audit, options, time).AddAsync(input, "ann", default);
        await StepAsync();
    }

    public ValueTask DisposeAsync()
    {
        health.Dispose();
        driver.Dispose();
        sender.Dispose();
        audit.Dispose();
        receiver.Dispose();
        database.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task On_a_full_disk_each_event_is_sent_once_in_order_and_stored_later()
    {
        await TellAsync("aaaa");
        await store.GatherAsync(null, null, null, time.GetUtcNow(), default);
        await TellAsync("bbbb");
        await TellAsync("cccc");

        database.Disk.IsFull = true;
        await StepAsync();
        await StepAsync();
        Assert.Equal(3, receiver.Taken.Count);

        database.Disk.IsFull = false;
        await TellAsync("dddd");
        await StepAsync();
        await StepAsync();
        var ids = receiver.Taken.Select(taken => long.Parse(taken.Item2, null)).ToList();
        Assert.Equal(ids.Distinct().Order(), ids);
        Assert.Equal(["aaaa", "bbbb", "cccc", "dddd"], receiver.Taken.Select(taken => taken.Body.Split("\"plan\":\"")[1][..4]));
        var restarted = new WebhookStore(database, options);
        Assert.Equal(0, await restarted.GatherAsync(null, null, null, time.GetUtcNow(), default));
        Assert.Empty(await restarted.HeadsAsync(time.GetUtcNow(), default));
    }

    [Fact]
    public async Task On_a_full_disk_the_queue_keeps_its_limit()
    {
        database.Disk.IsFull = true;

        var queued = 0;
        for (var cause = 0; cause < 2 * options.MaxWaiting; cause++)
        {
            var status = ClusterHealth.Unknown with { Causes = [$"cause {cause}"] };
            queued += await store.GatherAsync(null, status, null, time.GetUtcNow(), default);
        }

        Assert.Equal(options.MaxWaiting, queued);
    }

    private Task TellAsync(string plan) => audit.AddAsync(new AuditEntry("planner", "plan-proposed", plan, "n3 is hot", plan), default);

    private async Task StepAsync()
    {
        await driver.TurnAsync(default);
        await driver.IdleAsync();
    }
}
