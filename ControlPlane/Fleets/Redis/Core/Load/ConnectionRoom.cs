using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>The limit at which a server rejects ordinary clients. INFO has maxclients, but not the part that Valkey reserves.</summary>
internal static class ConnectionRoom
{
    /// <summary>Null if the server reports no limit.</summary>
    /// <param name="settings">Null without CONFIG GET.</param>
    public static LimitUse? Of(ServerInfo info, ClientSettings? settings)
    {
        if (info.Connections is not { } use || settings is null)
        {
            return info.Connections;
        }

        var unusedReserve = Math.Max(0, settings.ReservedConnections - info.Number("connected_priority_clients"));
        return use with { Limit = Math.Max(1, use.Limit - unusedReserve) };
    }
}
