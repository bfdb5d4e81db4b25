using System.Data;
using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace ShardConsole.ControlPlane.Platform.Data.Postgres;

/// <summary>
/// Runs serializable transactions one after the other, as SQLite does. PostgreSQL would run them side by side and abort all but one,
/// and each caller would need a retry. Under the lock, each statement sees what the previous holder committed.
/// </summary>
internal sealed class SerialTransactions : DbTransactionInterceptor
{
    public static readonly SerialTransactions Instance = new();

    private const string Lock = "SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SELECT pg_advisory_xact_lock(x'53430001'::int)";

    public override DbTransaction TransactionStarted(DbConnection connection, TransactionEndEventData eventData, DbTransaction result)
    {
        using var command = CommandFor(connection, result);
        command?.ExecuteNonQuery();
        return result;
    }

    public override async ValueTask<DbTransaction> TransactionStartedAsync(
        DbConnection connection, TransactionEndEventData eventData, DbTransaction result, CancellationToken cancellationToken = default)
    {
        using var command = CommandFor(connection, result);
        await (command?.ExecuteNonQueryAsync(cancellationToken) ?? Task.CompletedTask);
        return result;
    }

    private static DbCommand? CommandFor(DbConnection connection, DbTransaction transaction)
    {
        if (transaction.IsolationLevel != IsolationLevel.Serializable)
        {
            return null;
        }

        var command = connection.CreateCommand();
        command.CommandText = Lock;
        return command;
    }
}
