using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Data.Postgres;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>Opens the state that a control plane serves.</summary>
internal static class StateOpening
{
    /// <param name="database">Already migrated. Null for SQLite, which is migrated here.</param>
    /// <exception cref="Shared.Startup.StartupException">The state is in use, unreadable, or of another kind of cluster.</exception>
    public static DataFolder Open(HostSettings settings, PostgresDatabase? database)
    {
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
}
