using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace ShardConsole.ControlPlane.Platform.Data;

/// <summary>Turns on SQLite's fullfsync for each connection. On macOS, a plain fsync leaves data in the drive's cache.</summary>
internal sealed class FullSyncInterceptor : DbConnectionInterceptor
{
    public static readonly FullSyncInterceptor Instance = new();

    /// <inheritdoc/>
    public override void ConnectionOpened(DbConnection connection, ConnectionEndEventData eventData)
    {
        using var command = connection.CreateCommand();
        command.CommandText = "PRAGMA fullfsync = ON";
        command.ExecuteNonQuery();
    }

    /// <inheritdoc/>
    public override Task ConnectionOpenedAsync(
        DbConnection connection, ConnectionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        ConnectionOpened(connection, eventData);
        return Task.CompletedTask;
    }
}
