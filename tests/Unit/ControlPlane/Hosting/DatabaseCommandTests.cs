using System.CommandLine;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Backup;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.ControlPlane.Platform.Runtime.Documents;
using ShardConsole.Unit.ControlPlane.Load.History;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Hosting;

/// <summary>The commands that take --database.</summary>
[Trait("Tier", "Slow")]
public sealed class DatabaseCommandTests : IDisposable
{
    private readonly string url = PostgresServer.Shared.CreateMigrated();
    private readonly PlanWorld sqlite = new();

    private DataFolder Source => sqlite.Database.Folder;

    public void Dispose() => sqlite.Dispose();

    [Fact]
    public async Task A_copy_has_every_row_and_file_continues_the_ids_and_is_never_repeated()
    {
        await FillAsync(sqlite);
        var large = string.Concat(Enumerable.Range(0, PostgresDocuments.PartBytes / 6));
        Source.Documents.WriteText("forecast-state.bin", large);
        Source.Documents.WriteText("imports/1.log", "");
        Source.Documents.WriteText("local-cluster.json", "{}");

        var (exitCode, lines) = await CopyAsync();

        Assert.True(exitCode == 0, lines);
        Assert.Contains("and 4 files", lines);
        Assert.Contains("The audit log is intact: 2 entries.", lines);
        using var copy = new TestDatabase(PostgresServer.Open(url));
        Assert.Equal(("c-1", large), (copy.Folder.ClusterId, copy.Folder.Documents.ReadText("forecast-state.bin")));
        await AssertFilledAsync(copy, sessions: 1);
        Assert.Equal(2, (await CopyAsync()).ExitCode);
    }

    [Fact]
    public async Task A_folder_with_the_released_schema_is_copied_and_keeps_that_schema()
    {
        const string Released = "20261222230000_Idempotency";
        await using var db = sqlite.Database.CreateDbContext();
        await db.Database.MigrateAsync(Released);
        await sqlite.Audit.AddAsync("ann", "halted", "cluster", "", default);

        Assert.Equal(0, (await CopyAsync()).ExitCode);

        Assert.Equal(Released, (await db.Database.GetAppliedMigrationsAsync()).Last());
        Assert.Equal(1L, PostgresServer.Execute(url, "SELECT count(*) FROM audit"));
    }

    [Fact]
    public async Task A_copy_that_reads_back_differently_leaves_the_database_empty()
    {
        await FillAsync(sqlite);
        PostgresServer.Execute(url, """
            CREATE FUNCTION promote() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW."Role" = 'other'; RETURN NEW; END $$;
            CREATE TRIGGER promote BEFORE INSERT ON users FOR EACH ROW EXECUTE FUNCTION promote()
            """);

        var (exitCode, lines) = await CopyAsync();

        Assert.Equal(1, exitCode);
        Assert.StartsWith("Table users reads back differently", lines);
        PostgresServer.Execute(url, "DROP TRIGGER promote ON users");
        Assert.Equal(0, (await CopyAsync()).ExitCode);
    }

    [Fact]
    public async Task A_folder_that_is_in_use_or_mistyped_is_not_copied()
    {
        var mistyped = Path.Combine(Source.Path, "dta");
        using var served = DataFolder.Open(Source.Path, exclusive: true);

        Assert.Contains("is in use by another control plane", (await CopyAsync()).Lines);
        Assert.Equal(2, (await RunAsync("database", "copy", "--data", mistyped, "--database", url)).ExitCode);
        Assert.False(Directory.Exists(mistyped));
    }

    [Fact]
    public async Task A_backup_of_PostgreSQL_restores_into_either_database_without_its_sessions()
    {
        using var world = new PlanWorld(database: new TestDatabase(PostgresServer.Open(PostgresServer.Shared.CreateMigrated())));
        await FillAsync(world);
        var (saved, data) = (Path.Combine(Source.Path, "backup"), Path.Combine(Source.Path, "restored"));
        await using (var file = File.Create(saved))
        {
            var job = new BackupJob(world.Fleet, world.Database.Folder, world.Audit, world.Real, NullLogger<BackupJob>.Instance);
            Assert.Null((await job.RunAsync("ann", () => file, default)).Code);
        }

        Assert.Equal(0, (await RunAsync("restore", saved, "--data", data)).ExitCode);
        Assert.Equal(0, (await RunAsync("restore", saved, "--database", url)).ExitCode);

        Assert.DoesNotContain("a-session", await File.ReadAllTextAsync(saved));
        Assert.Equal("<key/>", await File.ReadAllTextAsync(Path.Combine(data, "keys", "key-1.xml")));
        using var restored = new TestDatabase(PostgresServer.Open(url));
        await AssertFilledAsync(restored, sessions: 0);
        Assert.Contains("never overwritten", (await RunAsync("restore", saved, "--database", url)).Lines);
    }

