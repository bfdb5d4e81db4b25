using Microsoft.EntityFrameworkCore;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Store;

/// <summary>On macOS, only fullfsync makes a commit survive a power cut.</summary>
public sealed class FullSyncTests
{
    [Fact]
    public void A_nodes_database_uses_fullfsync()
    {
        using var folder = new StoreFolder();
        folder.Open().Dispose();
        using var database = StoreDatabase.Open(folder.Database);

        NodeStore.Configure(database, new StoreOptions { Folder = folder.Path });

        Assert.Equal("1", database.Execute("PRAGMA fullfsync"));
    }

    [Fact]
    public async Task The_control_planes_database_uses_fullfsync()
    {
        using var database = new TestDatabase();
        await using var db = database.CreateDbContext();

        var values = await db.Database.SqlQueryRaw<int>("PRAGMA fullfsync").ToListAsync(TestContext.Current.CancellationToken);

        Assert.Equal([1], values);
    }
}
