using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>The requests of one MONITOR window.</summary>
/// <param name="Weights">By slot: their estimated cost.</param>
internal sealed record RequestSample(DateTimeOffset At, IReadOnlyDictionary<int, double> Weights, IReadOnlyList<MonitorResult> Servers)
{
    private const int LeastRequests = 50;

    /// <summary>Whether plans may rest on it. An older or smaller one still divides the load better than key counts do.</summary>
    public bool Covers(Server server, DateTimeOffset now) =>
        now - At < TimeSpan.FromHours(1) && Servers.Any(result => result.Node == server.Name && result.Requests >= LeastRequests);
}

/// <summary>What the counters of a server cannot tell about its slots.</summary>
/// <param name="BytesOf">The memory that a slot takes.</param>
/// <param name="Sample">Null before the first window.</param>
internal sealed record SlotHints(Func<SlotCounters, long> BytesOf, RequestSample? Sample, IReadOnlyList<CostlyKey> Keys);

/// <summary>Turns two polls of a server into a load report.</summary>
internal static class LoadReports
{
    /// <summary>Slots that left with more than this share of a server's traffic make its whole interval a gap.</summary>
    private const double NegligibleShare = 0.02;

    /// <summary>A slot's load counts as measured if this share of it is time inside its commands, or if it has this share of all.</summary>
    private const double MeasuredShare = 0.8;

    /// <summary>The growth of each slot's counters. Null if the interval is a gap.</summary>
    public static SlotCounters[]? Deltas(NodeSnapshot before, NodeSnapshot after)
    {
        if (before.Counters is not { } old || after.Counters is not { } counters
            || Milliseconds(before, after) is < 1 or > LoadReport.LongestBucketMs || !IsContinuous(before, after))
        {
            return null;
        }

        var left = old.ToDictionary(c => c.Slot);
        var deltas = counters.Select(c => left.Remove(c.Slot, out var was)
            ? c with
            {
                CpuMicros = c.CpuMicros - was.CpuMicros,
                BytesIn = c.BytesIn - was.BytesIn,
                BytesOut = c.BytesOut - was.BytesOut,
                Stretch = c.ReadAt > was.ReadAt && was.ReadAt != default ? (after.At - before.At) / (c.ReadAt - was.ReadAt) : 1,
            }
            : c).ToArray();

        // If busy slots left, their part of the server's CPU would be charged to the others.
        static double Traffic(SlotCounters c) => c.BytesIn + c.BytesOut;
        return deltas.Any(d => d.CpuMicros < 0 || d.BytesIn < 0 || d.BytesOut < 0)
            || left.Values.Sum(Traffic) > NegligibleShare * old.Sum(Traffic) ? null : deltas;
    }

