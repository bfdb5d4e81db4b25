using Microsoft.Data.Sqlite;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Shared.Backup;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Backup;

/// <summary>Writes the control plane's own state into a backup while it runs.</summary>
internal static class StateArchive
{
    /// <summary>Holds the keys that decrypt the webhooks' secrets.</summary>
    private const string KeyRing = "keys";

    // These are replaced by rename, so each is read whole. Other files belong to the present nodes, or are rebuilt from the history.
    private static readonly string[] PlainFiles = ["model-clock.json", "simulated-fleet.json"];

    /// <exception cref="BackupException">The data folder cannot be read, or has no room for a copy of the database.</exception>
    public static async Task WriteAsync(DataFolder folder, FrameWriter output, CancellationToken cancellation)
    {
        var copy = folder.DatabasePath + ".backup";
        try
        {
            await Task.Run(() => CopyDatabase(folder.DatabasePath, copy), cancellation);
            await WriteFileAsync(copy, Path.GetFileName(folder.DatabasePath), output, cancellation);
            var keyRing = new DirectoryInfo(Path.Combine(folder.Path, KeyRing));
            foreach (var name in PlainFiles.Concat(keyRing.Exists ? keyRing.GetFiles("key-*.xml").Select(f => $"{KeyRing}/{f.Name}") : []))
            {
                if (Path.Combine(folder.Path, name) is var path && File.Exists(path))
                {
                    await WriteFileAsync(path, name, output, cancellation);
                }
            }
        }
        catch (Exception e) when (e is SqliteException or IOException or UnauthorizedAccessException)
        {
            cancellation.ThrowIfCancellationRequested();
            throw new BackupException(
                $"The control plane cannot copy its state: {e.Message} Its data folder needs room for a second database.");
        }
        finally
        {
            File.Delete(copy);
        }
    }

    private static void CopyDatabase(string database, string copy)
    {
        // A crash may have left one. SQLite keeps the permissions of an empty file.
        File.Delete(copy);
        PrivateFile.Create(copy).Dispose();
        Execute(database, "VACUUM INTO $copy", new SqliteParameter("$copy", copy));

        // A restore must not revive a session or a reset link that has been used or revoked since.
        Execute(copy, "PRAGMA journal_mode=OFF; PRAGMA secure_delete=ON; "
            + "DELETE FROM sessions; DELETE FROM password_resets; DELETE FROM idempotency_keys");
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

    private static async Task WriteFileAsync(string path, string name, FrameWriter output, CancellationToken cancellation)
    {
        await using var file = File.OpenRead(path);
        await output.WriteJsonAsync(FrameKind.File, new StateFile(name, file.Length), cancellation);
        var buffer = new byte[Math.Clamp(file.Length, 1, BackupFormat.TargetFrameBytes)];
        while (await file.ReadAsync(buffer, cancellation) is > 0 and var read)
        {
            await output.WriteAsync(FrameKind.FileData, buffer.AsMemory(0, read), cancellation);
        }
    }
}
