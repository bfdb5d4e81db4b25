using System.CommandLine;

namespace ShardConsole.Bench.RealSize;

/// <summary>What moves cost clients at real sizes. The method is described in docs/reference/benchmark-methods.md.</summary>
internal static class RealSizeBench
{
    public static Command Create()
    {
        var only = Given.Only("One engine", "valkey", "redis", "nodes");
        var part = new Option<string?>("--part") { Description = "One of the two clusters" }.AcceptOnlyFromAmong("large", "big-slots");
        var scale = Given.Number("--scale", 1, "Multiplies all sizes; 1 needs 16 GB of memory", least: 0.01, most: 100);
        var checkout = Checkout.Option();
        var command = new Command("real-size", "Moves on servers with gigabytes and millions of keys, beside direct migrations")
        {
            only, part, scale, checkout,
        };
        command.SetAction((given, _) => RunAsync(
            given.GetValue(only) is { } engine ? [engine] : ["valkey", "redis", "nodes"], given.GetValue(part), given.GetValue(scale),
            new Checkout(given.GetRequiredValue(checkout))));
        return command;
    }

    private static async Task<int> RunAsync(string[] names, string? part, double scale, Checkout checkout)
    {
        static Engine? Find(string name) => Engine.Installed.FirstOrDefault(
            engine => engine.MigratesAtomically && engine.Product.Equals(name, StringComparison.OrdinalIgnoreCase));
        if (names.Any(name => name != "nodes" && Find(name) is null))
        {
            Console.WriteLine($"An engine is missing: {Engine.Install}");
            return 1;
        }

        var (report, path) = (new Report(), Path.Combine(Checkout.Own.Root, "artifacts", "real-size.log"));
        await using var log = TextWriter.Synchronized(new StreamWriter(path) { AutoFlush = true });
        Console.WriteLine($"The control planes log to {path}.");
        foreach (var engine in names.Select(Find))
        {
            if (part != "big-slots")
            {
                using var run = new RealSizeRun(checkout, scale, report, log);
                await (engine is null ? run.LargeNodesAsync() : run.LargeAsync(engine));
            }

            if (part != "large")
            {
                using var run = new RealSizeRun(checkout, scale, report, log);
                await (engine is null ? run.BigSlotsOnNodesAsync() : run.BigSlotsAsync(engine));
            }
        }

        Console.WriteLine($"RESULT real-size errors={report.Errors} lost={report.Lost} writes={report.Writes}");
        return report.Errors + report.Lost == 0 ? 0 : 1;
    }
}
