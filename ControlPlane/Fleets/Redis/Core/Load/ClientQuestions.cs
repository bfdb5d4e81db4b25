using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Accounts.Core;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>Decides when CLIENT LIST is worth its cost, which is about 2 µs and 400 bytes per connection.</summary>
internal static class ClientQuestions
{
    /// <summary>With more, one reply would stall the server for too long.</summary>
    public const int MostConnections = 20_000;

    /// <summary>Shares of a server's CPU capacity, of maxclients and of maxmemory from which a cause matters.</summary>
    private const double CpuShare = 0.1, ConnectionShare = 0.5, BufferShare = 0.1;

    private const double LeastRedirectsPerSecond = 1;

    /// <summary>The time between two readings. It keeps their cost under 0.1 % of a core.</summary>
    public static TimeSpan Pause(ServerInfo info) => TimeSpan.FromMilliseconds(Math.Max(10_000, 3 * info.Number("connected_clients")));

    /// <summary>The causes on a server whose clients should be named now.</summary>
    /// <param name="capacity">Its CPU in millicores.</param>
    public static List<string> Of(Server server, CpuAccount? cpu, double capacity)
    {
        var info = server.Now!.Info;
        var causes = (cpu?.Keyless ?? new Dictionary<string, double>())
            .Where(load => load.Value >= CpuShare * capacity && IsSentByClients(load.Key)).Select(load => load.Key).ToList();
        if (server.Earlier is { } earlier && !causes.Contains(CommandLoad.Redirects)
            && info.Count("errorstat_MOVED") - earlier.Info.Count("errorstat_MOVED")
                > Math.Max(1, LeastRedirectsPerSecond * (server.Now.At - earlier.At).TotalSeconds))
        {
            causes.Add(CommandLoad.Redirects);
        }

        if (ConnectionRoom.Of(info, server.Now.Setup.Settings) is { } use && use.Used >= ConnectionShare * use.Limit)
        {
            causes.Add(BlamedClients.OpenConnections);
        }

        if (info.MemoryLimit > 0 && info.Number("mem_clients_normal") >= BufferShare * info.MemoryLimit)
        {
            causes.Add(BlamedClients.Buffers);
        }

        return causes;
    }

    private static bool IsSentByClients(string name) =>
        name is CommandLoad.Connections or CommandLoad.Redirects || (name[0] != '(' && !CommandLoad.IsPoll(name));
}
