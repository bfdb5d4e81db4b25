using System.Data.Common;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.ControlPlane.Platform.Election;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Hosting.Standby;

/// <summary>Connects an instance to its database, and keeps it on the current primary.</summary>
internal static partial class DatabaseStart
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    /// <summary>Waits while the server is down or starting, and logs each cause once in a row.</summary>
    /// <exception cref="StartupException">The set-up is wrong, so waiting would not help.</exception>
    public static async Task ConnectAsync(PostgresDatabase database, LeaseStore store, ILogger log, CancellationToken cancellation)
    {
        for (var logged = ""; ; await Task.Delay(Period, cancellation))
        {
            try
            {
                database.Check();
                Open(database, store);
                return;
            }
            catch (StartupException e) when (e.InnerException is not null)
            {
                if (logged != e.Message)
                {
                    Waiting(log, logged = e.Message);
                }
            }
        }
    }

    /// <summary>Follows promotions among the URL's hosts until it is cancelled.</summary>
    public static async Task FollowPrimaryAsync(PostgresHosts hosts, ILogger log, CancellationToken cancellation)
    {
        for (var before = hosts.Current; !cancellation.IsCancellationRequested;)
        {
            await Task.Delay(Period, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!cancellation.IsCancellationRequested && hosts.Refresh() is var now && now != before)
            {
                Switched(log, before = now);
            }
        }
    }

    private static void Open(PostgresDatabase database, LeaseStore store)
    {
        try
        {
            store.Open();
        }
        catch (DbException e)
        {
            throw database.Refusal(e);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Waiting for PostgreSQL. {Reason}")]
    private static partial void Waiting(ILogger logger, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The database's primary is now {Host}")]
    private static partial void Switched(ILogger logger, string host);
}