    [Fact]
    public async Task Reset_password_works_on_a_database_with_state_and_refuses_an_empty_one()
    {
        using var world = new PlanWorld(database: new TestDatabase(PostgresServer.Open(url)));
        await FillAsync(world);

        var (exitCode, lines) = await RunAsync("admin", "reset-password", "--database", url);
        var empty = await RunAsync("admin", "reset-password", "--database", PostgresServer.Shared.CreateDatabase());

        Assert.True(exitCode == 0 && lines.Contains("reset#code="), lines);
        Assert.Equal(1L, PostgresServer.Execute(url, "SELECT count(*) FROM password_resets"));
        Assert.True(empty.ExitCode == 2 && empty.Lines.Contains("holds no state"), empty.Lines);
    }

    private static async Task FillAsync(PlanWorld world)
    {
        Assert.Null(world.Database.Folder.Bind("c-1", 64));
        world.Database.Folder.Documents.WriteText("keys/key-1.xml", "<key/>");
        await world.ProposeAsync(PlanWorld.Of("hot", 0, 2));
        var maps = Timelines.Of((0, Reports.State()), (1, Reports.State().Move(0, Reports.S2)));
        await new MapStore(world.Database).SaveAsync(maps, default);
        await world.Audit.AddAsync("a\0b", "sign-in-failed", "", "", default);
        await using var db = world.Database.CreateDbContext();
        var user = db.Users.Add(new UserRow { Name = "ann", Role = Roles.Administrator }).Entity;
        db.AddRange(new IncidentRow { Id = 7, Body = "{}" }, new ServerHistoryRow { Minutes = 5, Figures = [0, 9] });
        db.Frames.AddRange(Enumerable.Range(0, 1001).Select(i => new FrameRow { Start = i, Data = [0, (byte)i] }));
        await db.SaveChangesAsync();
        db.Sessions.AddRange(Enumerable.Range(0, 3).Select(_ => new SessionRow { UserId = user.Id, Device = "a-session" }));
        await db.SaveChangesAsync();
        await db.Sessions.Where(session => session.Id > 1).ExecuteDeleteAsync();
    }

    private static async Task AssertFilledAsync(TestDatabase database, int sessions)
    {
        await using var db = database.CreateDbContext();
        using var audit = new AuditTrail(database, TimeProvider.System);
        Assert.Equal((1001, 2, sessions), (await db.Frames.CountAsync(), await db.PlanMoves.CountAsync(), await db.Sessions.CountAsync()));
        Assert.Equal("<key/>", database.Folder.Documents.ReadText("keys/key-1.xml"));
        Assert.Equal((7L, (byte)9), ((await db.Incidents.SingleAsync()).Id, (await db.ServerHistory.SingleAsync()).Figures[1]));
        var maps = (await new MapStore(database).LoadAsync(default))!;
        Assert.Equal((Reports.S1, Reports.S2), (maps.At(TestClock.Start).Owners[0], maps.Latest.Owners[0]));
        var session = db.Sessions.Add(new SessionRow { UserId = (await db.Users.SingleAsync()).Id }).Entity;
        await audit.SaveWithAsync(db, [new AuditEntry("ann", "signed-in", "", "")], default);
        Assert.Equal((4L, true), (session.Id, (await audit.VerifyAsync(default)).Intact));
    }

    private static async Task<(int ExitCode, string Lines)> RunAsync(params string[] arguments)
    {
        using var lines = new StringWriter();
        var root = new RootCommand { AdminCommand.Create(lines, lines), RestoreCommand.Create(lines), DatabaseCommand.Create(lines) };
        return (await CommandLine.InvokeAsync(root.Parse(arguments), lines, default), lines.ToString());
    }

    private Task<(int ExitCode, string Lines)> CopyAsync() => RunAsync("database", "copy", "--data", Source.Path, "--database", url);
}
