using ShardConsole.ControlPlane.Fleets.LocalCluster;

namespace ShardConsole.Unit.ControlPlane.Fleets.LocalCluster;

public sealed class LocalClusterFileTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("local-cluster-test-").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public void A_first_start_that_was_killed_halfway_is_made_up_for()
    {
        File.WriteAllText(LocalClusterFile.KeyPath(folder), "");

        var made = LocalClusterFile.LoadOrCreate(folder, new LocalClusterOptions { BasePort = 0 });
        var key = File.ReadAllText(LocalClusterFile.KeyPath(folder));

        Assert.Equal((3, 64), (made.Founders, key.Length));
        LocalClusterFile.LoadOrCreate(folder, new LocalClusterOptions { BasePort = 0 });
        Assert.Equal(key, File.ReadAllText(LocalClusterFile.KeyPath(folder)));
    }
}
