using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Api.Webhooks;
using ShardConsole.ControlPlane.Api.Webhooks.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.Support;
using ShardConsole.Unit.Tidy;

namespace ShardConsole.Unit.ControlPlane.Hosting;

public sealed class ReleasedRowsTests
{
    [Fact]
    public async Task The_promises_server_limits_and_open_webhook_events_of_version_0_3_survive_the_upgrade()
    {
        using var world = new PlanWorld(database: await UpgradedAsync());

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

    private static async Task<TestDatabase> UpgradedAsync()
    {
        var database = new TestDatabase();
        await using var db = database.CreateDbContext();
        await db.Database.MigrateAsync("20261226050000_SlotMoves");
        await db.Database.OpenConnectionAsync();
        var rows = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "tests/Unit/ControlPlane/Hosting/rows-0.3.0.sql"));
        await using var insert = new SqliteCommand(rows, (SqliteConnection)db.Database.GetDbConnection());
        await insert.ExecuteNonQueryAsync();
        await db.Database.MigrateAsync();
        return database;
    }
}
