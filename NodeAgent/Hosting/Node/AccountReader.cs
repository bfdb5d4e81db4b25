using ShardConsole.NodeAgent.Hosting.Admin;
using ShardConsole.NodeAgent.Hosting.Node.Health;
using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>Gathers the <see cref="NodeAccount"/> from counters that the node keeps anyway. One caller at a time.</summary>
internal sealed class AccountReader(NodeHost host, ClientServices clients, NodeHealthMonitor health, NodeOptions options)
{
    private const int MostNamed = 8;

    /// <summary>The other commands without a key are those of monitoring and of connections.</summary>
    private static readonly string[] OfApplications = ["keys", "scan", "dbsize", "randomkey", "flushall", "flushdb", "publish"];

    private readonly HashSet<string> keyed =
        [.. clients.Commands.All.SelectMany(spec => spec.Subcommands.Append(spec)).Where(spec => !spec.IsKeyless).Select(s => s.Name)];

    public NodeAccount Read(LoadView bucket, IReadOnlyList<SlowTally> slow)
    {
        var (stats, commands, (held, expiring, copies)) = (clients.Stats, clients.Observer.Commands.Read(), CountHeld());
        var calls = commands.Where(c => keyed.Contains(c.Key) || OfApplications.Contains(c.Key)).Select(c => c.Value).ToList();
        var flushes = commands.Where(command => command.Key is "flushall" or "flushdb").Sum(command => command.Value.Calls);
        var memory = new NodeMemory(
            NativeArena.Shared.BytesInUse, host.Memory.MaxBytes, clients.Config.Word("maxmemory-policy"), bucket.Use.MemoryBytes,
            options.Capacity.MemoryBytes, NativeArena.Shared.BytesReserved, copies,
            Math.Max(clients.Clients.BufferBytes, clients.ReplyMemory.HeldBytes), host.Shards.Sum(shard => shard.Log.BytesInMemory),
            clients.ScriptBytes);
        return new NodeAccount(
            bucket.KeylessMicros, Costliest(slow), memory, new NodeKeys(held, expiring, stats.EvictedKeys, flushes),
            new NodeClients(
                calls.Sum(call => call.Calls), (long)calls.Sum(call => call.Micros), stats.Hits, stats.Misses,
                clients.Observer.Errors.Read().ToDictionary(), stats.Rejected, clients.Options.MaxClients,
                options.TlsCertificate.Length > 0))
        {
            Disk = health.Disk is { } disk ? new NodeDisk(disk.FreeBytes, disk.SizeBytes) : null,
        };
    }

    // Without the segments' locks, which a long command can hold: each counter is one word.
    private (long Keys, long Expiring, long CopyBytes) CountHeld()
    {
        var (keys, expiring, copies) = (0L, 0L, 0L);
        foreach (var segments in host.Shards.Select(shard => shard.Machine.Segments))
        {
            for (var i = 0; i < segments.Count; i++)
            {
                if (segments[i] is { State: SegmentState.Owned or SegmentState.Frozen, Table: { } table })
                {
                    (keys, expiring) = (keys + table.Count, expiring + table.ExpiringCount);
                }
                else
                {
                    copies += segments[i].Table?.DataBytes ?? 0;
                }
            }
        }

        return (keys, expiring, copies);
    }

    private List<SlowWork> Costliest(IReadOnlyList<SlowTally> slow)
    {
        var named = slow.Where(call => call.Key.Length > 0).OrderByDescending(call => call.Micros).Take(MostNamed).ToList();
        return
        [
            .. named.Select(c => new SlowWork(c.Command, KeyName.Of(c.Key), Weigh(c.Key), c.Calls, (long)c.Micros, (long)c.LongestMicros)),
            .. slow.Except(named).GroupBy(call => call.Command).Select(same => new SlowWork(
                same.Key, null, null, same.Sum(c => c.Calls), (long)same.Sum(c => c.Micros), (long)same.Max(c => c.LongestMicros))),
        ];
    }

    private long? Weigh(byte[] key)
    {
        var segment = clients.View.Map.SegmentOf(Slot.Of(key));
        foreach (var shard in host.Shards)
        {
            lock (shard.Gate(segment))
            {
                if (shard.Segment(segment) is { State: SegmentState.Owned, Table: { } table } && table.TryGet(key, out _))
                {
                    return KeySampleEndpoint.Weigh(table, key).Bytes;
                }
            }
        }

        return null;
    }
}
