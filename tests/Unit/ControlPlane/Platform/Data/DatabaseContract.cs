using System.Collections.Immutable;
using System.Data.Common;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Fleets.Redis;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.ControlPlane.Platform.Runtime.Documents;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Platform.Data;

public sealed class SqliteContractTests() : DatabaseContract(url: null);

[Trait("Tier", "Slow")]
public sealed class PostgresContractTests() : DatabaseContract(PostgresServer.Shared.CreateMigrated());

/// <summary>What the stores need from a database. Both must behave alike.</summary>
public abstract class DatabaseContract : IDisposable
{
    private readonly PlanWorld world;

    protected DatabaseContract(string? url) => world = new(database: new TestDatabase(url is null ? null : PostgresServer.Open(url)));

    private TestDatabase Database => world.Database;

    private IDocumentStore Documents => Database.Folder.Documents;

    public void Dispose()
    {
        world.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task The_audit_rejects_every_change_of_an_entry()
    {
        await world.Audit.AddAsync("ann", "halted", "cluster", "why", default);
        await using var db = Database.CreateDbContext();
        const string Values =
            """audit ("Id", "At", "By", "Action", "Subject", "Detail", "Plan", "Hash") VALUES (1, 0, '', '', '', '', '', '')""";
        string[] changes =
        [
            """UPDATE audit SET "By" = 'bob'""", "DELETE FROM audit",
            $"""INSERT INTO {Values} ON CONFLICT ("Id") DO UPDATE SET "By" = ''""",
            db is PostgresDb ? "TRUNCATE audit" : $"REPLACE INTO {Values}",
        ];

        foreach (var change in changes)
        {
            Assert.Contains("append-only", Assert.ThrowsAny<DbException>(() => db.Database.ExecuteSqlRaw(change)).Message);
        }

        Assert.Equal("ann", (await db.Audit.SingleAsync()).By);
    }

    [Fact]
    public async Task Any_text_and_any_moment_survive_in_the_audit_and_its_chain()
    {
        string[] names = ["a\0b", "\uFDD00\uFDD01\uFDD0", "ü😀\r\n'\"\\", ""];
        foreach (var name in names)
        {
            world.Real.Advance(TimeSpan.FromTicks(1_234_567));
            await world.Audit.AddAsync(name, "signed-in", "", new string('x', AuditTrail.MaxDetail - 1) + "😀", default);
        }

        Assert.Equal(names, (await world.Audit.ListAsync(0, 9, default)).Reverse().Select(row => row.By));
        Assert.Equal(1, await world.Audit.CountAsync(new AuditFilter(Who: "a\0b"), default));
        Assert.Equal(1, await world.Audit.CountAsync(new AuditFilter(Text: "A\0B"), default));
        Assert.Equal((true, 4L), await VerifyAsync());
    }

    [Fact]
    public async Task Audit_filters_take_wildcards_literally_and_ignore_case()
    {
        await world.Audit.AddAsync(new AuditEntry("ann", "plan-approved", "", @"100% of a_b\c", "abcd"), default);
        await world.Audit.AddAsync(new AuditEntry("planner", "plan-proposed", "", "100 of a-b", "ffff"), default);
        await world.Audit.AddAsync(new AuditEntry("policy small", "plan-approved", "", ""), default);

        AuditFilter[] filters = [new(Text: "0%"), new(Text: "A_B"), new(Text: @"\"), new(Plan: "ABC"), new(Automatic: false)];
        foreach (var filter in filters)
        {
            Assert.Equal(["ann"], (await world.Audit.ListAsync(filter, 0, 9, default)).Select(row => row.By));
        }

        Assert.Equal(0, await world.Audit.CountAsync(new AuditFilter(Plan: "_"), default));
    }

    [Fact]
    public async Task Two_processes_append_to_one_chain()
    {
        using var other = new AuditTrail(Database, world.Real);

        await Task.WhenAll(Enumerable.Range(0, 12).Select(i =>
            Task.Run(() => (i % 2 == 0 ? world.Audit : other).AddAsync("ann", "halted", "cluster", $"{i}", default))));

        Assert.Equal((true, 12L), await VerifyAsync());
    }

    [Fact]
    public async Task A_failed_save_leaves_no_entry_and_the_next_one_succeeds()
    {
        await using (var db = Database.CreateDbContext())
        {
            db.Users.AddRange(new UserRow { Name = "ann" }, new UserRow { Name = "ann" });
            await Assert.ThrowsAsync<DbUpdateException>(() => world.Audit.SaveWithAsync(db, [new("root", "user-added", "", "")], default));
        }

        await world.Audit.AddAsync("root", "halted", "cluster", "", default);

        Assert.Equal((true, 1L), await VerifyAsync());
    }

    [Fact]
    public async Task Users_sort_by_bytes_and_concurrent_removals_leave_an_administrator()
    {
        string[] names = ["Zoe", "_x", "ann", "Ärne"];
        await using var db = Database.CreateDbContext();
        db.Users.AddRange(names.Reverse().Select(name => new UserRow { Name = name, Role = Roles.Administrator }));
        await db.SaveChangesAsync();
        var users = new UserStore(Database, new SecurityOptions(), world.Real, QuickPasswords.Hasher, new());
        var listed = await users.ListAsync(default);

        var removals = await Task.WhenAll(listed.Select(user => Task.Run(() => users.RemoveAsync(user.Id, default))));

        Assert.Equal(names, listed.Select(user => user.Name));
        Assert.Single(removals, removal => removal.Refusal is not null);
        Assert.Single(await users.ListAsync(default));
        Assert.False(await users.HasAsync("ann\0", default));
    }

    [Fact]
    public async Task A_plan_is_found_in_any_case_changes_once_and_keeps_the_largest_migration_id()
    {
        var plan = await world.ProposeAsync(PlanWorld.Of("hot", 0, 2));
        (plan.Moves[1].MigrationId, plan.Moves[1].Phase) = (unchecked((long)ulong.MaxValue), byte.MaxValue);
        await world.Plans.SaveMoveAsync(plan.Moves[1], null, default);

        var approvals = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ =>
            Task.Run(() => world.Plans.ChangeAsync(plan, PlanState.Approved, TestClock.Start, "ann", "", null, default))));

        Assert.Single(approvals, isDone => isDone);
        Assert.Equal(plan.Id, (await world.Plans.FindAsync(plan.Id[..20].ToUpperInvariant(), default))?.Id);
        var stored = Assert.Single(await world.Plans.InAsync([PlanState.Approved], default));
        Assert.Equal([PlanState.Proposed, PlanState.Approved], stored.Log.Select(entry => entry.State));
        Assert.Equal((ulong.MaxValue, byte.MaxValue), (unchecked((ulong)stored.Moves[1].MigrationId), stored.Moves[1].Phase));
    }

    [Fact]
    public async Task Frames_are_replaced_read_in_order_and_removed_by_source()
    {
        var (table, tier, metric) = (new FrameTable(Database), HistoryTiers.All[0], LoadMetric.Reads);
        FrameRow Frame(long start, long source, params byte[] data) =>
            new() { Tier = (byte)tier, Metric = (byte)metric, Start = start, Source = source, Data = data };
        var intake = new IntakeRow { Node = "n1", Boot = "b", Last = long.MaxValue, Window = [0, 255] };

        await table.WriteAsync([Frame(20, 0, 1), Frame(10, 7), Frame(10, -1, 0, 3)], [intake], default);
        await table.WriteAsync([Frame(20, 0, 4)], [intake], default);

        Assert.Equal(
            [(10L, -1L, "0003"), (10L, 7L, ""), (20L, 0L, "04")],
            (await table.ReadAsync(tier, metric, 0, 30, default)).Select(f => (f.Start, f.Source, Convert.ToHexString(f.Data))));
        Assert.Equal((1, 2L), (await table.RemoveAsync(7, default), table.ReadSourcesVersion()));
        Assert.Equal((1, 20L), (await table.TrimAsync(tier, 20, default), await table.OldestAsync(default)));
    }

    [Fact]
    public async Task Settings_whose_commit_was_not_acknowledged_come_into_force()
    {
        Database.Crashes.Arm(1, afterIt: true);
        await Assert.ThrowsAsync<CrashException>(() => world.SetAsync(values => values with { MovesPerNode = 7 }));

        await world.Settings.ResolveDoubtAsync(default);

        Assert.Equal((1L, 7), (world.Settings.Now.Version, world.Settings.Now.Values.MovesPerNode));
    }

    [Fact]
    public async Task A_slot_move_whose_commit_was_not_acknowledged_is_taken_back()
    {
        var (journal, layout) = (new RedisJournal(Database), SlotLayout.Even(64));
        var queued = new PhaseEntry(MigrationPhase.Preparing, 0, "", 0, "");
        var empty = new Ledger(new ClusterRecord("redis-1"), layout, ImmutableSortedDictionary<ulong, SlotMove>.Empty);
        Ledger With(string plan) =>
            empty.With(new SlotMove(1, plan, 1, default, layout.SlotsOf(default), Reports.S1, Reports.S2, [queued]));
        await journal.SaveAsync(null, empty);
        Database.Crashes.Arm(1, afterIt: true);
        await Assert.ThrowsAsync<CrashException>(() => journal.SaveAsync(empty, With("refused")));

        await journal.SaveAsync(empty, empty);

        Assert.Empty((await journal.LoadAsync(default))!.Moves);
        await journal.SaveAsync(empty, With("accepted"));
        Assert.Single((await journal.LoadAsync(default))!.Moves);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(PostgresDocuments.PartBytes)]
    [InlineData((2 * PostgresDocuments.PartBytes) + 1)]
    public void A_document_is_replaced_whole_or_not_at_all(int length)
    {
        const string Name = "imports/1.log";
        var content = new byte[length];
        new Random(length).NextBytes(content);
        Documents.WriteText(Name, "old");
        using (var abandoned = Documents.Create(Name))
        {
            abandoned.Content.Write(content);
            Assert.Equal([Name], Documents.List("imports"));
        }

        Assert.Equal("old", Documents.ReadText(Name));
        using (var draft = Documents.Create(Name))
        {
            draft.Content.Write(content);
            draft.Commit();
        }

        using var stored = Documents.OpenRead(Name)!;
        var read = new byte[stored.Length];
        stored.ReadExactly(read);
        Assert.True(content.AsSpan().SequenceEqual(read));
        Assert.Equal(-1, stored.ReadByte());
        Documents.Delete(Name);
        Assert.Null(Documents.OpenRead(Name));
    }

    [Fact]
    public void The_next_start_finds_the_cluster_and_the_keys()
    {
        static ServiceProvider Start(DataFolder folder) =>
            new ServiceCollection().AddDataProtection().PersistKeysTo(folder).Services.BuildServiceProvider();
        Assert.Null(Database.Folder.Bind("c-1", 64));
        using var first = Start(Database.Folder);
        var secret = first.GetDataProtector("test").Protect("secret");

        using var folder = DataFolder.Open(Database.Folder.Path, exclusive: false, Database.Folder.Postgres);
        using var second = Start(folder);

        Assert.Equal(("c-1", 64, "secret"), (folder.ClusterId, folder.SegmentCount, second.GetDataProtector("test").Unprotect(secret)));
        Assert.Matches(@"^keys/key-.*\.xml$", Assert.Single(Documents.List(KeyRing.Folder)));
    }

    [Theory]
    [InlineData("keys/key-1.xml", "")]
    [InlineData("keys/key-1.xml", "<key id=")]
    [InlineData("keys/1.tmp", "")]
    public void A_half_written_key_does_not_block_the_key_ring(string name, string text)
    {
        Documents.WriteText(name, text);
        using var services = new ServiceCollection().AddDataProtection().PersistKeysTo(Database.Folder).Services.BuildServiceProvider();

        var protector = services.GetDataProtector("test");

        Assert.Equal("secret", protector.Unprotect(protector.Protect("secret")));
    }

    private async Task<(bool Intact, long Rows)> VerifyAsync()
    {
        var verdict = await world.Audit.VerifyAsync(default);
        return (verdict.Intact, verdict.Rows);
    }
}
