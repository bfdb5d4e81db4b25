using System.Collections.Concurrent;
using System.Data.Common;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using Microsoft.EntityFrameworkCore;
using Npgsql;
using ShardConsole.ControlPlane.Platform.Runtime.Documents;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Platform.Data.Postgres;

/// <summary>The database that --database names. It holds no resource: Npgsql pools connections by their connection string.</summary>
internal sealed class PostgresDatabase : IDbContextFactory<ControlPlaneDb>
{
    public const string PoolerProblem = "The connection pooler is in transaction mode, so locks and the write fence "
        + "are unreliable. Set pool_mode = session for it, or connect to PostgreSQL directly.";

    private const int ProbeSeconds = 3;

    private readonly NpgsqlConnectionStringBuilder settings;
    private readonly bool isReadOnly;
    private readonly ConcurrentDictionary<string, (string Text, DbContextOptions<PostgresDb> Options)> byHost = new();

    private PostgresDatabase(NpgsqlConnectionStringBuilder settings, PostgresHosts? hosts = null, bool isReadOnly = false)
    {
        (this.settings, this.isReadOnly, Hosts) = (settings, isReadOnly, hosts ?? new PostgresHosts(settings));
        Name = $"database {settings.Database} at {settings.Host}";
        Documents = new PostgresDocuments(Open, $"the {Name}");
    }

    public PostgresHosts Hosts { get; }

    /// <summary>"database NAME at HOST:PORT", for messages.</summary>
    public string Name { get; }

    /// <summary>Holds the password. It names the current primary only, so read it for each new connection.</summary>
    public string ConnectionString => Primary.Text;

    public IDocumentStore Documents { get; }

    private (string Text, DbContextOptions<PostgresDb> Options) Primary => byHost.GetOrAdd(Hosts.Current, host =>
    {
        var text = new NpgsqlConnectionStringBuilder(settings.ConnectionString) { Host = host }.ConnectionString;
        var options = new DbContextOptionsBuilder<PostgresDb>(PostgresDb.OptionsFor(text));
        return (text, (isReadOnly ? options.AddInterceptors(ReadOnlySessions.Instance) : options).Options);
    });

    /// <summary>Null without a URL, and then Npgsql is not loaded. Does not connect.</summary>
    /// <exception cref="StartupException">The options are wrong.</exception>
    public static PostgresDatabase? From(DatabaseOptions options) =>
        options.Url.Length > 0 ? Parse(options)
        : options.PasswordFile.Length > 0 ? throw new StartupException("--database-password-file needs --database.") : null;

    /// <summary>The same database through pools of its own, whose sessions have this application_name.</summary>
    public PostgresDatabase WithApplicationName(string name) => With(copy => copy.ApplicationName = name, isReadOnly);

    /// <summary>The same database through unpooled sessions that cannot write.</summary>
    public PostgresDatabase ReadOnly() => With(copy => copy.Pooling = false, readOnly: true);

    public ControlPlaneDb CreateDbContext() => Open();

    public PostgresDb Open() => new(Primary.Options);

    /// <summary>The connection is not open yet.</summary>
    public DbConnection CreateConnection() => new NpgsqlConnection(ConnectionString);

    /// <summary>Checks the connection, the user's rights and the schema's version. Changes nothing and takes no lock.</summary>
    /// <returns>Whether the schema is this version's.</returns>
    /// <exception cref="StartupException">One of them is wrong.</exception>
    public bool Check()
    {
        var isCurrent = false;
        Prepare(db => isCurrent = PostgresSchema.Check(db, Name));
        return isCurrent;
    }

    /// <summary>Runs <see cref="Check"/>, and brings the schema to this version.</summary>
    /// <exception cref="StartupException">That is not possible.</exception>
    public void Migrate() => Prepare(db => PostgresSchema.Migrate(db, Name));

