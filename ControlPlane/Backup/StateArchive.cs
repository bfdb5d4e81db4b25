using System.Data.Common;
using System.IO.Enumeration;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Shared.Backup;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Backup;

/// <summary>Writes the control plane's own state into a backup while it runs.</summary>
internal static class StateArchive
{
    // These are replaced by rename, so each is read whole. Other files belong to the present nodes, or are rebuilt from the history.
    private static readonly string[] PlainFiles = ["model-clock.json", "simulated-fleet.json"];

    // A restore must not revive a session or a reset link that has been used or revoked since.
    private static readonly string[] OmittedTables = ["sessions", "password_resets", "idempotency_keys"];

    /// <summary>State from PostgreSQL is written as a SQLite file too, so any backup restores into either database.</summary>
    /// <exception cref="BackupException">The state cannot be read, or there is no room for a copy of the database.</exception>
    public static async Task WriteAsync(DataFolder folder, FrameWriter output, CancellationToken cancellation)
    {
        DirectoryInfo? scratch = null;
        var copy = folder.DatabasePath + ".backup";
        try
        {
            if (folder.Postgres is null)
            {
                await Task.Run(() => CopyDatabase(folder.DatabasePath, copy), cancellation);
            }
            else
            {
                scratch = Directory.CreateTempSubdirectory("shardconsole-backup-");
                copy = Path.Combine(scratch.FullName, DataFolder.DatabaseName);
                await Task.Run(() => StateCopy.ToSqlite(folder, copy, OmittedTables, cancellation), cancellation);
            }

            await WriteFileAsync(File.OpenRead(copy), DataFolder.DatabaseName, output, cancellation);
            foreach (var name in PlainFiles.Concat(folder.Documents.List(KeyRing.Folder).Where(IsKey)))
            {
                if (folder.Documents.OpenRead(name) is { } document)
                {
                    await WriteFileAsync(document, name, output, cancellation);
                }
            }
        }
        catch (Exception e) when (e is DbException or DbUpdateException or IOException or UnauthorizedAccessException or StartupException)
        {
            cancellation.ThrowIfCancellationRequested();
            var place = folder.Postgres is null ? "data folder" : "temporary folder";
            throw new BackupException(
                $"The control plane cannot copy its state: {e.GetBaseException().Message} Its {place} needs room for a second database.");
        }
        finally
        {
            scratch?.Delete(recursive: true);
            if (folder.Postgres is null)
            {
                File.Delete(copy);
            }
        }
    }

    /// <summary>Copies a SQLite database as of one moment.</summary>
    public static void Snapshot(string database, string copy)
    {
        // A crash may have left one. SQLite keeps the permissions of an empty file.
        File.Delete(copy);
        PrivateFile.Create(copy).Dispose();
        Execute(database, "VACUUM INTO $copy", new SqliteParameter("$copy", copy));
    }

    private static bool IsKey(string name) =>
        FileSystemName.MatchesSimpleExpression("key-*.xml", Path.GetFileName(name), ignoreCase: false);

    private static void CopyDatabase(string database, string copy)
    {
        Snapshot(database, copy);
        Execute(
            copy, "PRAGMA journal_mode=OFF; PRAGMA secure_delete=ON; " + string.Join("; ", OmittedTables.Select(t => $"DELETE FROM {t}")));
    }

    private static void Execute(string database, string sql, params SqliteParameter[] parameters)
    {
        using var connection = new SqliteConnection(
            new SqliteConnectionStringBuilder { DataSource = database, Mode = SqliteOpenMode.ReadWrite, Pooling = false }.ToString());
        connection.Open();
        using var command = new SqliteCommand(sql, connection);
        command.Parameters.AddRange(parameters);
        _ = command.ExecuteNonQuery();
    }

    private static async Task WriteFileAsync(Stream content, string name, FrameWriter output, CancellationToken cancellation)
    {
        await using var file = content;
        await output.WriteJsonAsync(FrameKind.File, new StateFile(name, file.Length), cancellation);
        var buffer = new byte[Math.Clamp(file.Length, 1, BackupFormat.TargetFrameBytes)];
        while (await file.ReadAsync(buffer, cancellation) is > 0 and var read)
        {
            await output.WriteAsync(FrameKind.FileData, buffer.AsMemory(0, read), cancellation);
        }
    }
}
