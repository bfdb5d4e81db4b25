using System.Net;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.EndToEnd;

/// <summary>Nodes that come back at another address, with an empty folder, or not at all.</summary>
[Trait("Tier", "Slow")]
public sealed class ReturningNodeTests
{
    private static readonly string[] Keys = [.. Enumerable.Range(0, 60).Select(i => $"key-{i}")];
    private static readonly string[] PortKinds = ["client", "peer", "gossip", "admin"];

    [Fact]
    public async Task Nodes_are_announced_where_they_restart_and_a_wiped_one_replaces_the_member_of_its_name()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (n1, n2, n3) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        await WriteAsync(cluster, "first");

        // One node moves to another IP address, behind a port mapping.
        await n3.KillAsync();
        var (bound, announced) = (FreePorts.Take(4), FreePorts.Take(4));
        var mappings = announced.Zip(bound, (outer, inner) => new PortMapping(outer, IPEndPoint.Parse($"127.0.0.2:{inner}"))).ToList();
        try
        {
            var flags = PortKinds.Zip(announced, (kind, port) => $"--announce-{kind}-port={port}");
            n3.Reconfigure(announced, [.. Flags(n3, bound, n1.GossipPort), "--bind=127.0.0.2", "--announce=127.0.0.1", .. flags]);
            n3.Start();
            await AssertAnnouncedAsync(cluster);
            await AssertReadAsync(cluster, "first");
            await Task.WhenAll(cluster.Nodes.Select(n => n.KillAsync()));
        }
        finally
        {
            mappings.ForEach(m => m.Dispose());
        }

        // All nodes move at once, and n2 gets the former address of n1.
        int[][] ports = [FreePorts.Take(4), [n1.ClientPort, n1.PeerPort, n1.GossipPort, n1.AdminPort], FreePorts.Take(4)];
        foreach (var (node, own) in cluster.Nodes.Zip(ports))
        {
            node.Reconfigure(own, [.. Flags(node, own, ports[0][2]), "--zone=moved"]);
            node.Start();
        }

        await AssertAnnouncedAsync(cluster);
        await AssertReadAsync(cluster, "first");
        await UntilAsync(cluster, "the meta group has recorded the nodes", state => state.Members.All(m => m.Zone == "moved"));

