using System.Collections.Concurrent;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.WholeLoop.Control;

namespace ShardConsole.Bench.Control;

/// <summary>Runs the product in copies of prepared data folders. Safe for concurrent use.</summary>
/// <param name="root">Keeps the prepared folders.</param>
internal sealed class ProductRuns(string root)
{
    private readonly ConcurrentDictionary<string, Lazy<Task>> prepared = [];

    /// <param name="traces">Prints the busiest servers at each poll, and then the plans.</param>
    public async Task<ControlScore> RunAsync(ControlCase situation, bool traces)
    {
        var template = Path.Combine(root, $"{situation.Cluster.Number}-{situation.Foresight}");
        var path = Path.Combine(root, Path.GetRandomFileName());
        await prepared.GetOrAdd(template, _ => new(() => PrepareAsync(situation, template))).Value;
        Copy(template, path);
        try
        {
            await using var run = new ProductRun(situation, path);
            var printed = new HashSet<string>();
            await run.PlayAsync(traces ? () => TraceAsync(run, printed) : null);
            return run.World.Score;
        }
        finally
        {
            Directory.Delete(path, recursive: true);
        }
    }

    private async Task PrepareAsync(ControlCase situation, string template)
    {
        if (Directory.Exists(template))
        {
            return;
        }

        var empty = Path.Combine(root, "empty");
        await prepared.GetOrAdd(empty, _ => new(() => MigrateAsync(situation, empty))).Value;
        Copy(empty, template);
        await using var run = new ProductRun(situation, template);
        await run.PrepareAsync();
    }

    private static async Task MigrateAsync(ControlCase situation, string path) =>
        await new ProductRun(situation, Directory.CreateDirectory(path).FullName).DisposeAsync();

    public static void Copy(string from, string to)
    {
        foreach (var file in Directory.GetFiles(from, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

    private static async Task TraceAsync(ProductRun run, HashSet<string> printed)
    {
        var world = run.World;
        var plans = (await run.Plane.Get<IPlanDesk>().ListAsync(default)).Select(plan => $"{plan.State}: {plan.Reason}").Where(printed.Add);
        var busiest = world.Used.Select((used, server) => (Server: server, Load: used.All / world.Cluster.Capacities[server]))
            .OrderByDescending(server => server.Load).Take(3).Select(server => $"p{server.Server:00} {100 * server.Load:0} %");
        Console.WriteLine($"{world.Second,5} s  {string.Join(", ", busiest)}  harm {world.Score.Harm:0}  {string.Join(" | ", plans)}");
    }
}