    /// <summary>Why the database cannot take a write right now; null if it can.</summary>
    public async Task<string?> ProbeAsync(CancellationToken cancellation)
    {
        try
        {
            await using var connection = CreateConnection();
            await connection.OpenAsync(cancellation);
            await using var command = connection.CreateCommand();

            // It changes no row, but has to pass the write fence.
            (command.CommandText, command.CommandTimeout) = ("DELETE FROM settings WHERE false", ProbeSeconds);
            await command.ExecuteNonQueryAsync(cancellation);
            return null;
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.ReadOnlySqlTransaction)
        {
            return "the server is read-only";
        }
        catch (Exception e) when (IsFailure(e))
        {
            return ReasonOf(e);
        }
    }

    /// <summary>Whether two open connections share a server process, or one changes its process between transactions.</summary>
    /// <exception cref="StartupException">The database cannot be used.</exception>
    public bool HasTransactionPooler()
    {
        static int ProcessOf(PostgresDb db)
        {
            db.Database.OpenConnection();
            return db.Database.SqlQueryRaw<int>("SELECT pg_backend_pid()").AsEnumerable().Single();
        }

        var found = false;
        Prepare(one => Prepare(other => found = ProcessOf(one) is var first && (ProcessOf(other) == first || ProcessOf(one) != first)));
        return found;
    }

    /// <summary>A failure of the database as one line with a remedy.</summary>
    public StartupException Refusal(Exception failure)
    {
        var cause = failure.GetBaseException();
        var remedy = (cause as PostgresException)?.SqlState switch
        {
            PostgresErrorCodes.InvalidPassword => "Check the user and the password.",
            PostgresErrorCodes.InvalidAuthorizationSpecification => "Check the user, sslmode and the server's pg_hba.conf.",
            PostgresErrorCodes.InvalidCatalogName => "Create it with CREATE DATABASE, or correct --database.",
            PostgresErrorCodes.InsufficientPrivilege => "Connect as the database's owner, or grant that right.",
            PostgresErrorCodes.DuplicateTable => "It holds other tables. Give the control plane an empty database of its own.",
            not null => "See the server's log.",
            _ when cause is AuthenticationException or CryptographicException =>
                "Check sslmode and the certificates in --database: the server's certificate has to name its host, and a private CA needs "
                + "sslrootcert=FILE. Without a CA file, sslmode=require accepts any certificate.",
            _ when cause.Message.Contains("SSL", StringComparison.Ordinal) =>
                "Turn TLS on at the server, or set sslmode=disable. A root certificate, also ~/.postgresql/root.crt, requires TLS.",
            _ when cause.Message.Contains("password", StringComparison.OrdinalIgnoreCase) =>
                "Give it with --database-password-file or SHARDCONSOLE_Database__Password.",
            _ => "Check --database, and that the server is running.",
        };

        // By its cause, an instance that is taking over tells an outage from a wrong set-up.
        var outage = failure is DbException { IsTransient: true } or SocketException ? failure : null;
        return new StartupException($"The {Name} cannot be used: {ReasonOf(cause)}. {remedy}", outage);
    }

    private static bool IsFailure(Exception e) => e is DbException or SocketException or AuthenticationException or CryptographicException
        or IOException or TimeoutException or UnauthorizedAccessException;

    private static string ReasonOf(Exception failure) =>
        (failure.GetBaseException() is PostgresException server ? server.MessageText : failure.GetBaseException().Message)
        .ReplaceLineEndings(" ").TrimEnd('.', ' ');

    private static PostgresDatabase Parse(DatabaseOptions options) => new(PostgresUrl.Parse(options));

    private PostgresDatabase With(Action<NpgsqlConnectionStringBuilder> change, bool readOnly)
    {
        var copy = new NpgsqlConnectionStringBuilder(settings.ConnectionString);
        change(copy);
        return new PostgresDatabase(copy, Hosts, readOnly);
    }

    private void Prepare(Action<PostgresDb> step)
    {
        try
        {
            Hosts.Refresh();

            // A pooled connection would keep the migration's lock.
            using var db = With(copy => copy.Pooling = false, isReadOnly).Open();
            step(db);
        }
        catch (Exception e) when (IsFailure(e))
        {
            throw Refusal(e);
        }
    }
}