    public static LoadReport Of(
        NodeSnapshot before, Server server, RedisShard shard, ClusterView view, SlotHints hints, SlotCounters[] deltas, CpuSplit cpu)
    {
        var (after, isPrimary) = (server.Now!, shard.Primary.Id == server.Id);
        long Growth(string counter) => after.Info.Number(counter) - before.Info.Number(counter);

        var (milliseconds, bytesIn, bytesOut) =
            (Milliseconds(before, after), Growth("total_net_input_bytes"), Growth("total_net_output_bytes"));
        var (all, costly) = (cpu.Slots.Sum(), hints.Keys.ToLookup(key => key.Name.Slot));
        var uses = after.Setup.Stats == SlotStats.Enabled
            ? deltas.Zip(cpu.Slots, (d, micros) => new SlotUse(d, micros, d.BytesIn, d.BytesOut)
            {
                IsMeasured = !after.Info.Spins && (d.CpuMicros >= MeasuredShare * micros || micros >= MeasuredShare * all),
            })
            : deltas.Zip(Shares(deltas, hints.Sample), (d, share) => new SlotUse(d, share * all, share * bytesIn, share * bytesOut));

        // A sample of a slot's keys can miss a large one that the logs have named.
        long BytesOf(SlotCounters slot) => Math.Max(hints.BytesOf(slot), slot.Keys > 0 ? costly[slot.Slot].Sum(key => key.Bytes ?? 0) : 0);

        // A segment counts only if this server had all of its slots for the whole interval.
        var steady = before.Counters!.Value.Select(c => c.Slot).Intersect(deltas.Select(c => c.Slot)).ToHashSet();
        var gaps = Enumerable.Range(0, Slot.Count)
            .Where(slot => view.SlotShards[slot] == shard.Id && view.Topology.SlotOwners[slot] is not null && !steady.Contains(slot))
            .Select(view.Layout.SegmentOf).ToHashSet();
        var own = uses.Where(u => view.SlotShards[u.Of.Slot] == shard.Id && !gaps.Contains(view.Layout.SegmentOf(u.Of.Slot))).ToList();
        var slots = own.Where(_ => isPrimary).Select(u =>
            new SlotLoad(u.Of.Slot, u.CpuMicros / milliseconds, u.Of.Keys, BytesOf(u.Of), u.IsMeasured, u.Of.MemoryBytes is not null));
        var segments = own.GroupBy(u => view.Layout.SegmentOf(u.Of.Slot))
            .Select(g => isPrimary
                ? new SegmentLoad(
                    g.Key, 0, 0, (long)g.Sum(u => u.BytesIn), (long)g.Sum(u => u.BytesOut), (long)g.Sum(u => u.CpuMicros), 0, 0, 0,
                    g.Sum(u => u.Of.Keys), g.Sum(u => BytesOf(u.Of)))
                : new SegmentLoad(g.Key, 0, 0, 0, 0, 0, (long)g.Sum(u => u.CpuMicros), 0, 0, -1, -1));
        var use = new NodeUse(cpu.Total / milliseconds, after.Info.UsedMemory, 0, 1000.0 * (bytesIn + bytesOut) / milliseconds);
        var status = new NodeStatus(
            view.Map.Epoch, 0, use, after.Info.Number("connected_clients"), default, false, [RoleOf(server, shard)], []);
        var commands = Growth("total_commands_processed")
            - after.Info.CallsSince(before.Info).Where(command => CommandKinds.IsKeyless(command.Name)).Sum(command => command.Calls);
        return new LoadReport("", server.NodeId, 0, 0, before.At.ToUnixTimeMilliseconds(), (int)milliseconds, [.. segments], [], status)
        {
            Polled = new PolledLoad(Math.Max(0, commands), gaps) { Slots = [.. slots] },
        };
    }

    public static ReplicaStatus RoleOf(Server server, RedisShard shard) =>
        new(shard.Id, shard.Primary.Id == server.Id ? ReplicaRole.Leader : ReplicaRole.Follower, 0, shard.Primary.NodeId, 0, 0, 0, 0);

    private static long Milliseconds(NodeSnapshot before, NodeSnapshot after) =>
        after.At.ToUnixTimeMilliseconds() - before.At.ToUnixTimeMilliseconds();

    // Without slot statistics, the server's totals are divided by the sampled requests, or else by key counts.
    private static IEnumerable<double> Shares(SlotCounters[] slots, RequestSample? sample)
    {
        var weights = Array.ConvertAll(slots, slot => sample?.Weights.GetValueOrDefault(slot.Slot) ?? slot.Keys);
        var sum = Math.Max(double.Epsilon, weights.Sum());
        return weights.Select(weight => weight / sum);
    }

    // Counters return to 0 on a restart, a change of role and CONFIG RESETSTAT. A server that reports no CPU has only gaps.
    private static bool IsContinuous(NodeSnapshot before, NodeSnapshot after)
    {
        string[] counters = ["total_commands_processed", "total_net_input_bytes", "total_net_output_bytes", "total_connections_received"];
        return before.Info["run_id"] == after.Info["run_id"] && before.Info["master_replid2"] == after.Info["master_replid2"]
            && before.Self.PrimaryId == after.Self.PrimaryId && before.Setup.Stats == after.Setup.Stats
            && before.Info.CountsActiveTime == after.Info.CountsActiveTime && after.Info.CpuSeconds >= before.Info.CpuSeconds
            && counters.All(name => after.Info.Number(name) >= before.Info.Number(name));
    }

    private readonly record struct SlotUse(SlotCounters Of, double CpuMicros, double BytesIn, double BytesOut)
    {
        public bool IsMeasured { get; init; }
    }
}