        var former = (await cluster.Admin.StateAsync(n2)).Node;
        await n2.TerminateAsync();
        Directory.Delete(n2.Folder, recursive: true);
        n2.Start();
        await UntilAsync(cluster, "the wiped member has left", state => IsWhole(state) && state.Members.All(m => m.Id != former));
        await AssertAnnouncedAsync(cluster);
        await AssertReadAsync(cluster, "first");
    }

    [Fact]
    [Trait("Job", "Long")]
    public async Task A_log_that_is_larger_than_the_heap_is_replayed()
    {
        await using var cluster = await TestCluster.StartAsync(1, shardsPerNode: 32);
        var (node, value) = (cluster.Nodes[0], new string('v', 30_000));
        using (var writer = await RespConnection.OpenAsync(node.ClientPort))
        {
            for (var i = 0; i < 6000; i++)
            {
                Assert.Equal("OK", (await writer.ExecuteAsync("SET", $"key-{i}", value)).Text);
            }
        }

        await node.KillAsync();
        node.Variables["DOTNET_GCHeapHardLimit"] = $"{128 << 20:x}";
        node.Start();

        await cluster.WaitUntilServingAsync();
        using var reader = await RespConnection.OpenAsync(node.ClientPort);
        Assert.Equal("6000", (await reader.ExecuteAsync("DBSIZE")).Text);
    }

    [Fact]
    public async Task A_cluster_is_recovered_from_one_of_three_nodes_fences_the_other_two_and_grows_back()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (survivor, lost) = (cluster.Nodes[0], cluster.Nodes.Skip(1).ToList());
        await WriteAsync(cluster, "before");
        await WaitUntilReplicatedAsync(cluster);
        await Task.WhenAll(cluster.Nodes.Select(n => n.KillAsync()));

        var target = survivor.Folder + "-recovered";
        var (exitCode, report) = await Inspection.RunAsync("recover", survivor.Folder, "--to", target, "--accept-data-loss");
        Assert.True(exitCode == 0, report);
        Assert.Contains("Given up:  n2, n3", report, StringComparison.Ordinal);
        Directory.Delete(survivor.Folder, recursive: true);
        Directory.Move(Path.Combine(target, "n1"), survivor.Folder);

        // An old node that returns before the recovered one is stopped on contact; one that returns later does not start.
        lost[0].Start();
        await Eventually.ValueAsync("the old node runs", async () => await cluster.Admin.StateAsync(lost[0]), () => cluster.Output);
        survivor.Start();
        await lost[0].WaitForExitAsync();
        lost[1].Start();
        await lost[1].WaitForExitAsync();
        Assert.All(lost, node => Assert.Equal(2, node.ExitCode));
        Assert.All(lost, node => Assert.Contains("superseded by a recovery", node.Output, StringComparison.Ordinal));
        Assert.All(lost, node => Assert.True(File.Exists(Path.Combine(node.Folder, "node.superseded"))));
        await AssertReadAsync(cluster, "before");
        await WriteAsync(cluster, "after");

        foreach (var node in lost)
        {
            Directory.Delete(node.Folder, recursive: true);
            node.Start();
        }

        await UntilAsync(cluster, "all groups have three replicas again", IsWhole);
        await survivor.KillAsync();
        await AssertReadAsync(cluster, "after");
    }

    /// <summary>Three members with a replica of every group, each the preferred leader of its two shards.</summary>
    private static bool IsWhole(ClusterState state) =>
        state.Members.Select(m => m.Name).Order().SequenceEqual(["n1", "n2", "n3"])
        && state.Members.Select(m => m.Id).Order().ToList() is var ids
        && state.Map.Shards.Select(s => s.Replicas).Append(state.MetaReplicas).All(replicas => replicas.SequenceEqual(ids))
        && ids.TrueForAll(id => state.Map.Shards.Count(s => s.PreferredLeader == id) == 2);

    private static List<string> Flags(NodeProcess node, int[] ports, int seedPort) =>
    [
        .. NodeProcess.Flags(node.Name, ports, node.Folder),
        $"--cluster-key-file={Path.Combine(Path.GetDirectoryName(node.Folder)!, "cluster.key")}", $"--seed=127.0.0.1:{seedPort}",
    ];

    private static Task UntilAsync(TestCluster cluster, string what, Func<ClusterState, bool> holds) => Eventually.TrueAsync(
        what, async () => (await Task.WhenAll(cluster.Nodes.Select(cluster.Admin.ClusterAsync))).All(holds), () => cluster.Output);

    private static Task WaitUntilReplicatedAsync(TestCluster cluster) => Eventually.TrueAsync(
        "all replicas have the same log",
        async () => (await Task.WhenAll(cluster.Nodes.Select(cluster.Admin.StateAsync))).SelectMany(s => s.Status.Replicas)
            .GroupBy(r => r.Shard).All(shard => shard.DistinctBy(r => r.Last).Count() == 1),
        () => cluster.Output);

    private static async Task AssertAnnouncedAsync(TestCluster cluster)
    {
        var expected = cluster.Nodes
            .Select(n => new NodeAddresses("127.0.0.1", n.ClientPort, n.PeerPort, n.GossipPort, n.AdminPort)).ToList();
        await UntilAsync(
            cluster, "all nodes name the new addresses",
            state => state.Members.OrderBy(m => m.Name).Select(m => m.Addresses).SequenceEqual(expected));
        foreach (var node in cluster.Nodes)
        {
            using var connection = await RespConnection.OpenAsync(node.ClientPort);
            var lines = (await connection.ExecuteAsync("CLUSTER", "NODES")).Text!.Split('\n', StringSplitOptions.RemoveEmptyEntries);
            Assert.Equal(expected.Select(a => $"127.0.0.1:{a.ClientPort}@{a.PeerPort}"), lines.Select(line => line.Split(' ')[1]));
            await Eventually.TrueAsync(
                "CLUSTER SLOTS names each node at its new port",
                async () => (await connection.ExecuteAsync("CLUSTER", "SLOTS")).Items.Select(range => range.Items[2].Items[1].Text)
                    .ToHashSet().SetEquals(expected.Select(a => $"{a.ClientPort}")),
                () => cluster.Output);
        }
    }

    private static async Task WriteAsync(TestCluster cluster, string value)
    {
        using var client = Client(cluster);
        foreach (var key in Keys)
        {
            Assert.Equal("+OK", (await client.RepeatAsync("SET", key, $"{key} {value}")).ToString());
        }
    }

    private static async Task AssertReadAsync(TestCluster cluster, string value)
    {
        using var client = Client(cluster);
        foreach (var key in Keys)
        {
            Assert.Equal($"{key} {value}", (await client.RepeatAsync("GET", key)).Text);
        }
    }

    /// <summary>Knows one node, so it reaches the others only by MOVED.</summary>
    private static ShardedClient Client(TestCluster cluster) => new([cluster.Nodes.First(n => n.IsRunning).ClientPort]);
}
