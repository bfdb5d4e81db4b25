namespace ShardConsole.Bench.RealSize;

/// <summary>What a step moved, and what its plan had expected. Null where that does not apply.</summary>
internal sealed record Moved(long? Bytes = null, double? ExpectedSeconds = null, double? ExpectedStallMs = null, string Note = "");

/// <summary>Runs steps under clients and probes, and prints a row for each.</summary>
internal sealed class Report
{
    public long Errors { get; private set; }

    public long Lost { get; private set; }

    public long Writes { get; private set; }

    public static void Begin(string title) => Console.WriteLine(
        $"\n{title}\n{"step",-16}{"MB",8}{"s",7}{"expected",9}{"wait ms",9}{"CPU ms",8}{"expected",9}{"stalled",9}{"forks",6}"
        + $"{"replica CPU ms",15}{"errors",7}{"lost",5}");

    /// <param name="servers">They stay up throughout the step.</param>
    /// <param name="isDirect">The step is the comparison, whose errors are not the product's.</param>
    public async Task MeasureAsync(
        string name, IReadOnlyList<Server> servers, int users, Func<Task<Moved>> step, string tag = "", bool isDirect = false)
    {
        using var cleanup = new Cleanup();
        var client = cleanup.Add(new CheckedClient(servers[0], users, tag));
        var probes = servers.Select(server => cleanup.Add(new StallProbe(server))).ToList();
        var (primaries, replicas) = (probes.FindAll(probe => !probe.IsReplica), probes.FindAll(probe => probe.IsReplica));
        var (forks, began) = (servers.Sum(server => server.Info("total_forks")), TimeProvider.System.GetTimestamp());
        var moved = await step();
        var took = TimeProvider.System.GetElapsedTime(began);

        // Replicas repeat a deletion after their primary.
        await Task.Delay(2000);
        await Task.WhenAll(probes.Select(probe => probe.StopAsync()));
        var probed = TimeProvider.System.GetElapsedTime(began);
        await client.StopAsync();
        forks = servers.Sum(server => server.Info("total_forks")) - forks;
        Console.WriteLine(
            $"{name,-16}{moved.Bytes / 1e6,8:0.0}{took.TotalSeconds,7:0.0}{moved.ExpectedSeconds,9:0.0}{client.LongestMs,9:0}"
            + $"{primaries.Max(probe => probe.FreezeMs),8:0}{moved.ExpectedStallMs,9:0}"
            + $"{primaries.Max(probe => probe.StalledMs) / probed.TotalMilliseconds,9:0.0 %}{forks,6}"
            + $"{replicas.Max(probe => (double?)probe.FreezeMs),15:0}{client.Errors.Count,7}{client.Lost,5}"
            + $"  {moved.Note} {client.Errors.FirstOrDefault()}".TrimEnd());
        if (!isDirect)
        {
            (Errors, Lost, Writes) = (Errors + client.Errors.Count, Lost + client.Lost, Writes + client.Writes);
        }
    }
}
