using System.Globalization;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Redis.Resp;

/// <summary>Files and connections that the system lets the process have at once. Clients must leave some of them to the store, to peers and to the other ports.</summary>
internal static class Descriptors
{
    private const string LimitsPath = "/proc/self/limits";
    private const string Line = "Max open files";

    /// <summary>What the node keeps for itself; half of them where there are few.</summary>
    private const int Own = 512;

    /// <summary>The limits of this process as Linux tells them; empty elsewhere.</summary>
    public static string ReadLimits() => HostSystem.IsLinux && File.Exists(LimitsPath) ? File.ReadAllText(LimitsPath) : "";

    /// <summary>How many clients fit: as many as wanted, or fewer, as in Redis.</summary>
    /// <param name="wanted">By the options.</param>
    /// <param name="limits">As <see cref="ReadLimits"/> gives them.</param>
    public static int ClientsWithin(int wanted, string limits)
    {
        var line = limits.Split('\n').FirstOrDefault(l => l.StartsWith(Line, StringComparison.Ordinal));
        var soft = line?[Line.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries).FirstOrDefault();
        return int.TryParse(soft, NumberStyles.None, CultureInfo.InvariantCulture, out var most) ? Math.Min(wanted, most - Math.Min(Own, most / 2)) : wanted;
    }
}
