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
    private const int ProbeSeconds = 3;

    private readonly DbContextOptions<PostgresDb> options;

    private PostgresDatabase(NpgsqlConnectionStringBuilder settings)
    {
        Name = $"database {settings.Database} at {settings.Host}";
        ConnectionString = settings.ConnectionString;
        options = PostgresDb.OptionsFor(ConnectionString);
        Documents = new PostgresDocuments(Open, $"the {Name}");
    }

    /// <summary>"database NAME at HOST:PORT", for messages.</summary>
    public string Name { get; }

    /// <summary>Holds the password.</summary>
    public string ConnectionString { get; }

    public IDocumentStore Documents { get; }

    /// <summary>Null without a URL, and then Npgsql is not loaded. Does not connect.</summary>
    /// <exception cref="StartupException">The options are wrong.</exception>
    public static PostgresDatabase? From(DatabaseOptions options) =>
        options.Url.Length > 0 ? Parse(options)
        : options.PasswordFile.Length > 0 ? throw new StartupException("--database-password-file needs --database.") : null;

    /// <summary>The same database through pools of its own, whose sessions have this application_name.</summary>
    public PostgresDatabase WithApplicationName(string name) => With(settings => settings.ApplicationName = name);

    /// <summary>The same database through unpooled sessions that cannot write.</summary>
    public PostgresDatabase ReadOnly() =>
        With(settings => (settings.Pooling, settings.Options) = (false, $"{settings.Options} -c default_transaction_read_only=on"));

    public ControlPlaneDb CreateDbContext() => Open();

    public PostgresDb Open() => new(options);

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
            (command.CommandText, command.CommandTimeout) = ("SHOW transaction_read_only", ProbeSeconds);
            return await command.ExecuteScalarAsync(cancellation) is "off" ? null : "the server is read-only";
        }
        catch (Exception e) when (IsFailure(e))
        {
            return ReasonOf(e);
        }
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
            _ when cause is AuthenticationException or CryptographicException => "Check sslmode and the certificates in --database.",
            _ when cause.Message.Contains("password", StringComparison.OrdinalIgnoreCase) =>
                "Give it with --database-password-file or SHARDCONSOLE_Database__Password.",
            _ => "Check --database, and that the server is running.",
        };

        // By its cause, an instance that is taking over tells an outage from a wrong set-up.
        var outage = failure is DbException { IsTransient: true } ? failure : null;
        return new StartupException($"The {Name} cannot be used: {ReasonOf(cause)}. {remedy}", outage);
    }

    private static bool IsFailure(Exception e) => e is DbException or SocketException or AuthenticationException or CryptographicException
        or IOException or TimeoutException or UnauthorizedAccessException;

    private static string ReasonOf(Exception failure) =>
        (failure.GetBaseException() is PostgresException server ? server.MessageText : failure.GetBaseException().Message)
        .ReplaceLineEndings(" ").TrimEnd('.', ' ');

    private static PostgresDatabase Parse(DatabaseOptions options) => new(PostgresUrl.Parse(options));

    private PostgresDatabase With(Action<NpgsqlConnectionStringBuilder> change)
    {
        var settings = new NpgsqlConnectionStringBuilder(ConnectionString);
        change(settings);
        return new PostgresDatabase(settings);
    }

    private void Prepare(Action<PostgresDb> step)
    {
        try
        {
            // A pooled connection would keep the migration's lock.
            using var db = With(settings => settings.Pooling = false).Open();
            step(db);
        }
        catch (Exception e) when (IsFailure(e))
        {
            throw Refusal(e);
        }
    }
}
