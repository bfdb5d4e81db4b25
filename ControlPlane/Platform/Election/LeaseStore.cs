using System.Data;
using System.Data.Common;
using System.Security.Cryptography;
using Npgsql;
using ShardConsole.ControlPlane.Platform.Election.Core;

namespace ShardConsole.ControlPlane.Platform.Election;

/// <summary>
/// The lease and the heartbeats in PostgreSQL. Each call is one round trip that commits by itself, so a paused instance never holds
/// a lock on them. Calls block, and come from one thread at a time. Failures are <see cref="DbException"/>s.
/// </summary>
internal sealed class LeaseStore(Func<string> connectionString, Instance self) : IDisposable
{
    // Persisted, and shared by instances of different versions: only add columns that have a default.
    private const string Tables = """
        SELECT pg_advisory_xact_lock(x'53430003'::int);
        DO $$ BEGIN
            IF to_regclass('shardconsole_lease') IS NULL THEN
                CREATE TABLE IF NOT EXISTS shardconsole_lease (
                    id int PRIMARY KEY CHECK (id = 1), term bigint NOT NULL, holder text NOT NULL, session text NOT NULL,
                    token text NOT NULL, acquired_at timestamptz NOT NULL, expires_at timestamptz NOT NULL);
                CREATE TABLE IF NOT EXISTS shardconsole_instances (
                    id text PRIMARY KEY, host text NOT NULL, address text NOT NULL, version text NOT NULL, runs_alone boolean NOT NULL,
                    certificate text NOT NULL, started_at timestamptz NOT NULL, seen_at timestamptz NOT NULL);
            END IF;
        END $$;
        INSERT INTO shardconsole_lease VALUES (1, 0, '', '', '', now(), now()) ON CONFLICT DO NOTHING;
        DELETE FROM shardconsole_instances
        WHERE id <> @id AND ((host = @host AND address = @address) OR seen_at < now() - interval '1 hour');
        """;

    private const string Beat = """
        INSERT INTO shardconsole_instances (id, host, address, version, runs_alone, certificate, started_at, seen_at)
        VALUES (@id, @host, @address, @version, @alone, @certificate, now(), now())
        ON CONFLICT (id) DO UPDATE SET certificate = excluded.certificate, seen_at = excluded.seen_at;
        """;

    // An expired lease that no other instance has taken is renewed too, so a database outage does not end the term.
    private const string Renewal = "UPDATE shardconsole_lease SET expires_at = clock_timestamp() + @duration WHERE holder = @id;";

    private const string Acquisition = $"""
        UPDATE shardconsole_lease
        SET term = term + 1, holder = @id, session = '{WriteFence.SessionPrefix}' || (term + 1) || '-' || @id, token = @token,
            acquired_at = clock_timestamp(), expires_at = clock_timestamp() + @duration
        WHERE expires_at <= clock_timestamp() OR holder = @id;
        """;

    private const string Release = "UPDATE shardconsole_lease SET holder = '', session = '', expires_at = now() WHERE holder = @id;";

    private const string View = """
        SELECT clock_timestamp(), term, holder, session, token, acquired_at, expires_at FROM shardconsole_lease;
        SELECT id, host, address, version, runs_alone, certificate, started_at, seen_at FROM shardconsole_instances
        WHERE seen_at > now() - interval '1 hour' ORDER BY seen_at DESC LIMIT 100;
        """;

    private DbConnection? connection;
    private string openedWith = "";

    private bool IsOnPrimary => connection is { State: ConnectionState.Open } && openedWith == connectionString();

    /// <summary>Connects, and creates the tables if they are missing. Every other call does so after a failure.</summary>
    public void Open()
    {
        // Short limits, and no wait for a cancellation: a silent server must be noticed while the lease is still valid.
        var settings = new NpgsqlConnectionStringBuilder(openedWith = connectionString())
        {
            Pooling = false,
            Timeout = 5,
            CommandTimeout = 3,
            CancellationTimeout = -1,
        };
        Dispose();
        connection = new NpgsqlConnection(settings.ConnectionString);
        connection.Open();
        using var command = Command(Tables, "");
        command.ExecuteNonQuery();
    }

    /// <summary>Records a heartbeat, applies the request if the lease allows it, and reads the result.</summary>
    public LeaseView Exchange(LeaseRequest request, string certificate)
    {
        try
        {
            if (!IsOnPrimary)
            {
                Open();
            }

            var change = request switch
            {
                LeaseRequest.Acquire => Acquisition,
                LeaseRequest.Renew => Renewal,
                LeaseRequest.Release => Release,
                _ => "",
            };
            using var command = Command(Beat + change + View, certificate);
            using var rows = command.ExecuteReader();
            return Read(rows);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>Releases the lease if this instance holds it, and removes the instance from the list.</summary>
    public void Leave()
    {
        if (!IsOnPrimary)
        {
            Open();
        }

        using var command = Command("DELETE FROM shardconsole_instances WHERE id = @id;" + Release, "");
        command.ExecuteNonQuery();
    }

    public void Dispose()
    {
        connection?.Dispose();
        connection = null;
    }

    private static LeaseView Read(DbDataReader rows)
    {
        DateTimeOffset Time(int column) => rows.GetFieldValue<DateTimeOffset>(column);

        rows.Read();
        var now = Time(0);
        var lease = new Lease(rows.GetInt64(1), rows.GetString(2), rows.GetString(3), rows.GetString(4), Time(5), Time(6));
        var heartbeats = new List<Heartbeat>();
        rows.NextResult();
        while (rows.Read())
        {
            var instance = new Instance(rows.GetString(0), rows.GetString(1), rows.GetString(2), rows.GetString(3), rows.GetBoolean(4));
            heartbeats.Add(new Heartbeat(instance, rows.GetString(5), Time(6), Time(7)));
        }

        // The commit's result comes last.
        rows.Close();
        return new LeaseView(now, lease, heartbeats);
    }

    private DbCommand Command(string sql, string certificate)
    {
        var command = connection!.CreateCommand();
        command.CommandText = sql;
        (string Name, object Value)[] values =
        [
            ("id", self.Id), ("host", self.Host), ("address", self.Address), ("version", self.Version), ("alone", self.RunsAlone),
            ("certificate", certificate), ("duration", Lease.Duration), ("token", RandomNumberGenerator.GetHexString(64)),
        ];
        foreach (var (name, value) in values)
        {
            command.Parameters.Add(new NpgsqlParameter(name, value));
        }

        return command;
    }
}

/// <summary>What a heartbeat does to the lease.</summary>
internal enum LeaseRequest
{
    None,
    Acquire,
    Renew,
    Release,
}
