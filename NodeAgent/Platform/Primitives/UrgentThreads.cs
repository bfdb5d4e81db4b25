using System.Globalization;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Platform.Primitives;

/// <summary>
/// The threads that commits and messages between nodes go through. While a segment is closed they take the core as soon as they have something to do: a cut-over is a row of commits on
/// three nodes, between which a dozen threads wake one another, and where each waits until those that serve clients have nothing left (<see cref="ThreadScheduling"/>) the segment stays closed
/// for twice as long on a busy core. Otherwise that wait is what makes requests cheap. Does nothing where the system is not Linux. Not for two threads at once.
/// </summary>
internal sealed class UrgentThreads
{
    private const string Threads = "/proc/self/task";

    // The last are the runtime's: they read what other nodes send.
    private static readonly string[] Names = ["raft loop", "store writer", ".NET Sockets"];

    private int[] threads = [];

    /// <summary>Whether they are urgent now.</summary>
    public bool AreUrgent { get; private set; }

    /// <summary>Makes them urgent, or like all others. Call it after they were started.</summary>
    public void Set(bool urgent)
    {
        if (urgent == AreUrgent || !HostSystem.IsLinux)
        {
            return;
        }

        AreUrgent = urgent;
        threads = threads.Length > 0 ? threads : Find();
        foreach (var thread in threads)
        {
            // One that is refused stays as it is: it is only slower.
            _ = ThreadScheduling.SetUrgent(thread, urgent);
        }
    }

    private static int[] Find()
    {
        try
        {
            return [.. Directory.GetDirectories(Threads).Where(IsOne).Select(t => int.Parse(Path.GetFileName(t), CultureInfo.InvariantCulture))];
        }
        catch (IOException)
        {
            // No descriptor is left, when very many clients came at once. They are looked for again the next time.
            return [];
        }
    }

    private static bool IsOne(string thread)
    {
        try
        {
            var name = File.ReadAllText(Path.Combine(thread, "comm"));
            return Names.Any(n => name.StartsWith(n, StringComparison.Ordinal));
        }
        catch (IOException)
        {
            // It has ended meanwhile.
            return false;
        }
    }
}
