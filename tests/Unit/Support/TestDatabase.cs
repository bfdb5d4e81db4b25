using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Npgsql;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Data.Postgres;

namespace ShardConsole.Unit.Support;

/// <summary>A control plane's data folder with an empty database, gone with the test.</summary>
internal sealed class TestDatabase : IDbContextFactory<ControlPlaneDb>, IDisposable
{
    private readonly DbContextOptions options;

    /// <param name="postgres">An empty, migrated database to use instead of SQLite.</param>
    public TestDatabase(PostgresDatabase? postgres = null)
    {
        Folder = DataFolder.Open(Directory.CreateTempSubdirectory("shardconsole-unit-").FullName, exclusive: false, postgres);
        if (postgres is not null)
        {
            options = new DbContextOptionsBuilder<PostgresDb>(PostgresDb.OptionsFor(postgres.ConnectionString)).AddInterceptors(Crashes).Options;
            return;
        }

        File.WriteAllBytes(Folder.DatabasePath, EmptyDatabase.Bytes);
        var builder = new DbContextOptionsBuilder<ControlPlaneDb>();
        DataRegistration.Configure(builder, Folder.DatabasePath);
        options = builder.AddInterceptors(Crashes).Options;
    }

    public DataFolder Folder { get; }

    /// <summary>Ends the program at a write that a test chooses; lets all pass until then.</summary>
    public CrashingSaves Crashes { get; } = new();

    public ControlPlaneDb CreateDbContext() => options is DbContextOptions<PostgresDb> postgres ? new PostgresDb(postgres) : new ControlPlaneDb(options);

    public void Dispose()
    {
        SqliteConnection.ClearAllPools();
        if (Folder.Postgres is { } postgres)
        {
            using var connection = (NpgsqlConnection)postgres.CreateConnection();
            NpgsqlConnection.ClearPool(connection);
        }

        Folder.Dispose();
        Directory.Delete(Folder.Path, recursive: true);
    }
}
