using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.NodeAgent.Store;

public sealed class GenesisStoreTests : IDisposable
{
    private readonly StoreFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public void A_genesis_of_another_version_does_not_pass_for_none()
    {
        using var store = folder.Open();
        Assert.Null(GenesisStore.Read(store));

        StoreFolder.MustCommit(store, b => b.SetRecord(GenesisStore.Place, """{"formatVersion":2}"""u8.ToArray()));
        Assert.Contains("unknown version", Assert.Throws<StartupException>(() => GenesisStore.Read(store)).Message, StringComparison.Ordinal);
    }
}
