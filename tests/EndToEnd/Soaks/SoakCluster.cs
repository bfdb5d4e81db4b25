using System.Runtime.InteropServices;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.NodeAgent.Platform.Probes;
using ShardConsole.Shared.Contracts;
using ShardConsole.Simulation;

namespace ShardConsole.EndToEnd.Soaks;

/// <summary>A cluster whose every process draws its thresholds from a seed. Unless it has passed, disposing keeps its data.</summary>
internal sealed class SoakCluster(TestCluster cluster, int seed, bool draws, ITestOutputHelper output) : IAsyncDisposable
{
    private bool hasPassed;

    public TestCluster Cluster => cluster;

    /// <param name="draws">False: the usual thresholds.</param>
    /// <param name="usual">The thresholds that are not drawn.</param>
    public static async Task<SoakCluster> StartAsync(
        int nodes, int seed, bool draws, ITestOutputHelper output, string[]? flags = null, string[]? usual = null)
    {
        var random = new Random(seed);
        string Thresholds() => draws ? string.Join(',', (usual ?? []).Prepend($"{seed},{random.Next()}")) : "";
        var cluster = await TestCluster.StartWithThresholdsAsync(nodes, Thresholds, flags ?? []);
        return new SoakCluster(cluster, seed, draws, output);
    }

    /// <summary>Fails if a node has stopped Raft, or has ended by anything but a signal.</summary>
    public void ThrowIfBroken()
    {
        foreach (var node in cluster.Nodes)
        {
            var hasStopped = node.Output.Contains("Raft has stopped", StringComparison.Ordinal);
            Assert.False(hasStopped || (!node.IsRunning && node.ExitCode is not (0 or 128 + 9)), node.Output);
        }
    }

    /// <summary>Kills and restarts all nodes, so that each has only what it stored, and compares all replicas.</summary>
    /// <param name="wasCorrupted">A failpoint has changed a replica, so a repair is expected.</param>
    public async Task RestartAndCompareAsync(bool wasCorrupted = false)
    {
        ThrowIfBroken();
        await Task.WhenAll(cluster.Nodes.Select(node => node.KillAsync()));
        foreach (var node in cluster.Nodes)
        {
            node.Start();
        }

        await cluster.WaitUntilServingAsync();
        var reports = await ReplicaComparison.RunAsync(cluster.Admin, cluster.Nodes, () => cluster.Output);
        ThrowIfBroken();
        Assert.All(reports, report => Assert.True(
            report.Outcome == CheckOutcome.Equal || (wasCorrupted && report.Outcome == CheckOutcome.Repaired),
            $"{report.Outcome}: {report.Detail} {string.Join(", ", report.Listed)}\n{cluster.Output}"));

        // A periodic check would have hidden a stale replica by repairing it.
        Assert.True(wasCorrupted || AddTo(new PathCounts())[RarePath.Repair] == 0, $"A replica needed a repair.\n{cluster.Output}");
    }

    public PathCounts AddTo(PathCounts counts)
    {
        foreach (var file in cluster.Nodes.Select(node => $"{node.Folder}.paths").Where(File.Exists))
        {
            foreach (var (cell, count) in MemoryMarshal.Cast<byte, long>(File.ReadAllBytes(file)).ToArray().Index())
            {
                counts.Add(cell, count);
            }
        }

        return counts;
    }

    /// <summary>Prints how often each path ran, and fails if one of the expected never did.</summary>
    public void Pass(params RarePath[] expected)
    {
        if (draws && expected.Length > 0)
        {
            var counts = AddTo(new PathCounts());
            output.WriteLine(counts.Report(expected));
            Assert.Empty(counts.Missing(expected));
        }

        hasPassed = true;
    }

    public async ValueTask DisposeAsync()
    {
        if (hasPassed)
        {
            await cluster.DisposeAsync();
            return;
        }

        var folder = Path.GetDirectoryName(cluster.Nodes[0].Folder)!;
        await Task.WhenAll(cluster.Nodes.Where(node => node.IsRunning).Select(node => node.KillAsync()));
        await File.WriteAllTextAsync(Path.Combine(folder, "failure.txt"), $"seed {seed}\n{cluster.Output}");
        output.WriteLine($"KEPT seed={seed} folder={folder}");
    }
}
