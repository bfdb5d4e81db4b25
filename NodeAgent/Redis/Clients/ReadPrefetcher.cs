using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics.X86;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Clients;

/// <summary>
/// Loads the keys of a connection's pipelined reads into the CPU cache before they run, so that their cache misses overlap.
/// It takes each command's first argument for its key. A wrong guess costs only time.
/// </summary>
internal sealed class ReadPrefetcher(ClientServices services)
{
    private const int MaxCommands = 16;
    private const int MaxBytes = 4096;

    private readonly RespParser parser = new(services.Options.Limits);

    /// <summary>Prefetches for the first commands of the input, and returns their number. It never waits for a lock.</summary>
    public int Prefetch(ReadOnlySpan<byte> input)
    {
        if (!Sse.IsSupported)
        {
            return MaxCommands;
        }

        var (targets, commands, found) = (default(Targets), 0, 0);
        input = input[..Math.Min(input.Length, MaxBytes)];
        parser.Reset();
        for (; commands < MaxCommands && input is [(byte)'*', ..] && parser.Parse(input) == ParseStatus.Command; commands++)
        {
            var args = parser.Args(input);
            if (args.Count > 1 && services.Router.TryLocate(Slot.Of(args[1]), out var route))
            {
                targets[found++] = new Target(route.Replica!, route.Segment, TableHash.OfKey(args[1]));
            }

            input = input[parser.Consumed..];
        }

        // Each pass reads what the one before it has requested.
        foreach (ref readonly var target in targets[..found])
        {
            target.Replica.Segment(target.Segment).Table?.ExpectBucket(target.Hash);
        }

        PrefetchLocked(targets[..found], items: false);
        PrefetchLocked(targets[..found], items: true);
        return commands;
    }

    private static void PrefetchLocked(ReadOnlySpan<Target> targets, bool items)
    {
        foreach (var (replica, id, hash) in targets)
        {
            var gate = replica.Gate(id);
            if (!gate.TryEnter())
            {
                continue;
            }

            if (replica.Segment(id) is { Table: { } table } segment && segment.IsServedBy(replica.Shard))
            {
                if (items)
                {
                    table.ExpectItem(hash);
                }
                else
                {
                    table.ExpectPlace(hash);
                }
            }

            gate.Exit();
        }
    }

    private readonly record struct Target(IShardReplica Replica, SegmentId Segment, ulong Hash);

    [InlineArray(MaxCommands)]
    private struct Targets
    {
        private Target first;
    }
}
