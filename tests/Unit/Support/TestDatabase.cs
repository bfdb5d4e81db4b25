using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Npgsql;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Data.Postgres;

namespace ShardConsole.Unit.Support;

/// <summary>A control plane's data folder with an empty database, gone with the test.</summary>
internal sealed class TestDatabase : IDbContextFactory<ControlPlaneDb>, IDisposable
{
    private readonly Func<ControlPlaneDb> create;

    /// <param name="postgres">An empty, migrated database to use instead of SQLite.</param>
    public TestDatabase(PostgresDatabase? postgres = null)
    {
        Folder = DataFolder.Open(Directory.CreateTempSubdirectory("shardconsole-unit-").FullName, exclusive: false, postgres);
        if (postgres is not null)
        {
            var options = new DbContextOptionsBuilder<PostgresDb>(PostgresDb.OptionsFor(postgres.ConnectionString)).AddInterceptors(Crashes).Options;
            create = () => new PostgresDb(options);
            return;
        }

        File.WriteAllBytes(Folder.DatabasePath, EmptyDatabase.Bytes);
        var builder = new DbContextOptionsBuilder<ControlPlaneDb>();
        DataRegistration.Configure(builder, Folder.DatabasePath);
        create = new PooledDbContextFactory<ControlPlaneDb>(builder.AddInterceptors(Crashes, Disk).Options).CreateDbContext;
    }

    public DataFolder Folder { get; }

    /// <summary>Ends the program at a write that a test chooses; lets all pass until then.</summary>
    public CrashingSaves Crashes { get; } = new();

    /// <summary>Only for SQLite.</summary>
    public FullDisk Disk { get; } = new();

    public ControlPlaneDb CreateDbContext() => create();

    public void Dispose()
    {
        DataRegistration.CloseConnections(Folder.DatabasePath);
        if (Folder.Postgres is { } postgres)
        {
            using var connection = (NpgsqlConnection)postgres.CreateConnection();
            NpgsqlConnection.ClearPool(connection);
        }

        Folder.Dispose();
        Directory.Delete(Folder.Path, recursive: true);
    }
}
