using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>Looks whether a data folder is of the kind that is asked for before anything is started, so that a game day in a real cluster's folder, or the other way round, is one clear line.</summary>
internal static class FolderCheck
{
    /// <summary>Returns where nothing is wrong; which real cluster it is shows only when its nodes answer.</summary>
    /// <param name="simulated">The simulated fleet that is to be started; null for real nodes.</param>
    /// <exception cref="StartupException">The folder is another fleet's.</exception>
    public static void Check(DataFolder folder, SimulatedOptions? simulated, bool isRedis = false)
    {
        if (folder.ClusterId.Length > 0 && folder.ClusterId.StartsWith(ClusterRecord.IdPrefix, StringComparison.Ordinal) != isRedis)
        {
            throw new StartupException(isRedis
                ? $"{folder.Name} holds the history of cluster {folder.ClusterId}, which is not a Valkey or Redis Cluster. Name {folder.Another}."
                : $"{folder.Name} holds the history of a Valkey or Redis Cluster. Start it with --fleet redis, or name {folder.Another}.");
        }

        var isGameDay = folder.ClusterId.StartsWith(SimulatedOptions.ClusterIdPrefix, StringComparison.Ordinal);
        if (folder.ClusterId.Length == 0 || (simulated is null ? !isGameDay : folder.ClusterId == simulated.ClusterId))
        {
            return;
        }

        var (kind, flag) = folder.Postgres is null ? ("folder", "--data") : ("database", "--database");
        throw new StartupException(
            simulated is null ? $"{folder.Name} holds a simulated cluster. Start it with --fleet simulated, or name {folder.Another}."
            : isGameDay ? $"{folder.Name} holds a simulated cluster of a different size ({folder.ClusterId}). Use the same --nodes and --segments, or name {folder.Another}."
            : $"{folder.Name} holds the history of a real cluster ({folder.ClusterId}). Name another {kind} for the simulation with {flag}.");
    }
}
