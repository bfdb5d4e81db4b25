using Hangfire;
using Hangfire.PostgreSql;
using Hangfire.PostgreSql.Factories;
using Npgsql;
using ShardConsole.ControlPlane.Platform.Data.Postgres;

namespace ShardConsole.ControlPlane.Hosting.Jobs;

/// <summary>Hangfire's storage in PostgreSQL.</summary>
internal static class PostgresJobs
{
    public static JobStorage Storage(PostgresDatabase database)
    {
        var options = new PostgreSqlStorageOptions
        {
            SchemaName = PostgresSchema.Jobs,
            PrepareSchemaIfNecessary = false,
            QueuePollInterval = TimeSpan.FromSeconds(2),

            // A lock is a row that outlives a killed instance. With the default, the next instance could trigger no forecast for 10 min.
            DistributedLockTimeout = TimeSpan.FromSeconds(10),
        };
        return new PostgreSqlStorage(new PrimaryConnections(database, options), options);
    }

    private sealed class PrimaryConnections(PostgresDatabase database, PostgreSqlStorageOptions options) : IConnectionFactory
    {
        public NpgsqlConnection GetOrCreateConnection() =>
            new NpgsqlConnectionFactory(database.ConnectionString, options).GetOrCreateConnection();
    }
}
