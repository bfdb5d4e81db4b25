using ShardConsole.ControlPlane.Backup;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>Opens the state that a control plane serves.</summary>
internal static class StateOpening
{
    /// <param name="database">Already migrated. Null for SQLite, which is migrated here.</param>
    /// <exception cref="StartupException">The state is in use, unreadable, or of another kind of cluster.</exception>
    public static DataFolder Open(HostSettings settings, PostgresDatabase? database)
    {
        if (database is null)
        {
            RefuseUnfinishedRestore(settings.ControlPlane.Data);
        }

        var startsServers = settings.HasAgents ? settings.LocalCluster.Nodes > 0 : settings.ControlPlane.Demo;
        var folder = DataFolder.Open(settings.ControlPlane.Data, exclusive: database is null || startsServers, database);
        try
        {
            FolderCheck.Check(folder, settings.Fleet.IsSimulated ? settings.Simulated : null, settings.Fleet.IsRedis);
            if (database is null)
            {
                DataRegistration.Migrate(folder);
            }

            return folder;
        }
        catch
        {
            folder.Dispose();
            throw;
        }
    }

    /// <summary>A restore moves the database in last. Without it, the control plane would start empty and look restored.</summary>
    private static void RefuseUnfinishedRestore(string data)
    {
        if (Directory.Exists(Path.Combine(data, StateRestore.Staging)) && !File.Exists(Path.Combine(data, DataFolder.DatabaseName)))
        {
            throw new StartupException(
                $"A restore into {Path.GetFullPath(data)} has not finished. If it was interrupted, empty the folder and restore again.");
        }
    }
}
