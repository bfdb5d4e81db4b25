using ShardConsole.Shared.Backup;
using StackExchange.Redis;

namespace ShardConsole.ControlPlane.Backup;

/// <summary>
/// Writes a backup's keys as an ordinary client. The target may therefore have any size, migrate meanwhile, or be Valkey or Redis.
/// </summary>
internal sealed class KeyRestore(IConnectionMultiplexer cluster, TimeProvider time)
{
    private const int CommandsInFlight = 2048;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(250);
    private static readonly string[] PermanentErrors = ["ERR", "OOM", "MISCONF", "NOPERM", "NOAUTH", "WRONGPASS"];

    /// <exception cref="BackupException">A primary holds keys, or cannot be asked.</exception>
    public async Task RequireEmptyAsync(CancellationToken cancellation)
    {
        foreach (var server in cluster.GetServers().Where(s => !s.IsReplica))
        {
            var name = EndPointCollection.ToString(server.EndPoint);
            if (await RetryAsync(name, () => server.DatabaseSizeAsync(), cancellation) is > 0 and var keys)
            {
                throw new BackupException(
                    $"The target is not empty: {name} has {keys} keys. Add --overwrite to replace the keys that are also in the backup.");
            }
        }
    }

    /// <summary>Sends every key, expired or not: the target's clock decides. The count of expired ones is by this machine's.</summary>
    /// <exception cref="BackupException">The target has refused a key, or stayed unavailable.</exception>
    public async Task<(long Written, long Expired)> RunAsync(BackupFile backup, Action<double> progress, CancellationToken cancellation)
    {
        var (database, written, expired) = (cluster.GetDatabase(), 0L, 0L);
        await foreach (var batch in backup.ReadKeysAsync(cancellation))
        {
            foreach (var keys in batch.Chunk(CommandsInFlight))
            {
                await Task.WhenAll(keys.Select(key => WriteAsync(database, key, cancellation)));
                var now = time.GetUtcNow().ToUnixTimeMilliseconds();
                written += keys.Length;
                expired += keys.Count(key => key.ExpiresAtMs != 0 && key.ExpiresAtMs <= now);
                progress((double)written / backup.Summary.Keys);
            }
        }

        return (written, expired);
    }

    private Task<RedisResult> WriteAsync(IDatabase database, KeyRecord key, CancellationToken cancellation)
    {
        // Copies: a command that timed out may still be sent after the batch's buffer has been reused.
        var command = RespExport.CommandOf(key);
        var name = System.Text.Encoding.ASCII.GetString(command[0].Span);
        object[] arguments = [(RedisKey)command[1].ToArray(), .. command.Skip(2).Select(a => (object)(RedisValue)a.ToArray())];
        return RetryAsync("The target", () => database.ExecuteAsync(name, arguments), cancellation);
    }

    private async Task<T> RetryAsync<T>(string server, Func<Task<T>> send, CancellationToken cancellation)
    {
        var started = time.GetTimestamp();
        while (true)
        {
            try
            {
                return await send().WaitAsync(cancellation);
            }
            catch (Exception e) when (e is RedisException or RedisTimeoutException)
            {
                if (e is RedisServerException && PermanentErrors.Contains(e.Message.Split(' ')[0]))
                {
                    throw new BackupException($"{server} refused a command: {e.Message.TrimEnd('.')}.");
                }

                if (time.GetElapsedTime(started) > Patience)
                {
                    throw new BackupException($"{server} was unavailable for {Patience.TotalSeconds} s: {e.Message.TrimEnd('.')}.");
                }
            }

            await Task.Delay(RetryDelay, time, cancellation);
        }
    }
}
