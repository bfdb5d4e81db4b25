using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Scaling;
using ShardConsole.ControlPlane.Sharding.Scaling.Core;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.WholeLoop.Scaling;

namespace ShardConsole.Unit.ControlPlane.Sharding.Scaling;

public sealed class ScalingJournalTests
{
    /// <summary>Written by the program before it had those fields.</summary>
    private const string Stored = """
        {"added":[{"name":"10.0.0.4:6379","node":"000000000000004d"}],"active":{"plan":"7c1e","step":"Removing",
        "since":"2026-01-01T00:00:00+00:00","servers":[{"name":"10.0.0.4:6379","node":"000000000000004d"}],"request":{"id":"7c1e",
        "count":1,"zones":[],"ticket":""},"members":[],"shards":[],"copies":[],"moves":null,"attempts":0,"failure":"No quota.",
        "startSeconds":"NaN"},"timings":[{"startSeconds":40,"fillSeconds":90,"bytes":1000000000}],"failure":{"plan":"7c1e",
        "reason":"No quota.","at":"2026-01-01T00:00:00+00:00"}}
        """;

    [Fact]
    public async Task A_record_without_the_kinds_of_failures_opens()
    {
        await using var loop = await ScalingLoop.StartAsync(new(DateTimeOffset.UnixEpoch.AddYears(56), 0, 3, _ => new double[64]));
        await using (var db = await loop.Plane.Get<IDbContextFactory<ControlPlaneDb>>().CreateDbContextAsync())
        {
            db.Add(new SettingRow { Name = "scaling", Value = Stored.ReplaceLineEndings("") });
            await db.SaveChangesAsync();
        }

        var record = loop.Plane.Create<ScalingJournal>().Record;

        Assert.True(record.Active is { Step: ResizeStep.Removing, Failure: "No quota.", FailureKind: FailureKind.Transient });
        Assert.Equal(("10.0.0.4:6379", null, 0), (record.Added[0].Name, record.FailedScaleOuts, record.Released.Count));
        Assert.Equal(1.25 * (40 + 90), record.LeadSeconds(new CopyVolume(1e9, 1e9), 600, 12e6, 32e6));
    }

    [Theory]
    [InlineData(1e9, 60, 100)]
    [InlineData(3e9, 60, 300)]
    [InlineData(1e9, 600, 600)]
    public void An_owners_lead_time_grows_with_the_resize_and_is_at_least_the_stated_one(double bytes, double stated, double expected) =>
        Assert.Equal(1.25 * expected, new ScalingRecord().With(new(0, 100, 1e9, 1e9)).OwnerLeadSeconds(new(1e9, bytes), stated));

    [Theory]
    [InlineData(3, 1, PlanState.Running)]
    [InlineData(4, 0, PlanState.Failed)]
    internal async Task An_owner_is_called_after_a_pause_only_if_the_size_is_still_the_plans(int from, int calls, PlanState state)
    {
        await using var loop = await ScalingLoop.StartAsync(new(DateTimeOffset.UnixEpoch.AddYears(56), 0, 3, _ => new double[64]));
        await loop.RunAsync(TimeSpan.FromMinutes(1));
        var (plans, journal, owner) = (loop.Plane.Get<PlanStore>(), loop.Plane.Get<ScalingJournal>(), new Owner());
        var plan = new Plan(PlanKinds.Resize, loop.Now, 1, "", [], new([], [], 1, []), Resize: new(from, 5, 0, [], 1) { ByOwner = true });
        await plans.ProposeAsync(plan, new(0, null, null, 0, 0, 1, null, null, [], [], ""), "ann", default);
        foreach (var next in new[] { PlanState.Approved, PlanState.Running })
        {
            await plans.ChangeAsync((await plans.FindAsync(plan.Hash, default))!, next, loop.Now, "ann", "", null, default);
        }

        await journal.SaveAsync(journal.Record with { Active = new Resize(plan.Hash, ResizeStep.Calling, loop.Now, []) });
        using var steps = loop.Plane.Create<OwnerSteps>(owner);
        await loop.Plane.Create<ResizeDriver>(steps, new ScalingOptions { ResizeCommand = "resize" }).TurnAsync(default);

        Assert.Equal((calls, state), (owner.Calls, (await plans.FindAsync(plan.Hash, default))!.State));
    }

    private sealed class Owner : IClusterOwner
    {
        public int Calls { get; private set; }

        public Task<string?> ResizeAsync(int primaries, CancellationToken giveUp)
        {
            Calls++;
            return Task.FromResult<string?>(null);
        }
    }
}
