namespace ShardConsole.Bench;

/// <summary>Three primaries of Valkey or Redis, with an append-only file.</summary>
internal sealed class EngineSubject(Engine engine) : IKeysSubject
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);

    private readonly EngineCluster cluster = new(engine);

    public int Port => cluster.Ports[0];

    public int TargetPort => cluster.Ports[1];

    public Peer Source => cluster.Servers[0];

    public Peer Target => cluster.Servers[1];

    public Task StartAsync() => Task.Run(cluster.Create);

    public Task SettleAsync() => Task.Run(() =>
    {
        WaitFor("INFO persistence", "aof_buffer_length:0");
        WaitFor("INFO persistence", "aof_rewrite_in_progress:0\r\naof_rewrite_scheduled:0");
    });

    /// <summary>Ends with the loading. A restarted primary then refuses commands for two more seconds, which are not counted.</summary>
    public void Restart(string key, string value)
    {
        cluster.Restart(0);
        WaitFor("PING", "+PONG");
    }

    public async Task<double> CheckpointAsync(IReadOnlyList<string> keyOfEachSlot, string value)
    {
        await SettleAsync();
        var began = TimeProvider.System.GetTimestamp();
        WaitFor("BGREWRITEAOF", "+Background");
        await SettleAsync();
        return TimeProvider.System.GetElapsedTime(began).TotalSeconds;
    }

    public async Task<double> MoveAsync()
    {
        Array.ForEach(cluster.Ports, port => RedisClient.WaitFor(port, "CLUSTER INFO", "cluster_state:ok", TimeProvider.System, Limit));
        await SettleAsync();
        var began = TimeProvider.System.GetTimestamp();
        cluster.Migrate();
        return TimeProvider.System.GetElapsedTime(began).TotalSeconds;
    }

    public void Dispose() => cluster.Dispose();

    private void WaitFor(string command, string expected) => RedisClient.WaitFor(Port, command, expected, TimeProvider.System, Limit);
}
