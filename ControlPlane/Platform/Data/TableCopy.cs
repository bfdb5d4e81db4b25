using System.Buffers.Binary;
using System.Reflection;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using ShardConsole.ControlPlane.Platform.Data.Postgres;

namespace ShardConsole.ControlPlane.Platform.Data;

/// <summary>The rows of a table, whatever their order.</summary>
/// <param name="Sum">The sum of the rows' hashes.</param>
internal readonly record struct TableDigest(long Rows, UInt128 Sum)
{
    public TableDigest With(byte[] row) => new(Rows + 1, Sum + BinaryPrimitives.ReadUInt128LittleEndian(SHA256.HashData(row)));
}

/// <summary>
/// Copies tables between SQLite and PostgreSQL, in either direction. It follows the model, so a new table needs no code here.
/// The caller owns the transactions.
/// </summary>
internal static class TableCopy
{
    private const int BatchRows = 1000;
    private const int BatchBytes = 16 << 20;

    private static readonly JsonSerializerOptions Json = new() { NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals };

    /// <summary>The tables that both databases have. Those with a foreign key come last; none of them is referenced itself.</summary>
    public static IReadOnlyList<IEntityType> Tables(ControlPlaneDb db) =>
        [.. db.Model.GetEntityTypes().Where(type => type.ClrType != typeof(DocumentPartRow)).OrderBy(type => type.GetForeignKeys().Any())];

    public static bool HasRows(ControlPlaneDb db, IEntityType table) => Rows(db, table).Any();

    /// <summary>Returns the digest of the source's rows.</summary>
    public static TableDigest CopyRows(ControlPlaneDb from, ControlPlaneDb to, IEntityType table, CancellationToken cancellation)
    {
        var (digest, bytes) = (default(TableDigest), 0L);
        foreach (var row in Rows(from, table))
        {
            var values = Values(table, row);
            (digest, bytes) = (digest.With(values), bytes + values.Length);
            to.Add(row);
            if (digest.Rows % BatchRows == 0 || bytes >= BatchBytes)
            {
                Flush();
            }
        }

        Flush();
        return digest;

        void Flush()
        {
            cancellation.ThrowIfCancellationRequested();
            to.SaveChanges();
            to.ChangeTracker.Clear();
            bytes = 0;
        }
    }

    public static TableDigest Digest(ControlPlaneDb db, IEntityType table, CancellationToken cancellation)
    {
        var digest = default(TableDigest);
        foreach (var row in Rows(db, table))
        {
            cancellation.ThrowIfCancellationRequested();
            digest = digest.With(Values(table, row));
        }

        return digest;
    }

    /// <summary>
    /// Continues a table's ids after the last one that was ever given out, not after the largest that is left. Otherwise the id of an
    /// ended session, which its cookie still holds, would come back.
    /// </summary>
    public static void CopySequence(ControlPlaneDb from, ControlPlaneDb to, IEntityType table)
    {
        if (table.FindPrimaryKey()!.Properties is not [{ ValueGenerated: ValueGenerated.OnAdd } key])
        {
            return;
        }

        var (name, column) = (table.GetTableName(), key.GetColumnName());
        var last = (from is PostgresDb
            ? from.Database.SqlQuery<long>(
                $"SELECT coalesce(pg_sequence_last_value(pg_get_serial_sequence({name}, {column})::regclass), 0)")
            : from.Database.SqlQuery<long>($"SELECT seq FROM sqlite_sequence WHERE name = {name}")).ToList().FirstOrDefault();
        if (last == 0)
        {
            return;
        }

        _ = to is PostgresDb
            ? to.Database.ExecuteSql($"SELECT setval(pg_get_serial_sequence({name}, {column}), {last})")
            : to.Database.ExecuteSql(
                $"DELETE FROM sqlite_sequence WHERE name = {name}; INSERT INTO sqlite_sequence VALUES ({name}, {last})");
    }

    private static byte[] Values(IEntityType table, object row) =>
        JsonSerializer.SerializeToUtf8Bytes(table.GetProperties().Select(property => property.PropertyInfo!.GetValue(row)), Json);

    private static IEnumerable<object> Rows(ControlPlaneDb db, IEntityType table) => (IEnumerable<object>)typeof(TableCopy)
        .GetMethod(nameof(RowsOf), BindingFlags.NonPublic | BindingFlags.Static)!.MakeGenericMethod(table.ClrType).Invoke(null, [db])!;

    private static IQueryable<T> RowsOf<T>(ControlPlaneDb db)
        where T : class => db.Set<T>().AsNoTracking();
}
