using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Design;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Platform.Data;

/// <summary>Adds the database.</summary>
internal static class DataRegistration
{
    /// <summary>How long a writer waits for another one, seconds.</summary>
    private const int BusySeconds = 15;

    /// <summary>Creating a context costs about as much as a small query.</summary>
    private const int PooledContexts = 16;

    /// <summary>Adds the data folder and the factory of its database.</summary>
    public static IServiceCollection AddData(this IServiceCollection services, DataFolder folder) => folder.Postgres is { } postgres
        ? services.AddSingleton(folder).AddSingleton<IDbContextFactory<ControlPlaneDb>>(postgres)
            .AddSingleton(p => new DatabaseWatch(postgres.ProbeAsync, TimeProvider.System, p.GetRequiredService<ILoggerFactory>().CreateLogger<DatabaseWatch>()))
            .AddHostedService(p => p.GetRequiredService<DatabaseWatch>()).AddSingleton(typeof(ILogger<>), typeof(OutageLogger<>))
        : services.AddSingleton(folder).AddPooledDbContextFactory<ControlPlaneDb>(options => Configure(options, folder.DatabasePath), PooledContexts);

    /// <summary>Brings the SQLite database of a folder to this version's schema.</summary>
    /// <param name="copy">A file to migrate in its place.</param>
    /// <exception cref="StartupException">A newer version has written it, or it is damaged.</exception>
    public static void Migrate(DataFolder folder, string? copy = null)
    {
        using var db = new ControlPlaneDb(MigrationOptions(copy ?? folder.DatabasePath).Options);
        try
        {
            SqliteSchema.Migrate(db, folder.DatabasePath);
        }
        catch (SqliteException e) when (e.SqliteErrorCode == SQLitePCL.raw.SQLITE_BUSY)
        {
            throw new StartupException(
                $"Another process has locked {folder.DatabasePath} for {BusySeconds} s. Let it finish or stop it, and try again.");
        }
        catch (SqliteException e)
        {
            throw new StartupException($"{folder.DatabasePath} cannot be opened ({e.Message}). Restore it, or name another folder with --data.");
        }
    }

    /// <summary>The connection is not pooled, because its foreign keys are off.</summary>
    public static DbContextOptionsBuilder<ControlPlaneDb> MigrationOptions(string path) => new DbContextOptionsBuilder<ControlPlaneDb>()
        .UseSqlite(new SqliteConnectionStringBuilder(ConnectionString(path)) { ForeignKeys = false, Pooling = false }.ToString())
        .AddInterceptors(FullSyncInterceptor.Instance);

    /// <summary>Chooses SQLite at <paramref name="path"/>.</summary>
    public static void Configure(DbContextOptionsBuilder options, string path) =>
        options.UseSqlite(ConnectionString(path)).AddInterceptors(FullSyncInterceptor.Instance);

    /// <summary>Closes the idle connections to one SQLite file, so that it can be copied or deleted.</summary>
    public static void CloseConnections(string path)
    {
        using var connection = new SqliteConnection(ConnectionString(path));
        SqliteConnection.ClearPool(connection);
    }

    private static string ConnectionString(string path) =>
        new SqliteConnectionStringBuilder { DataSource = path, DefaultTimeout = BusySeconds }.ToString();

    /// <summary>Lets the tool that writes migrations make a context.</summary>
    internal sealed class DesignTimeFactory : IDesignTimeDbContextFactory<ControlPlaneDb>
    {
        /// <inheritdoc/>
        public ControlPlaneDb CreateDbContext(string[] args)
        {
            var options = new DbContextOptionsBuilder<ControlPlaneDb>();
            Configure(options, "design.db");
            return new ControlPlaneDb(options.Options);
        }
    }
}
