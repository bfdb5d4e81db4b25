using System.Globalization;

namespace ShardConsole.Simulation.Disk;

public sealed class StoreRunTests
{
    private const int FreshSeeds = 24;
    private const int MostSeeds = 1000;
    private const int Lives = 12;

    [Fact]
    public void A_store_survives_the_crashes_of_a_fixed_seed()
    {
        using var run = new StoreRun(1);

        run.Live(Lives);

        Assert.True(run.Acknowledged > 0);
    }

    /// <summary>Other seeds in every run; SIM_SEED repeats one that failed, SIM_COUNT runs more.</summary>
    [Fact]
    [Trait("Tier", "Slow")]
    public void A_store_that_dies_at_any_operation_of_its_files_opens_again_with_all_that_was_acknowledged()
    {
        var first = int.TryParse(Environment.GetEnvironmentVariable("SIM_SEED"), out var given) ? given : System.Security.Cryptography.RandomNumberGenerator.GetInt32(1, 1_000_000_000);
        var count = int.TryParse(Environment.GetEnvironmentVariable("SIM_COUNT"), out var wanted) ? wanted : FreshSeeds;
        TestContext.Current.TestOutputHelper?.WriteLine($"SIM_SEED={first} SIM_COUNT={count}");
        var (acknowledged, whole, full, seed) = (0, 0, 0, first);

        // Only about one seed in five has a transaction that survives the crash which interrupts it, so run until one does.
        for (; seed < first + count || (whole == 0 && seed < first + MostSeeds); seed++)
        {
            using var run = new StoreRun(seed);
            var failure = Record.Exception(() => run.Live(Lives));
            Assert.True(failure is null, $"SIM_SEED={seed} SIM_COUNT=1: {failure}");
            (acknowledged, whole, full) = (acknowledged + run.Acknowledged, whole + run.WholeAfterDeath, full + run.FoundFull);
        }

        TestContext.Current.TestOutputHelper?.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"{(seed - first) * Lives} deaths, {acknowledged} transactions acknowledged, {whole} under way and whole, {full} that found the disk full"));
        Assert.True(acknowledged > count && whole > 0, "Too little happened to mean anything.");
    }
}
