using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace ShardConsole.ControlPlane.Platform.Data.Postgres;

/// <summary>Makes each session read-only with a statement, because PgBouncer refuses the startup parameter "options".</summary>
internal sealed class ReadOnlySessions : DbConnectionInterceptor
{
    public static readonly ReadOnlySessions Instance = new();

    public override void ConnectionOpened(DbConnection connection, ConnectionEndEventData eventData)
    {
        using var command = Command(connection);
        command.ExecuteNonQuery();
    }

    public override async Task ConnectionOpenedAsync(
        DbConnection connection, ConnectionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        await using var command = Command(connection);
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    private static DbCommand Command(DbConnection connection)
    {
        var command = connection.CreateCommand();
        command.CommandText = "SET default_transaction_read_only = on";
        return command;
    }
}
