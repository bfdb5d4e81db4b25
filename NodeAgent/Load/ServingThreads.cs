using System.Globalization;

namespace ShardConsole.NodeAgent.Load;

/// <summary>What a thread did between two readings.</summary>
/// <param name="RunSeconds">Time on a core.</param>
/// <param name="QueuedSeconds">Time in which it was ready to run and waited for a core.</param>
internal readonly record struct ThreadTime(string Name, double RunSeconds, double QueuedSeconds);

/// <summary>
/// Reads the scheduler's statistics of the threads that requests pass. Work in the thread pool can spread over the cores, and the
/// compiler's is no load, so neither is read. Finds nothing where the system has no such statistics. Not safe for concurrent use.
/// </summary>
/// <param name="tasks">The folder /proc/self/task.</param>
internal sealed class ServingThreads(string tasks)
{
    public const string StoreWriter = "store writer";

    private static readonly string[] Names = ["raft loop", StoreWriter, "reply sender", "clients ", ".NET Sockets"];

    private Dictionary<string, ThreadTime> totals = [];

    /// <summary>The times since the previous call, of the threads that existed then.</summary>
    public List<ThreadTime> Read()
    {
        var before = totals;
        totals = [];
        foreach (var thread in OrDefault(() => Directory.GetDirectories(tasks)) ?? [])
        {
            var name = before.TryGetValue(thread, out var known) ? known.Name : Text(thread, "comm");
            if (Array.Exists(Names, prefix => name.StartsWith(prefix, StringComparison.Ordinal))
                && Text(thread, "schedstat").Split(' ') is [var run, var queued, ..])
            {
                totals[thread] = new ThreadTime(name, Seconds(run), Seconds(queued));
            }
        }

        return
        [
            .. totals.Where(now => before.ContainsKey(now.Key)).Select(now => new ThreadTime(
                now.Value.Name,
                now.Value.RunSeconds - before[now.Key].RunSeconds,
                now.Value.QueuedSeconds - before[now.Key].QueuedSeconds)),
        ];
    }

    private static double Seconds(string nanoseconds) =>
        long.TryParse(nanoseconds, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number / 1e9 : 0;

    private static string Text(string thread, string file) => OrDefault(() => File.ReadAllText(Path.Combine(thread, file)).Trim()) ?? "";

    // A thread may end between two calls, and a flood of clients may leave no descriptor.
    private static T? OrDefault<T>(Func<T> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
