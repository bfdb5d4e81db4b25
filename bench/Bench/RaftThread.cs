using System.Globalization;

namespace ShardConsole.Bench;

/// <summary>The one thread of a node that orders and applies all writes.</summary>
internal static class RaftThread
{
    /// <summary>Its CPU time so far; 0 for a process that has none.</summary>
    public static double CpuSeconds(Peer process) => Directory.GetDirectories($"/proc/{process.Id}/task").Sum(task =>
    {
        try
        {
            return File.ReadAllText(Path.Combine(task, "comm")) != "raft loop\n" ? 0
                : double.Parse(File.ReadAllText(Path.Combine(task, "schedstat")).Split(' ')[0], CultureInfo.InvariantCulture) / 1e9;
        }
        catch (IOException)
        {
            // Another thread ended meanwhile.
            return 0;
        }
    });
}
