using System.Globalization;

namespace ShardConsole.Bench.RealSize;

/// <summary>A Valkey or Redis server, or one of our nodes.</summary>
/// <param name="Name">As the control plane knows it.</param>
internal sealed record Server(string Name, int Port, int ProcessId, bool IsNode)
{
    public List<string> Query(params string[] words)
    {
        using var pipe = new RespPipe(Port);
        return pipe.Query(words);
    }

    /// <summary>A number of INFO; 0 if the server has no such field.</summary>
    public long Info(string field) => Query("INFO")[0].Split("\r\n").Select(line => line.Split(':')).Where(pair => pair[0] == field)
        .Sum(pair => long.Parse(pair[1], CultureInfo.InvariantCulture));

    /// <summary>The port of each slot's primary, as this server sees it.</summary>
    public int[] Owners() => SlotPorts.Parse(Query("CLUSTER", "NODES")[0]);

    /// <summary>The CPU time of the thread that serves clients. Our nodes have several, so all of their threads count.</summary>
    public double CpuMs() => IsNode
        ? 1000 * Native.CpuSeconds(ProcessId)
        : long.Parse(File.ReadAllText($"/proc/{ProcessId}/schedstat").Split(' ')[0], CultureInfo.InvariantCulture) / 1e6;

    public void WaitFor(string command, string expected) =>
        RedisClient.WaitFor(Port, command, expected, TimeProvider.System, Until.Limit);
}
