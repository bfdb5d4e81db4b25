using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.Bench;

/// <summary>An empty control plane's database on disk, gone when disposed.</summary>
internal sealed class BenchDatabase : IDbContextFactory<ControlPlaneDb>, IDisposable
{
    private readonly DataFolder folder;
    private readonly DbContextOptions<ControlPlaneDb> options;

    public BenchDatabase()
    {
        folder = DataFolder.Open(Directory.CreateTempSubdirectory("shardconsole-bench-").FullName, exclusive: false);
        DataRegistration.Migrate(folder);
        var builder = new DbContextOptionsBuilder<ControlPlaneDb>();
        DataRegistration.Configure(builder, folder.DatabasePath);
        options = builder.Options;
    }

    /// <inheritdoc/>
    public ControlPlaneDb CreateDbContext() => new(options);

    /// <inheritdoc/>
    public void Dispose()
    {
        SqliteConnection.ClearAllPools();
        folder.Dispose();
        Directory.Delete(folder.Path, recursive: true);
    }
}
