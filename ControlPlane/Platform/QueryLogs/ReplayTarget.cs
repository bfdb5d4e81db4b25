using ShardConsole.Shared.Startup;
using StackExchange.Redis;

namespace ShardConsole.ControlPlane.Platform.QueryLogs;

/// <summary>Keeps a replay, which writes generated values, away from a cluster with data.</summary>
internal static class ReplayTarget
{
    private const string Remedy = "A replay replaces the log's keys with generated values. Use an empty cluster, or add --overwrite.";

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(250);
    private static readonly string[] PermanentErrors = ["ERR", "NOPERM", "NOAUTH"];

    /// <param name="patience">How long a server that is unavailable is asked again.</param>
    /// <exception cref="StartupException">A primary has keys, or its keys cannot be counted.</exception>
    public static async Task RequireEmptyAsync(
        IConnectionMultiplexer cluster, TimeSpan patience, TimeProvider time, CancellationToken cancellation)
    {
        foreach (var server in cluster.GetServers().Where(server => !server.IsReplica))
        {
            if (await CountKeysAsync(server, patience, time, cancellation) is > 0 and var keys)
            {
                throw new StartupException($"The target is not empty: {NameOf(server)} has {keys} keys. {Remedy}");
            }
        }
    }

    private static async Task<long> CountKeysAsync(IServer server, TimeSpan patience, TimeProvider time, CancellationToken cancellation)
    {
        var started = time.GetTimestamp();
        while (true)
        {
            try
            {
                return await server.DatabaseSizeAsync();
            }
            catch (Exception e) when (e is RedisException or TimeoutException)
            {
                var reason = e is RedisServerException ? e.Message.TrimEnd('.') : "it does not respond";
                if (PermanentErrors.Contains(reason.Split(' ')[0]) || time.GetElapsedTime(started) > patience
                    || cancellation.IsCancellationRequested)
                {
                    throw new StartupException($"The keys of {NameOf(server)} cannot be counted: {reason}. {Remedy}");
                }
            }

            await Task.Delay(RetryDelay, time, CancellationToken.None);
        }
    }

    private static string NameOf(IServer server) => EndPointCollection.ToString(server.EndPoint);
}
