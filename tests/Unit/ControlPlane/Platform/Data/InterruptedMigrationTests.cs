using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.Unit.ControlPlane.Platform.Data;

/// <summary>A copy of the files between two commands is what a kill leaves: nothing is rolled back or released first.</summary>
public sealed class InterruptedMigrationTests : IDisposable
{
    private const string SchemaQuery = """
        SELECT sql FROM sqlite_schema WHERE sql IS NOT NULL AND name NOT LIKE '\_\_EF%' ESCAPE '\'
        UNION ALL SELECT MigrationId FROM __EFMigrationsHistory ORDER BY 1
        """;

    private readonly DataFolder folder = DataFolder.Open(Directory.CreateTempSubdirectory("shardconsole-unit-").FullName, exclusive: false);

    public void Dispose()
    {
        folder.Dispose();
        Directory.Delete(folder.Path, recursive: true);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("Initial")]
    public async Task A_kill_at_any_command_leaves_the_old_schema_or_the_new_one(string? from)
    {
        using (var old = new ControlPlaneDb(DataRegistration.MigrationOptions(folder.DatabasePath).Options))
        {
            await (from is null ? Task.CompletedTask : old.Database.MigrateAsync(from));
        }

        var before = Applied(folder.DatabasePath);

        var kills = KillAtEachCommand(db => SqliteSchema.Migrate(db, "test"));

        Assert.All(kills, copy => Assert.Equal(before, Applied(copy)));
        await AssertAllStartAsync(kills);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task What_a_killed_migration_of_an_earlier_version_left_is_completed()
    {
        var kills = KillAtEachCommand(db =>
        {
            db.Database.ExecuteSqlRaw("PRAGMA journal_mode=WAL");
            db.Database.Migrate();
        });

        await AssertAllStartAsync(kills);
    }

    [Fact]
    public async Task The_lock_row_of_an_earlier_version_is_ignored()
    {
        using (var db = new ControlPlaneDb(DataRegistration.MigrationOptions(folder.DatabasePath).Options))
        {
            await db.Database.MigrateAsync("Settings");
            await db.Database.ExecuteSqlRawAsync("INSERT INTO __EFMigrationsLock VALUES (1, '2026-12-01 00:00:00+00:00')");
        }

        await AssertStartsAsync(folder.DatabasePath, Expected());
    }

    [Fact]
    public void A_migration_that_another_process_has_just_applied_is_not_repeated()
    {
        var rival = new BeforeTransaction(() => DataRegistration.Migrate(folder));
        using var db = new ControlPlaneDb(DataRegistration.MigrationOptions(folder.DatabasePath).AddInterceptors(rival).Options);

        SqliteSchema.Migrate(db, "test");

        Assert.Equal(Expected(), Read(folder.DatabasePath, SchemaQuery));
    }

    private static List<string> Read(string path, string query)
    {
        using var db = new ControlPlaneDb(DataRegistration.MigrationOptions(path).Options);
        return [.. db.Database.SqlQueryRaw<string>(query)];
    }

    private static List<string> Applied(string path)
    {
        using var db = new ControlPlaneDb(DataRegistration.MigrationOptions(path).Options);
        return [.. db.Database.GetAppliedMigrations()];
    }

    /// <summary>The schema that EF Core's own migrator makes.</summary>
    private List<string> Expected()
    {
        var path = Path.Combine(folder.Path, "expected.db");
        using var db = new ControlPlaneDb(DataRegistration.MigrationOptions(path).Options);
        db.Database.Migrate();
        return Read(path, SchemaQuery);
    }

    private async Task AssertAllStartAsync(List<string> kills)
    {
        var expected = Expected();
        Assert.True(kills.Count > Applied(folder.DatabasePath).Count, $"Only {kills.Count} commands were seen.");
        foreach (var path in kills.Append(folder.DatabasePath))
        {
            await AssertStartsAsync(path, expected);
        }
    }

    private async Task AssertStartsAsync(string path, List<string> expected)
    {
        await Task.Run(() => DataRegistration.Migrate(folder, path)).WaitAsync(TimeSpan.FromMinutes(1));
        Assert.Equal(expected, Read(path, SchemaQuery));
    }

    private List<string> KillAtEachCommand(Action<ControlPlaneDb> migrate)
    {
        var copies = new List<string>();
        void Copy()
        {
            copies.Add(Path.Combine(folder.Path, $"{copies.Count}.db"));
            foreach (var suffix in ((string[])["", "-wal", "-journal"]).Where(suffix => File.Exists(folder.DatabasePath + suffix)))
            {
                File.Copy(folder.DatabasePath + suffix, copies[^1] + suffix);
            }
        }

        var options = DataRegistration.MigrationOptions(folder.DatabasePath).AddInterceptors(new AfterCommand(Copy));
        using var db = new ControlPlaneDb(options.Options);
        migrate(db);
        return copies;
    }

    private sealed class AfterCommand(Action action) : DbCommandInterceptor
    {
        public override int NonQueryExecuted(DbCommand command, CommandExecutedEventData eventData, int result)
        {
            action();
            return result;
        }

        public override object? ScalarExecuted(DbCommand command, CommandExecutedEventData eventData, object? result)
        {
            action();
            return result;
        }
    }

    private sealed class BeforeTransaction(Action action) : DbTransactionInterceptor
    {
        public override InterceptionResult<DbTransaction> TransactionStarting(
            DbConnection connection, TransactionStartingEventData eventData, InterceptionResult<DbTransaction> result)
        {
            action();
            return result;
        }
    }
}
