using ShardConsole.ControlPlane.Fleets.LocalCluster;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.ControlPlane.Fleets.LocalCluster;

public sealed class LocalClusterFileTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("local-cluster-test-").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public void Local_nodes_get_the_capacities_that_are_set()
    {
        var options = new LocalClusterOptions { BasePort = 0, NodeMemoryBytes = 11, NodeDiskBytesPerSecond = 12, NodeNetworkBytesPerSecond = 13 };
        var cluster = LocalClusterFile.LoadOrCreate(folder, options);

        var flags = cluster.Nodes[0].Arguments(options, cluster, folder, "").Chunk(2).ToLookup(pair => pair[0], pair => pair[1]);

        Assert.Equal(["11", "12", "13"], [.. flags["--memory-bytes"], .. flags["--disk-bytes-per-second"], .. flags["--network-bytes-per-second"]]);
    }

    [Theory]
    [InlineData(8000, 500)]
    [InlineData(600, 200)]
    [InlineData(1, 10)]
    public void Local_nodes_share_a_small_quota(int machine, int each) =>
        Assert.Equal(each, new LocalClusterOptions().DefaultNodeCpu(new MachineLimits(machine, 1)));

    [Theory]
    [InlineData("cluster.key", "")]
    [InlineData("cluster.key.new", "0a1")]
    [InlineData("local-cluster.json", "")]
    [InlineData("local-cluster.json.new", "{\"form")]
    public void An_unfinished_file_is_replaced_while_no_node_has_run(string name, string text)
    {
        var options = new LocalClusterOptions { BasePort = 0 };
        LocalClusterFile.LoadOrCreate(folder, options);
        File.Delete(Path.Combine(folder, name.Replace(".new", "", StringComparison.Ordinal)));
        File.WriteAllText(Path.Combine(folder, name), text);

        var cluster = LocalClusterFile.LoadOrCreate(folder, options);

        Assert.Equal(cluster.Nodes, LocalClusterFile.LoadOrCreate(folder, options).Nodes);
        Assert.Equal(64, File.ReadAllText(LocalClusterFile.KeyPath(folder)).Length);
    }

    [Fact]
    public void The_ports_and_the_key_of_nodes_that_have_run_are_never_replaced()
    {
        var options = new LocalClusterOptions { BasePort = 0 };
        var node = Directory.CreateDirectory(LocalClusterFile.LoadOrCreate(folder, options).Nodes[0].Folder(folder));
        File.WriteAllText(Path.Combine(node.FullName, "node.db"), "data");
        File.WriteAllText(LocalClusterFile.KeyPath(folder), "");
        File.WriteAllText(Path.Combine(folder, "local-cluster.json"), "");

        var error = Assert.Throws<StartupException>(() => LocalClusterFile.LoadOrCreate(folder, options));

        Assert.Contains("Restore it", error.Message, StringComparison.Ordinal);
        Assert.Empty(File.ReadAllText(LocalClusterFile.KeyPath(folder)));
    }

    [Fact]
    public void A_first_start_that_was_killed_halfway_is_made_up_for()
    {
        File.WriteAllText(LocalClusterFile.KeyPath(folder), "");

        var made = LocalClusterFile.LoadOrCreate(folder, new LocalClusterOptions { BasePort = 0 });
        Assert.All(made.Nodes, node => Assert.InRange(node.ClientPort, 1024, 32_767));
        var key = File.ReadAllText(LocalClusterFile.KeyPath(folder));

        Assert.Equal((3, 64), (made.Founders, key.Length));
        LocalClusterFile.LoadOrCreate(folder, new LocalClusterOptions { BasePort = 0 });
        Assert.Equal(key, File.ReadAllText(LocalClusterFile.KeyPath(folder)));
    }
}
