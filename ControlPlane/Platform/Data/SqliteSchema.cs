using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Platform.Data;

/// <summary>
/// Applies all pending migrations in one transaction, so a kill leaves the previous schema. It replaces EF Core's Migrate, whose lock is
/// a row that outlives a killed process. SQLite's own write lock keeps other processes out, and such a row is ignored.
/// </summary>
internal static class SqliteSchema
{
    /// <param name="db">Its connection has foreign keys off: a table rebuild needs that, and cannot switch them in a transaction.</param>
    /// <param name="name">The file, for messages.</param>
    /// <exception cref="StartupException">A newer version has written the database.</exception>
    public static void Migrate(ControlPlaneDb db, string name)
    {
        db.Database.OpenConnection();
        var isCurrent = Pending(db, name).Count == 0;
        db.Database.ExecuteSqlRaw("PRAGMA journal_mode=WAL");
        if (isCurrent)
        {
            return;
        }

        // This takes the write lock. Another process may have migrated meanwhile, so the history is read again.
        using var transaction = db.Database.BeginTransaction();
        var migrator = db.GetService<IMigrator>();
        foreach (var (previous, migration) in Pending(db, name))
        {
            // The script includes the history row. ExecuteSqlRaw reads braces as placeholders.
            var script = migrator.GenerateScript(previous, migration, MigrationsSqlGenerationOptions.NoTransactions);
            db.Database.ExecuteSqlRaw(script.Replace("{", "{{", StringComparison.Ordinal).Replace("}", "}}", StringComparison.Ordinal));
        }

        transaction.Commit();
    }

    private static List<(string Previous, string Migration)> Pending(ControlPlaneDb db, string name)
    {
        var (known, applied) = (db.Database.GetMigrations().ToList(), db.Database.GetAppliedMigrations().ToList());
        if (applied.Except(known).FirstOrDefault() is { } newer)
        {
            throw new StartupException(
                $"{name} was written by a newer version (schema {newer}). Start that version, or name another folder with --data.");
        }

        return [.. known.Prepend(Migration.InitialDatabase).Zip(known).Where(step => !applied.Contains(step.Second))];
    }
}
