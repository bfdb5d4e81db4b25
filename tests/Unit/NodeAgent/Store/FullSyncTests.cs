using ShardConsole.NodeAgent.Store;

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
}
