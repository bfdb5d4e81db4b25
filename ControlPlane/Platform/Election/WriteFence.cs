using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.ControlPlane.Platform.Election.Core;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Platform.Election;

/// <summary>
/// Makes PostgreSQL refuse the writes of former terms. A session names its term in application_name, and a trigger on every table
/// compares that with the lease. Sessions with other names, such as an operator's or a subcommand's, are not fenced.
/// </summary>
internal static class WriteFence
{
    public const string SessionPrefix = "shardconsole-term-";

    /// <summary>The SQLSTATE of a refused write.</summary>
    public const string Refused = "SC001";

    private const string InsufficientPrivilege = "42501";

    // The server compares with the current lease: a caller that was itself deposed meanwhile must not end its successor's sessions.
    private const string Eviction = $"""
        DO $$ DECLARE former int[];
        BEGIN
            SELECT array_agg(pid) INTO former FROM pg_stat_activity
            WHERE datname = current_database() AND application_name LIKE '{SessionPrefix}%'
                AND application_name <> (SELECT session FROM shardconsole_lease) AND pid <> pg_backend_pid();
            PERFORM pg_terminate_backend(pid) FROM unnest(former) AS pid;
            LOOP
                PERFORM pg_stat_clear_snapshot();
                EXIT WHEN NOT EXISTS (SELECT FROM pg_stat_activity WHERE pid = ANY (former));
                PERFORM pg_sleep(0.01);
            END LOOP;
        END $$
        """;

    /// <summary>Ends the sessions of former terms, migrates the schema and fences every table.</summary>
    /// <returns>The database as the application of this term has to use it.</returns>
    /// <exception cref="StartupException">A right is missing, or the schema is newer.</exception>
    /// <exception cref="DbException">The database is down.</exception>
    public static PostgresDatabase Raise(PostgresDatabase shared, Lease lease)
    {
        var database = shared.WithApplicationName(lease.Session);
        using var db = database.CreateDbContext();
        db.Database.OpenConnection();
        try
        {
            // A transaction that passed the trigger before the election could still commit, and its locks would block this term.
            db.Database.ExecuteSqlRaw(Eviction);
            database.Migrate();
            db.Database.ExecuteSqlRaw(Triggers(db.Model.GetEntityTypes().Select(entity => $"'\"{entity.GetTableName()}\"'")));
            return database;
        }
        catch (StartupException)
        {
            // If this session is lost too, the cause was an outage, which must not end the process.
            db.Database.ExecuteSqlRaw("SELECT 1");
            throw;
        }
        catch (DbException e) when (e.SqlState == InsufficientPrivilege)
        {
            throw new StartupException(
                $"Fencing failed in the {shared.Name} ({e.Message.Split('\n')[0]}). Connect all instances as its owner.");
        }
    }

    private static string Triggers(IEnumerable<string> quotedTables) => $"""
        DO $$ DECLARE target regclass;
        BEGIN
            IF NOT EXISTS (SELECT FROM pg_proc WHERE oid = to_regproc('shardconsole_fence') AND prosrc LIKE '%expires_at%') THEN
                CREATE OR REPLACE FUNCTION shardconsole_fence() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $fence$
                BEGIN
                    IF current_setting('application_name') LIKE '{SessionPrefix}%' THEN
                        IF NOT EXISTS (SELECT FROM shardconsole_lease
                            WHERE session = current_setting('application_name') AND expires_at > clock_timestamp()) THEN
                            RAISE EXCEPTION 'this control plane instance no longer holds the lease' USING ERRCODE = '{Refused}';
                        END IF;
                    END IF;
                    RETURN NULL;
                END $fence$;
            END IF;
            FOR target IN
                SELECT oid FROM pg_class
                WHERE relkind = 'r'
                    AND (oid = ANY (ARRAY[{string.Join(", ", quotedTables)}]::regclass[])
                        OR relnamespace = to_regnamespace('{PostgresSchema.Jobs}'))
                    AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = pg_class.oid AND tgname = 'shardconsole_fence')
            LOOP
                EXECUTE format('CREATE TRIGGER shardconsole_fence BEFORE INSERT OR UPDATE OR DELETE OR TRUNCATE ON %s '
                    || 'FOR EACH STATEMENT EXECUTE FUNCTION shardconsole_fence()', target);
            END LOOP;
        END $$
        """;
}
