using System.Data.Common;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace ShardConsole.Unit.Support;

/// <summary>Fails every write as SQLite does on a full disk, while it is switched on.</summary>
internal sealed class FullDisk : DbCommandInterceptor
{
    public bool IsFull { get; set; }

    public override ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result,
        CancellationToken cancellationToken = default) => Pass(command, result);

    public override ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default) =>
        Pass(command, result);

    private ValueTask<T> Pass<T>(DbCommand command, T result) =>
        IsFull && !command.CommandText.StartsWith("SELECT", StringComparison.Ordinal)
            ? throw new SqliteException("SQLite Error 13: 'database or disk is full'.", 13)
            : ValueTask.FromResult(result);
}
