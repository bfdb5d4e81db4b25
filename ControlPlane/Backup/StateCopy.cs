using System.Data;
using System.Security.Cryptography;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Load.Import;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Platform.Runtime.Documents;
using ShardConsole.ControlPlane.Sharding.Members;
using ShardConsole.Shared.Backup;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Backup;

/// <summary>What a copy wrote and read back.</summary>
internal sealed record CopySummary(int Tables, long Rows, int Files);

/// <summary>Copies the control plane's state between a data folder and PostgreSQL.</summary>
internal static class StateCopy
{
    private static readonly string[] Files =
        [DataFolder.StampName, ModelClockAnchor.Name, DrainStore.Name, "simulated-fleet.json", "cluster.key"];

    /// <summary>Changes nothing.</summary>
    /// <exception cref="StartupException">The database cannot be used, or a control plane has used it.</exception>
    public static void RequireEmpty(PostgresDatabase target)
    {
        target.Check();
        using var db = target.Open();
        if (db.Database.GetAppliedMigrations().Any() && db.Documents.Any())
        {
            throw NotEmpty(target);
        }
    }

    /// <summary>
    /// Copies a folder in one transaction, which commits only after everything was read back and compared. The folder is not changed:
    /// an older schema is migrated in a temporary copy, so the version that wrote the folder can still open it.
    /// </summary>
    /// <exception cref="StartupException">The folder cannot be read, or the database is not empty.</exception>
    /// <exception cref="BackupException">The comparison failed.</exception>
    public static CopySummary ToPostgres(DataFolder source, PostgresDatabase target, CancellationToken cancellation)
    {
        RequireEmpty(target);
        var scratch = Directory.CreateTempSubdirectory("shardconsole-copy-");
        var snapshot = Path.Combine(scratch.FullName, DataFolder.DatabaseName);
        try
        {
            Snapshot(source, snapshot);
            DataRegistration.Migrate(source, snapshot);
            target.Migrate();
            using var from = OpenSqlite(snapshot);
            using var to = target.Open();
            using var transaction = to.Database.BeginTransaction();

            // A control plane that starts now waits here for its stamp.
            to.Database.ExecuteSqlRaw("LOCK TABLE documents");
            if (to.Documents.Any() || TableCopy.Tables(from).Any(table => TableCopy.HasRows(to, table)))
            {
                throw NotEmpty(target);
            }

            var summary = new CopySummary(
                TableCopy.Tables(from).Count, CopyTables(from, to, cancellation), CopyFiles(source.Documents, to, cancellation));
            transaction.Commit();
            return summary;
        }
        finally
        {
            DataRegistration.CloseConnections(snapshot);
            scratch.Delete(recursive: true);
        }
    }

    /// <summary>Writes the tables, as of one moment, into a new SQLite file.</summary>
    /// <param name="omitted">Tables that stay empty.</param>
    public static void ToSqlite(DataFolder source, string path, IReadOnlyList<string> omitted, CancellationToken cancellation)
    {
        using var to = OpenSqlite(path);
        try
        {
            DataRegistration.Migrate(source, path);
            using var from = source.Postgres!.Open();
            using var snapshot = from.Database.BeginTransaction(IsolationLevel.RepeatableRead);
            using var transaction = to.Database.BeginTransaction();
            foreach (var table in TableCopy.Tables(to))
            {
                if (!omitted.Contains(table.GetTableName()))
                {
                    TableCopy.CopyRows(from, to, table, cancellation);
                }

                TableCopy.CopySequence(from, to, table);
            }

            transaction.Commit();
        }
        finally
        {
            // Closing the last connection moves the write-ahead log into the file.
            SqliteConnection.ClearPool((SqliteConnection)to.Database.GetDbConnection());
        }
    }

    private static void Snapshot(DataFolder source, string snapshot)
    {
        try
        {
            StateArchive.Snapshot(source.DatabasePath, snapshot);
        }
        catch (SqliteException e)
        {
            throw new StartupException(
                $"{source.DatabasePath} cannot be read ({e.Message}). Check the file, and that {Path.GetTempPath()} has room for a copy.");
        }
    }

    private static long CopyTables(ControlPlaneDb from, PostgresDb to, CancellationToken cancellation)
    {
        long rows = 0;
        foreach (var table in TableCopy.Tables(from))
        {
            var read = TableCopy.CopyRows(from, to, table, cancellation);
            TableCopy.CopySequence(from, to, table);
            rows += TableCopy.Digest(to, table, cancellation) == read ? read.Rows : throw Differs($"Table {table.GetTableName()}");
        }

        return rows;
    }

    private static int CopyFiles(IDocumentStore folder, PostgresDb to, CancellationToken cancellation)
    {
        var names = folder.List("").Where(name => Files.Contains(name) || name.StartsWith("forecast-state", StringComparison.Ordinal))
            .Concat(folder.List(KeyRing.Folder)).Concat(folder.List(ImportStore.Uploads)).ToList();
        foreach (var name in names)
        {
            using var file = folder.OpenRead(name) ?? throw new IOException($"{folder.Describe(name)} was deleted during the copy.");
            PostgresDocuments.Insert(to, name, file, cancellation);
            using var stored = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            foreach (var part in to.Documents.Where(p => p.Name == name).OrderBy(p => p.Number).Select(p => p.Data))
            {
                stored.AppendData(part);
            }

            file.Position = 0;
            if (!stored.GetCurrentHash().AsSpan().SequenceEqual(SHA256.HashData(file)))
            {
                throw Differs($"File {name}");
            }
        }

        return names.Count;
    }

    private static ControlPlaneDb OpenSqlite(string path)
    {
        var options = new DbContextOptionsBuilder<ControlPlaneDb>();
        DataRegistration.Configure(options, path);
        return new ControlPlaneDb(options.Options);
    }

    private static BackupException Differs(string what) =>
        new($"{what} reads back differently than it was written. Check the database for triggers or rules that change rows.");

    private static StartupException NotEmpty(PostgresDatabase target) =>
        new($"The {target.Name} already holds a control plane's state, which is never overwritten. Name an empty database.");
}
