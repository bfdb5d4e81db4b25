using Hangfire.PostgreSql;
using Microsoft.EntityFrameworkCore;
using Npgsql;
using ShardConsole.ControlPlane.Platform.Runtime.Documents;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Platform.Data.Postgres;

/// <summary>Checks that a database can hold the control plane's state, and brings its schema to this version.</summary>
internal static class PostgresSchema
{
    /// <summary>The schema of Hangfire's tables. Ours are in the first schema of the search path.</summary>
    public const string Jobs = "hangfire";

    private static readonly TimeSpan MigrationTimeout = TimeSpan.FromMinutes(30);

    /// <summary>Changes nothing and takes no lock.</summary>
    /// <returns>Whether the schema is this version's.</returns>
    /// <exception cref="StartupException">The database is unsuitable.</exception>
    public static bool Check(PostgresDb db, string name)
    {
        db.Database.OpenConnection();
        if (Value(db, $"SELECT current_setting('server_encoding')") is not "UTF8" and var encoding)
        {
            throw new StartupException($"The {name} has the encoding {encoding}. Create it with ENCODING 'UTF8'.");
        }

        if (Value(db, $"SELECT current_setting('transaction_read_only')") == "on")
        {
            throw new StartupException($"The {name} is read-only. Name the primary server with --database.");
        }

        var user = Value(db, $"SELECT quote_ident(current_user)");
        if (TableWithoutRights(db) is { } table)
        {
            throw new StartupException(
                $"User {user} cannot read and write {table} in the {name}. Connect as its owner, or GRANT ALL on it.");
        }

        var (known, applied) = (db.Database.GetMigrations().ToList(), db.Database.GetAppliedMigrations().ToList());
        if (applied.Except(known).FirstOrDefault() is { } newer)
        {
            throw new StartupException(
                $"The {name} was written by a newer version (schema {newer}). Start that version, or name another one with --database.");
        }

        var isCurrent = applied.Count == known.Count;
        return MissingRight(db, isCurrent) is not { } right ? isCurrent : throw new StartupException(
            $"User {user} cannot create tables in the {name}. Make the user the database's owner, or run: GRANT {right} TO {user}");
    }

    /// <summary>Safe while other instances do the same.</summary>
    public static void Migrate(PostgresDb db, string name)
    {
        db.Database.SetCommandTimeout(MigrationTimeout);
        db.Database.OpenConnection();

        // Held until the connection closes. EF Core's own lock does not cover its first table, nor Hangfire's.
        db.Database.ExecuteSqlRaw("SELECT pg_advisory_lock(x'53430002'::int)");
        if (!Check(db, name))
        {
            db.Database.Migrate();
        }

        PostgreSqlObjectsInstaller.Install((NpgsqlConnection)db.Database.GetDbConnection(), Jobs);

        // A crash during an upload can leave gigabytes that nothing else would remove.
        db.Documents.Where(part => part.Name.EndsWith(DocumentText.DraftSuffix)).ExecuteDelete();
    }

    // The audit needs no UPDATE or DELETE, and an administrator may well revoke them.
    private static string? TableWithoutRights(PostgresDb db)
    {
        string[] tables = [.. db.Model.GetEntityTypes().Select(type => type.GetTableName()!), "__EFMigrationsHistory"];
        return Value(db, $"""
            SELECT format('%I.%I', nspname, relname) FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
            WHERE relkind = 'r' AND (nspname = {Jobs} OR (nspname = current_schema() AND relname::text = ANY({tables})))
              AND NOT (has_schema_privilege(n.oid, 'USAGE')
                AND has_table_privilege(c.oid, 'SELECT') AND has_table_privilege(c.oid, 'INSERT')
                AND (relname = 'audit' OR (has_table_privilege(c.oid, 'UPDATE') AND has_table_privilege(c.oid, 'DELETE'))))
            ORDER BY nspname = {Jobs}, relname LIMIT 1
            """);
    }

    private static string? MissingRight(PostgresDb db, bool isCurrent) => Value(db, $"""
        SELECT CASE
          WHEN NOT {isCurrent} AND has_schema_privilege(current_schema(), 'CREATE') IS NOT TRUE
            THEN format('USAGE, CREATE ON SCHEMA %I', coalesce(current_schema(), 'public'))
          WHEN to_regnamespace({Jobs}) IS NULL AND NOT has_database_privilege(current_database(), 'CREATE')
            THEN format('CREATE ON DATABASE %I', current_database())
        END
        """);

    private static string? Value(PostgresDb db, FormattableString query) => db.Database.SqlQuery<string?>(query).ToList().FirstOrDefault();
}
