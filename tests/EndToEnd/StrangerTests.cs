using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd;

/// <summary>Nodes that a cluster must not take: each is refused, and both sides say why.</summary>
[Trait("Tier", "Slow")]
public sealed class StrangerTests
{
    [Fact]
    public async Task A_node_that_was_started_with_a_copy_of_a_running_nodes_folder_is_refused_and_harms_nothing()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var original = cluster.Nodes[2];
        await original.TerminateAsync();
        var copy = original.Folder + "-copy";
        Directory.CreateDirectory(copy);
        foreach (var file in Directory.GetFiles(original.Folder))
        {
            File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
        }

        original.Start();
        await cluster.WaitUntilServingAsync();
        var map = await cluster.MapAsync();
        var writer = LoadWriter.Start(cluster, Enumerable.Range(0, map.SegmentCount).Where(i => i % 16 == 0).SelectMany(i => Keys.In(new((ushort)i), map.SegmentCount, 1, "w")), writers: 4);
        await writer.WaitForMoreAsync(200);

        var twin = cluster.Join("n3", "n3-copy");
        await twin.WaitForExitAsync();

        Assert.Equal(2, twin.ExitCode);
        await Eventually.TrueAsync("the newcomer says who has its identity", () => Task.FromResult(twin.Output.Contains($"The node at 127.0.0.1:{original.GossipPort} is already running with the identity of this data folder", StringComparison.Ordinal)), () => twin.Output);
        await Eventually.TrueAsync("the other says it too", () => Task.FromResult(original.Output.Contains($"Another node at 127.0.0.1:{twin.GossipPort} has this node's identity", StringComparison.Ordinal)), () => original.Output);
        await writer.WaitForMoreAsync(200);
        await writer.StopAndVerifyAsync();
        Assert.True(original.IsRunning);
    }

    [Fact]
    public async Task A_node_with_another_key_or_of_another_cluster_is_refused_and_both_sides_say_so()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var key = Path.Combine(cluster.Nodes[0].Folder, "..", "other.key");
        await File.WriteAllTextAsync(key, "the key of another cluster");

        var stranger = cluster.Join("n9", key: key);
        await Eventually.TrueAsync(
            "the stranger is told in its health that nobody answers it",
            async () => (await cluster.Admin.HealthAsync(stranger)).Contains("does not respond", StringComparison.Ordinal), () => cluster.Output);
        await Eventually.TrueAsync(
            "the cluster says who called with another key", () => Task.FromResult(cluster.Nodes[0].Output.Contains("signed with a different cluster key", StringComparison.Ordinal)), () => cluster.Output);

        // The same key, and a cluster of its own.
        await stranger.KillAsync();
        var foreign = cluster.Found("f1");
        await Eventually.TrueAsync("the other cluster serves", () => cluster.Admin.IsHealthyAsync(foreign), () => cluster.Output);
        await foreign.TerminateAsync();
        var caller = cluster.Join("f1");
        await Eventually.TrueAsync(
            "both sides say that they do not belong together",
            () => Task.FromResult(caller.Output.Contains("does not respond", StringComparison.Ordinal) && cluster.Nodes[0].Output.Contains("Nodes of another cluster are contacting", StringComparison.Ordinal)), () => cluster.Output);
        Assert.Single((await cluster.Admin.ClusterAsync(cluster.Nodes[0])).Members);
    }
}
