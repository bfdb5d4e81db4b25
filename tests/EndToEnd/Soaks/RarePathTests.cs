using System.Globalization;
using ShardConsole.NodeAgent.Platform.Probes;
using ShardConsole.Simulation;

namespace ShardConsole.EndToEnd.Soaks;

/// <summary>Real nodes with tiny thresholds reach within minutes what production reaches after weeks. See bench/run soak.</summary>
[Trait("Tier", "Soak")]
public sealed class RarePathTests(ITestOutputHelper output)
{
    [Fact(Explicit = true)]
    public async Task Every_rare_path_runs_and_no_replica_differs_or_loses_a_write()
    {
        var (first, clusters) = (Variable("SHARDCONSOLE_TEST_SEED") ?? 1, Variable("SHARDCONSOLE_SOAK_CLUSTERS") ?? 12);
        var (counts, acknowledged, all) = (new PathCounts(), 0L, Enum.GetValues<RarePath>());
        try
        {
            foreach (var seed in Enumerable.Range(first, clusters))
            {
                acknowledged += await RareEpisode.RunAsync(seed, counts, output);
            }
        }
        finally
        {
            output.WriteLine(counts.Report(all));
        }

        Assert.Empty(counts.Missing(all));
        output.WriteLine($"RESULT rare clusters={clusters} paths={all.Length} acknowledged={acknowledged} lost=0");
    }

    private static int? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : null;
}
