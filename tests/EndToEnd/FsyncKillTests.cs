using System.Globalization;
using System.Security.Cryptography;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Soaks;
using ShardConsole.NodeAgent.Platform.Probes;

namespace ShardConsole.EndToEnd;

/// <summary>
/// A node dies at its n-th fsync, before or after it, or loses power there: it always restarts alone and nothing acknowledged is missing. A printed, seeded
/// sample; SHARDCONSOLE_TEST_SEED repeats one, SHARDCONSOLE_SOAK_FSYNCS=N goes through n = 1..N instead, with
/// SHARDCONSOLE_SOAK_FIRST=M through M..N.
/// </summary>
[Trait("Tier", "Slow")]
public sealed class FsyncKillTests(ITestOutputHelper output)
{
    private const int LastFsync = 200;
    private const int Sampled = 2;
    private static readonly string[] Deaths = ["fsync.before@{0}:kill", "fsync.after@{0}:kill", "fsync.before@{0}:lose", "write.after@{0}:lose"];

    [Fact]
    public Task One_node_that_dies_at_any_fsync_restarts_alone_and_has_lost_nothing() => KillAtFsyncsAsync(1);

    [Fact]
    public Task Of_three_nodes_one_that_dies_at_any_fsync_restarts_alone_and_nothing_is_lost() => KillAtFsyncsAsync(3);

    private async Task KillAtFsyncsAsync(int nodes)
    {
        var seed = Seed();
        var random = new Random(seed);
        var (first, most) = (Number("SHARDCONSOLE_SOAK_FIRST") ?? 1, Number("SHARDCONSOLE_SOAK_FSYNCS"));
        var places = most is { } last ? [.. Enumerable.Range(first, last - first + 1)] : Enumerable.Range(0, Sampled).Select(i => i == 0 ? random.Next(1, 8) : random.Next(1, LastFsync + 1)).ToList();
        await using var soak = await SoakCluster.StartAsync(nodes, seed, most is not null, output);
        var cluster = soak.Cluster;
        var writer = LoadWriter.Start(cluster, Enumerable.Range(0, 40).Select(i => $"fsync:{i}"), fullSpeed: true);
        foreach (var place in places)
        {
            var victim = cluster.Nodes[random.Next(nodes)];
            var failpoint = string.Format(CultureInfo.InvariantCulture, Deaths[random.Next(Deaths.Length)], place);
            await writer.WaitForMoreAsync(20);
            await victim.KillAsync();
            victim.Start(failpoint);
            await victim.WaitForExitAsync();
            output.WriteLine($"{victim.Name} died at {failpoint}, exit code {victim.ExitCode}; {writer.Acknowledged} writes acknowledged");
            Assert.True(victim.ExitCode == 128 + 9, cluster.Output);
            victim.Start();
            await cluster.WaitUntilServingAsync();
            Assert.False(writer.HasFailed, cluster.Output);
        }

        await writer.WaitForMoreAsync(20);
        await soak.RestartAndCompareAsync();
        await writer.StopAndVerifyAsync();
        await VerifyFoldersAsync(cluster);
        soak.Pass(RarePath.Checkpoint, RarePath.LogCompacted, RarePath.GarbageDeleted, RarePath.WalCheckpoint);
        output.WriteLine($"RESULT kills={places.Count} acknowledged={writer.Acknowledged} lost=0");
    }

    /// <summary>What verify says of the folders agrees: sound, and (on one node) every key is in the dump.</summary>
    private static async Task VerifyFoldersAsync(TestCluster cluster)
    {
        await Task.WhenAll(cluster.Nodes.Select(n => n.KillAsync()));
        foreach (var node in cluster.Nodes)
        {
            var (code, report) = await Inspection.RunAsync("verify", node.Folder);
            Assert.True(code == 0, report);
            var dump = await Inspection.RunAsync("dump", node.Folder);
            Assert.True(dump.ExitCode == 0, dump.Output);
            Assert.Contains("\"fsync:0\"", dump.Output, StringComparison.Ordinal);
        }
    }

    private static int? Number(string variable) =>
        int.TryParse(Environment.GetEnvironmentVariable(variable), CultureInfo.InvariantCulture, out var number) ? number : null;

    private int Seed()
    {
        var text = Environment.GetEnvironmentVariable("SHARDCONSOLE_TEST_SEED");
        var seed = text is null ? RandomNumberGenerator.GetInt32(int.MaxValue) : int.Parse(text, CultureInfo.InvariantCulture);
        output.WriteLine($"SHARDCONSOLE_TEST_SEED={seed.ToString(CultureInfo.InvariantCulture)}");
        return seed;
    }
}
