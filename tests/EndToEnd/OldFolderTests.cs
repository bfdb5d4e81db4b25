using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd;

/// <summary>n2 is behind, n1 is down, and n3 starts from an old copy of its folder. Only n1 has the last writes.</summary>
[Trait("Tier", "Slow")]
public sealed class OldFolderTests
{
    private const int Writes = 40;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_member_that_saw_the_node_run_later_keeps_it_from_voting_whichever_starts_first(bool oldStartsFirst)
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (n1, n2, n3) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        await cluster.WaitUntilSettledAsync();
        await n3.TerminateAsync();
        var copy = Directory.GetFiles(n3.Folder).ToDictionary(file => file, File.ReadAllBytes);
        n3.Start();
        await cluster.WaitUntilSettledAsync();
        var (id, mark) = ((await cluster.Admin.StateAsync(n3)).Node, MarkOf(copy[Path.Combine(n3.Folder, "node.life")]));
        await Eventually.TrueAsync("n2 has seen a renewal", async () =>
            (await cluster.Admin.StateAsync(n2)).Gossip.Any(member => member.Node == id && member.Incarnation > mark + 5000));
        await n2.TerminateAsync();
        await WriteAndRestoreAsync(cluster, copy);

        var (first, second) = oldStartsFirst ? (n3, n2) : (n2, n3);
        first.Start();
        await SaysAsync(cluster, first, "");
        second.Start();
        await SaysAsync(cluster, n3, "The later writes are only on n1 or n2");
        n1.Start();

        await cluster.WaitUntilSettledAsync();
        await AssertWritesAsync(n2);
        await Eventually.TrueAsync("n3 counts as repaired", () =>
            Task.FromResult(MarkOf(File.ReadAllBytes(Path.Combine(n3.Folder, "node.life"))) > mark));
    }

    [Fact]
    public async Task Without_a_witness_the_returning_node_keeps_the_writes_and_says_so_while_the_others_serve()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (n1, n2, n3) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        await cluster.WaitUntilSettledAsync();
        await n2.TerminateAsync();
        await n3.TerminateAsync();
        var copy = Directory.GetFiles(n3.Folder).ToDictionary(file => file, File.ReadAllBytes);
        n3.Start();
        await WriteAndRestoreAsync(cluster, copy);
        n2.Start();
        n3.Start();
        await cluster.WaitUntilServingAsync();

        n1.Start();

        await SaysAsync(cluster, n1, "Only the data folder of n1 has some acknowledged writes");
        await n1.KillAsync();
        await cluster.WaitUntilServingAsync();
        Assert.DoesNotContain("Raft has stopped", n2.Output + n3.Output, StringComparison.Ordinal);
        n1.Start();
        await n1.WaitForExitAsync();
        Assert.Contains("is marked by node.diverged", n1.Output, StringComparison.Ordinal);
        var dump = (await Inspection.RunAsync("dump", n1.Folder)).Output;
        Assert.All(Enumerable.Range(0, Writes), i => Assert.Contains($"late:{i}:", dump, StringComparison.Ordinal));
    }

    private static ulong MarkOf(byte[] life) => BitConverter.ToUInt64(life, 4);

    private static Task SaysAsync(TestCluster cluster, NodeProcess node, string text) => Eventually.TrueAsync(
        $"{node.Name} says \"{text}\"", async () => (await cluster.Admin.HealthAsync(node)) is { Length: > 0 } health
            && health.Contains(text, StringComparison.Ordinal), () => cluster.Output);

    /// <summary>Writes through n1 and n3, stops both, and puts the copy in the place of n3's folder.</summary>
    private static async Task WriteAndRestoreAsync(TestCluster cluster, Dictionary<string, byte[]> copy)
    {
        var (n1, n3) = (cluster.Nodes[0], cluster.Nodes[2]);
        await cluster.WaitUntilServingAsync();

        // The second round stores the commit index of the first, which a dump needs.
        foreach (var i in Enumerable.Range(0, 2 * Writes))
        {
            await Eventually.TrueAsync("the write is acknowledged", async () =>
                await RedisCli.RunAsync(n1.ClientPort, "SET", $"late:{i % Writes}:", "v") == "OK");
        }

        await n1.KillAsync();
        await n3.KillAsync();
        Directory.GetFiles(n3.Folder).ToList().ForEach(File.Delete);
        foreach (var (file, bytes) in copy)
        {
            await File.WriteAllBytesAsync(file, bytes);
        }
    }

    private static async Task AssertWritesAsync(NodeProcess node)
    {
        foreach (var i in Enumerable.Range(0, Writes))
        {
            Assert.Equal("v", await RedisCli.RunAsync(node.ClientPort, "GET", $"late:{i}:"));
        }
    }
}
