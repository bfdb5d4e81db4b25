using System.Collections.Concurrent;
using System.Text;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Bench;

/// <summary>
/// Runs one scenario while its keys migrate. A scenario is a process with the arguments NAME PORT STOP_FILE. It repeats a round of work
/// and assertions, and prints "round" after each. Once the stop file exists, it checks its totals and prints "ok" with a summary.
/// Its keys must exist after the first round, or have the hash tag {NAME}.
/// </summary>
internal sealed class ScenarioRun : IDisposable
{
    private const int LinesKept = 30;
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private readonly ConcurrentQueue<string> output = new();
    private readonly string stopFile;
    private readonly Peer process;
    private volatile string? summary;
    private int rounds;

    private ScenarioRun(string program, string main, string name, int port)
    {
        stopFile = Path.Combine(Peer.Folder, $"{name}-{port}.stop");
        process = Peer.Start(program, [main, name, $"{port}", stopFile], line: Read);
    }

    /// <summary>Returns whether the scenario passed, and its summary or its failure.</summary>
    /// <param name="moves">How often every slot of the scenario migrates.</param>
    public static async Task<(bool Passed, string Text)> RunAsync(
        MovingCluster cluster, string program, string main, string name, int moves)
    {
        var others = cluster.Keys().ToHashSet();
        IEnumerable<int> UsedSlots() => cluster.Keys().Except(others).Select(k => k.Slot);
        using var run = new ScenarioRun(program, main, name, cluster.Ports[0]);
        try
        {
            await run.WholeRoundAsync();
            HashSet<int> slots = [Slot.Of(Encoding.UTF8.GetBytes(name)), .. UsedSlots()];
            for (var move = 0; move < moves; move++)
            {
                await cluster.RotateAsync(slots);
                await run.WholeRoundAsync();
            }

            await File.WriteAllTextAsync(run.stopFile, "");
            await run.WaitAsync(() => run.summary is not null);
            return slots.IsSupersetOf(UsedSlots()) ? (true, run.summary!) : (false, "It has keys in slots that did not migrate.");
        }
        catch (InvalidOperationException e)
        {
            return (false, string.Join("\n    ", [e.Message, .. run.output]));
        }
    }

    /// <inheritdoc/>
    public void Dispose() => process.Dispose();

    private void Read(string line)
    {
        if (line == "round")
        {
            Interlocked.Increment(ref rounds);
        }
        else if (line.StartsWith("ok ", StringComparison.Ordinal))
        {
            summary = line[3..];
        }
        else
        {
            output.Enqueue(line);
            _ = output.Count > LinesKept && output.TryDequeue(out _);
        }
    }

    // The round in progress began earlier, so it does not count.
    private Task WholeRoundAsync()
    {
        var until = Volatile.Read(ref rounds) + 2;
        return WaitAsync(() => Volatile.Read(ref rounds) >= until);
    }

    private async Task WaitAsync(Func<bool> reached)
    {
        var (time, ended) = (TimeProvider.System, process.WaitForExitAsync());
        for (var began = time.GetTimestamp(); time.GetElapsedTime(began) < Limit; await Task.Delay(20))
        {
            var hasEnded = ended.IsCompleted;
            if (reached())
            {
                return;
            }

            if (hasEnded)
            {
                throw new InvalidOperationException($"It ended after {rounds} rounds.");
            }
        }

        throw new InvalidOperationException($"It made no progress for {Limit.TotalSeconds} s after {rounds} rounds.");
    }
}
