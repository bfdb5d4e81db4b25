using System.CommandLine;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Cli;

/// <summary>--database for the commands that open the control plane's state. They find the database as the control plane does.</summary>
internal sealed class DatabaseFlags
{
    private readonly Option<string> url;
    private readonly Option<string> passwordFile = new("--database-password-file")
    {
        Description = "File with the database's password. Default: the variable SHARDCONSOLE_Database__Password",
    };

    public DatabaseFlags(Command command, string description = "PostgreSQL URL of the control plane, instead of --data")
    {
        url = new Option<string>("--database") { Description = description };
        command.Options.Add(url);
        command.Options.Add(passwordFile);
    }

    /// <summary>Opens state that a control plane may be serving. PostgreSQL's schema is then the control plane's to migrate.</summary>
    /// <exception cref="StartupException">The database is empty, or has another version's schema.</exception>
    public static DataFolder OpenExisting(string data, PostgresDatabase? database) => database?.Check() == false
        ? throw new StartupException($"The {database.Name} holds no state of this version. Start this version's control plane on it first.")
        : DataFolder.Open(data, exclusive: false, database);

    /// <summary>The same, but a SQLite database is created or migrated.</summary>
    public static DataFolder OpenMigrated(string data, PostgresDatabase? database)
    {
        var folder = OpenExisting(data, database);
        if (database is null)
        {
            DataRegistration.Migrate(folder);
        }

        return folder;
    }

    /// <summary>Says where an import goes, with a hint if no control plane has used that folder.</summary>
    public static string ImportNote(DataFolder folder, bool isNew)
    {
        if (folder.Postgres is { } database)
        {
            return $"Importing into the {database.Name}.";
        }

        var note = $"Importing into {(isNew ? "a new data folder," : "the existing data folder")} {Path.GetFullPath(folder.Path)}.";
        return folder.ClusterId.Length > 0
            ? note
            : $"{note} It belongs to no cluster yet. To reach a running control plane, give its folder with --data "
                + "(data/redis for --fleet redis), or set SHARDCONSOLE_URL and SHARDCONSOLE_KEY instead.";
    }

    /// <summary>Whether the flag itself names a database.</summary>
    public bool IsGiven(ParseResult parsed) => parsed.GetValue(url) is { Length: > 0 };

    /// <summary>The database of the flag, the environment or appsettings.json; null for SQLite.</summary>
    /// <exception cref="StartupException">The options are wrong.</exception>
    public PostgresDatabase? Find(ParseResult parsed)
    {
        SettingsFile.Check(AppContext.BaseDirectory);
        using var configuration = new ConfigurationManager();
        configuration.AddJsonFile(Path.Combine(AppContext.BaseDirectory, SettingsFile.Name), optional: true)
            .AddEnvironmentVariables("SHARDCONSOLE_");
        var options = configuration.GetSection(DatabaseOptions.Section).Get<DatabaseOptions>() ?? new DatabaseOptions();
        options.Url = parsed.GetValue(url) ?? options.Url;
        options.PasswordFile = parsed.GetValue(passwordFile) ?? options.PasswordFile;
        return PostgresDatabase.From(options);
    }

    /// <summary>Runs a command on the database of <see cref="Find"/>, and turns a failure of that database into one line.</summary>
    public async Task<T> RunAsync<T>(ParseResult parsed, Func<PostgresDatabase?, Task<T>> command)
    {
        var database = Find(parsed);
        try
        {
            return await command(database);
        }
        catch (Exception e) when (database is not null && e is DbException or DbUpdateException)
        {
            throw database.Refusal(e);
        }
    }
}
