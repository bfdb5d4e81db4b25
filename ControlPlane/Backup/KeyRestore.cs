using ShardConsole.Shared.Backup;
using StackExchange.Redis;

namespace ShardConsole.ControlPlane.Backup;

/// <summary>
/// Writes a backup's function libraries and keys as an ordinary client. The target may therefore have any size, migrate meanwhile, or be
/// Valkey or Redis.
/// </summary>
internal sealed class KeyRestore(IConnectionMultiplexer cluster, TimeProvider time)
{
    private const int CommandsInFlight = 2048;
    private const string Target = "The target";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(250);
    private static readonly string[] PermanentErrors = ["ERR", "OOM", "MISCONF", "NOPERM", "NOAUTH", "WRONGPASS", "WRONGTYPE"];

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
        await LoadLibrariesAsync(backup.Summary.Libraries, cancellation);
        var (database, written, expired) = (cluster.GetDatabase(), 0L, 0L);
        await foreach (var batch in backup.ReadKeysAsync(cancellation))
        {
            foreach (var keys in batch.Chunk(CommandsInFlight))
            {
                // The records of one collection are written in order.
                var byKey = keys.GroupBy(key => (RedisKey)key.Key.ToArray());
                await Task.WhenAll(byKey.Select(records => WriteAsync(database, records, cancellation)));
                var now = time.GetUtcNow().ToUnixTimeMilliseconds();
                written += keys.Count(key => key.StartsKey);
                expired += keys.Count(key => key.StartsKey && key.ExpiresAtMs != 0 && key.ExpiresAtMs <= now);
                progress((double)written / backup.Summary.Keys);
            }
        }

        return (written, expired);
    }

    // Copies: a command that timed out may still be sent after the batch's buffer has been reused.
    private static (string Name, object[] Arguments) CopyOf(ReadOnlyMemory<byte>[] command) => (
        System.Text.Encoding.ASCII.GetString(command[0].Span),
        [(RedisKey)command[1].ToArray(), .. command.Skip(2).Select(a => (object)(RedisValue)a.ToArray())]);

    /// <summary>Sends several commands as one transaction, because a stream cannot take an entry after a later one.</summary>
    private static async Task SendAsync(IDatabase database, List<(string Name, object[] Arguments)> commands)
    {
        if (commands is [var (name, arguments)])
        {
            await database.ExecuteAsync(name, arguments);
            return;
        }

        var transaction = database.CreateTransaction();
        var replies = Task.WhenAll(commands.ConvertAll(command => transaction.ExecuteAsync(command.Name, command.Arguments)));
        await transaction.ExecuteAsync();
        await replies;
    }

    /// <summary>Loads each library on every primary, since those of a Valkey or Redis Cluster do not share them.</summary>
    private async Task LoadLibrariesAsync(IReadOnlyList<byte[]> libraries, CancellationToken cancellation)
    {
        foreach (var source in libraries)
        {
            await Task.WhenAll(cluster.GetServers().Where(server => !server.IsReplica).Select(server => RetryAsync(
                EndPointCollection.ToString(server.EndPoint),
                () => server.ExecuteAsync("FUNCTION", "LOAD", "REPLACE", (RedisValue)source),
                cancellation)));
        }
    }

    private async Task WriteAsync(IDatabase database, IEnumerable<KeyRecord> records, CancellationToken cancellation)
    {
        foreach (var record in records)
        {
            var commands = RespExport.CommandsOf(record).Select(CopyOf).ToList();
            for (var i = 0; i < commands.Count; i++)
            {
                var appends = commands.Skip(i).TakeWhile(command => command.Name is "RPUSH" or "XADD").ToList();
                var (name, arguments) = commands[i];
                await (appends.Count > 0
                    ? AppendAsync(database, record, appends, cancellation)
                    : (Task)RetryAsync(Target, () => database.ExecuteAsync(name, arguments), cancellation));
                i += Math.Max(0, appends.Count - 1);
            }
        }
    }

    /// <summary>Appending twice would duplicate elements, so after a failure the length tells whether the attempt took effect.</summary>
    private async Task AppendAsync(
        IDatabase database, KeyRecord record, List<(string Name, object[] Arguments)> commands, CancellationToken cancellation)
    {
        var (key, piece, isRetry) = ((RedisKey)record.Key.ToArray(), CollectionPiece.Of(record)!, false);
        var lengthCommand = record.Type == BackupValueType.List ? "LLEN" : "XLEN";
        async Task<bool> IsCompleteAsync() =>
            (long)await database.ExecuteAsync(lengthCommand, key) == piece.First + piece.Count && await database.KeyExistsAsync(key);

        async Task<bool> AttemptAsync()
        {
            if (!isRetry || !await IsCompleteAsync())
            {
                isRetry = true;
                await SendAsync(database, commands);
            }

            return await IsCompleteAsync();
        }

        if (!await RetryAsync(Target, AttemptAsync, cancellation))
        {
            throw new BackupException("A list or stream changed while it was restored. Stop other writers, and repeat with --overwrite.");
        }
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
