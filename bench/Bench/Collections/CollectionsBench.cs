using System.CommandLine;

namespace ShardConsole.Bench;

/// <summary>Hashes, sets, lists and sorted sets: small beside large ones, and a node beside Valkey.</summary>
internal static class CollectionsBench
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var elements = Given.Whole("--elements", 1_000_000, "Elements of a large collection", least: 1000);
        var brief = new Option<bool>("--short") { Description = "Fewer and shorter rounds, with the same data" };
        var only = Given.Only("size: small beside large collections, and their migration; valkey: beside Valkey", "size", "valkey");
        var command = new Command("collections", "The cost of a change in small and large collections, their migration, and Valkey's cost.")
        {
            elements, brief, only,
        };
        command.SetAction((given, _) => RunAsync(given.GetValue(elements), given.GetValue(brief), given.GetValue(only)));
        return command;
    }

    /// <summary>The median; of an even number of values, the upper one.</summary>
    public static double Median<T>(IReadOnlyCollection<T> rounds, Func<T, double> value) =>
        rounds.Select(value).Order().ElementAt(rounds.Count / 2);

    private static async Task<int> RunAsync(int elements, bool brief, string? only)
    {
        List<string> missing = Peer.Missing("redis-cli", "redis-benchmark", "taskset").Count == 0
            ? [] : ["apt-get install redis-tools util-linux"];
        if (only != "size" && Valkey.Find() is null)
        {
            missing.Add($"{Valkey.Install}; or pass --only size");
        }

        missing.ForEach(remedy => Console.WriteLine($"missing: {remedy}"));
        if (missing.Count > 0)
        {
            return 1;
        }

        var (rounds, seconds) = brief ? (3, 0.4) : (7, 1.5);
        var isClean = only == "valkey" || await SizeCost.RunAsync(elements, rounds, seconds);
        if (only != "size")
        {
            ValkeyComparison.Run(rounds, seconds);
        }

        return isClean ? 0 : 1;
    }
}
