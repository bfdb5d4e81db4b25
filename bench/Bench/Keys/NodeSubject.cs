using ShardConsole.Shared.Cluster;

namespace ShardConsole.Bench;

/// <summary>Three nodes with one shard each, and one replica.</summary>
internal sealed class NodeSubject : IKeysSubject
{
    private const int FillerBytes = 1 << 20;
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);
    private static readonly TimeProvider Time = TimeProvider.System;

    private readonly ReshardCluster cluster = new(1);
    private int source;
    private int target;

    public int Port => cluster.Clients[source];

    public int TargetPort => cluster.Clients[target];

    public Peer Source => cluster.Nodes[source];

    public Peer Target => cluster.Nodes[target];

    public async Task StartAsync()
    {
        await ReshardBench.WaitForClusterAsync(cluster.Clients);
        await cluster.ReadyAsync();
        var portOf = await SlotPorts.ReadAsync(cluster.Clients);
        int NodeOf(int shard) =>
            Array.IndexOf(cluster.Clients, portOf[cluster.SegmentsOf(shard, 1)[0].Value * (Slot.Count / cluster.Map.SegmentCount)]);
        (source, target) = (NodeOf(0), NodeOf(1));
    }

    public async Task SettleAsync()
    {
        for (var began = Time.GetTimestamp(); await IsCheckpointingAsync(); await Task.Delay(50))
        {
            ThrowIfLate(began, "A checkpoint did not end");
        }
    }

    public void Restart(string key, string value)
    {
        cluster.Restart(source);
        RedisClient.WaitFor(Port, $"GET {key}", value, Time, Limit);
        RedisClient.WaitFor(Port, $"SET {key} {value}", "+OK", Time, Limit);
    }

    /// <summary>No command starts a checkpoint. This changes all segments, then makes the log outgrow them.</summary>
    public async Task<double> CheckpointAsync(IReadOnlyList<string> keyOfEachSlot, string value)
    {
        using var pipe = new RespPipe(Port);
        await SettleAsync();
        pipe.Send(keyOfEachSlot.Select(key => new[] { "SET", key, value }), 500);
        var filler = new string('f', FillerBytes);
        for (var filling = Time.GetTimestamp(); !await IsCheckpointingAsync();)
        {
            pipe.Send(Enumerable.Repeat(new[] { "SET", keyOfEachSlot[0], filler }, 4), 4);
            ThrowIfLate(filling, "No checkpoint began");
        }

        var began = Time.GetTimestamp();
        pipe.Send([["SET", keyOfEachSlot[0], value]], 1);
        await SettleAsync();
        return Time.GetElapsedTime(began).TotalSeconds;
    }

    public async Task<double> MoveAsync()
    {
        var segments = cluster.SegmentsOf(0, cluster.Map.SegmentCount / 6);
        await cluster.LimitAsync(segments.Count);
        await cluster.MoveAsync("keys", segments, 0, 1);
        return cluster.MovedSeconds();
    }

    public void Dispose() => cluster.Dispose();

    private static void ThrowIfLate(long began, string what)
    {
        if (Time.GetElapsedTime(began) > Limit)
        {
            throw new InvalidOperationException($"{what} within {Limit.TotalMinutes:0} minutes.");
        }
    }

    private async Task<bool> IsCheckpointingAsync() =>
        (await cluster.CounterAsync("shardconsole_checkpoint_pending_segments", source))[""] > 0;
}
