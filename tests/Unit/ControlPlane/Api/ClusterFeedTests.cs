using System.Threading.Channels;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using ShardConsole.ControlPlane.Api;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Live;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;

namespace ShardConsole.Unit.ControlPlane.Api;

public sealed class ClusterFeedTests : IDisposable
{
    private const string End = "end";

    private readonly PlanWorld world = new();
    private readonly HubSubscribers hub = new(NullLogger<HubSubscribers>.Instance);
    private readonly Channel<HubEvent> received = Channel.CreateUnbounded<HubEvent>();
    private readonly ClusterFeed feed;
    private Func<ClusterSummary, ClusterSummary> shape = summary => summary;

    public ClusterFeedTests()
    {
        var json = Options.Create(new JsonHubProtocolOptions());
        ApiJson.Configure(json.Value.PayloadSerializerOptions);
        var cluster = new FakeCluster(world.Fleet) { Shape = summary => shape(summary) };
        feed = new ClusterFeed(cluster, world.Desk, hub, json, new ApiOptions(), world.Real, NullLogger<ClusterFeed>.Instance);
        hub.Add("reader", e => received.Writer.WriteAsync(e).AsTask(), () => received.Writer.Complete());
        hub.ChangeTopics("reader", _ => [.. ClusterHub.Topics, End]);
    }

    public void Dispose() => world.Dispose();

    [Fact]
    public async Task A_push_carries_only_what_has_changed()
    {
        var plan = PlanWorld.Of("one", 2, 4);
        await world.ProposeAsync(plan);
        world.Fleet.Show(plan, 1, MigrationPhase.Preparing);
        world.Fleet.Show(plan, 2, MigrationPhase.Preparing);

        Assert.Equal(["changed 1", "summary", "migrations 1001,1002", $"plan {plan.Hash}"], await PushAsync());
        Assert.Equal(["changed 2"], await PushAsync());
        world.Fleet.Show(plan, 2, MigrationPhase.Shadowing);
        Assert.Equal(["changed 3", "migrations 1002"], await PushAsync());
        await world.Desk.RejectAsync(plan.Hash, null, "ann", "no", default);
        Assert.Equal(["changed 4", $"plan {plan.Hash}"], await PushAsync());
        Assert.Equal(4, feed.Sequence);
    }

    [Fact]
    public async Task A_summary_is_sent_for_a_changed_alert_but_not_for_the_time_or_noise()
    {
        var (seconds, alert) = (0, "Disk full");
        shape = summary => summary with
        {
            Now = summary.Now.AddSeconds(++seconds),
            ClientP99Ms = 3.2 + (seconds * 0.011),
            Alerts = [new FleetAlert(alert, "")],
        };

        Assert.Equal(["changed 1", "summary"], await PushAsync());
        Assert.Equal(["changed 2"], await PushAsync());
        alert = "Clock skew";
        Assert.Equal(["changed 3", "summary"], await PushAsync());
        alert = "Disk full";
        Assert.Equal(["changed 4", "summary"], await PushAsync());
        seconds = 20;
        Assert.Equal(["changed 5", "summary"], await PushAsync());
    }

    [Fact]
    public async Task A_plan_is_sent_for_a_changed_finding_but_not_for_a_new_estimate()
    {
        var (plan, now) = (await world.ProposeAsync(PlanWorld.Of("one", 2)), world.Clock.GetUtcNow());
        var finding = new PlanFinding(FindingKind.Overload, SubjectKind.Node, "n1", FindingResource.Cpu, now, now, 0.7, 0.9, 0.6, default);
        await PushAsync();

        await world.Plans.UpdateFindingsAsync(plan.Id, f => f with { Causes = [finding] }, null, default);
        Assert.Equal(["changed 2", $"plan {plan.Id}"], await PushAsync());
        Assert.Equal(["changed 3"], await PushAsync());
        await world.Plans.UpdateFindingsAsync(plan.Id, f => f with { ReassessedAt = now, BalanceAfter = 1.07 }, null, default);
        Assert.Equal(["changed 4"], await PushAsync());
        await world.Plans.UpdateFindingsAsync(plan.Id, f => f with { Causes = [finding with { Subject = "n2" }] }, null, default);
        Assert.Equal(["changed 5", $"plan {plan.Id}"], await PushAsync());
    }

    [Fact]
    public async Task A_subscriber_that_stops_reading_delays_no_other_and_is_closed_at_the_limit()
    {
        var aborts = 0;
        hub.Add("stalled", _ => new TaskCompletionSource().Task, () => aborts++);
        hub.ChangeTopics("stalled", _ => [ClusterFeed.Changed]);

        for (var push = 1; push <= HubSubscribers.MaxQueuedPushes + 5; push++)
        {
            Assert.Equal($"changed {push}", (await PushAsync())[0]);
            Assert.True(aborts == 0 || push > HubSubscribers.MaxQueuedPushes);
        }

        Assert.Equal(1, aborts);
    }

    private async Task<List<string>> PushAsync()
    {
        await feed.PushAsync(default);
        hub.Publish([new HubEvent(End, "")]);
        return await received.Reader.ReadAllAsync().TakeWhile(e => e.Topic != End).Select(Describe).ToListAsync();
    }

    private static string Describe(HubEvent e) => e.Payload switch
    {
        long number => $"{e.Topic} {number}",
        IReadOnlyList<MigrationRow> rows => $"{e.Topic} {string.Join(',', rows.Select(r => r.Status.Id))}",
        PlanSummary plan => $"{e.Topic} {plan.Id}",
        _ => e.Topic,
    };
}
