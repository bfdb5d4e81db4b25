using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core;

/// <summary>Finds why a server that responds neither takes writes nor holds a current copy.</summary>
internal static class ServerFaults
{
    public static IEnumerable<NodeProblem> Of(NodeSnapshot server)
    {
        if (!server.IsClusterOk)
        {
            yield return new("Cluster state \"fail\"", "The server refuses commands with CLUSTERDOWN.", IsFault: true);
        }

        if (server.Info["aof_last_write_status"] == "err")
        {
            yield return new("AOF write error", "The server refuses writes with MISCONF. Check its disk.", IsFault: true);
        }

        if (server.Info["master_link_status"] == "down")
        {
            yield return new("Replication link down", "The replica is not connected to its primary, or still syncing.", IsFault: true);
        }
    }
}
