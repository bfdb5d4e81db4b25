using System.Collections.Immutable;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>What the counters of a server cannot tell about its slots.</summary>
/// <param name="BytesOf">The memory that a slot takes.</param>
/// <param name="SampledRequests">Requests per slot in the last MONITOR window; empty before the first.</param>
internal sealed record SlotHints(Func<SlotCounters, long> BytesOf, IReadOnlyDictionary<int, int> SampledRequests);

/// <summary>Turns two polls of a server into a load report.</summary>
internal static class LoadReports
{
    /// <summary>Slots that left with more than this share of a server's traffic make its whole interval a gap.</summary>
    private const double NegligibleShare = 0.02;

    /// <summary>The report, without its cluster id, boot and sequence. Null if the interval is a gap.</summary>
    public static LoadReport? Between(
        NodeSnapshot before, NodeSnapshot after, Server server, RedisShard shard, ClusterView view, SlotHints hints)
    {
        var milliseconds = after.At.ToUnixTimeMilliseconds() - before.At.ToUnixTimeMilliseconds();
        if (before.Counters is not { } old || after.Counters is not { } counters || milliseconds is < 1 or > LoadReport.LongestBucketMs
            || !IsContinuous(before, after) || Deltas(old, counters) is not { } deltas)
        {
            return null;
        }

        long Growth(string counter) => after.Info.Number(counter) - before.Info.Number(counter);
        var total = new SlotUse(
            0, 1e6 * (after.Info.CpuSeconds - before.Info.CpuSeconds), Growth("total_net_input_bytes"), Growth("total_net_output_bytes"));
        var commands = Growth("total_commands_processed");
        var isSampled = counters.Any(c => hints.SampledRequests.ContainsKey(c.Slot));
        var isMeasured = after.Setup.Stats == SlotStats.Enabled;
        var unattributed = isMeasured ? Math.Min(total.CpuMicros, ScriptTime.Unattributed(before.Info, after.Info, deltas)) : 0;
        var uses = isMeasured ? SlotShares.Measured(deltas, total.CpuMicros - unattributed)
            : SlotShares.Estimated(
                counters, c => isSampled ? hints.SampledRequests.GetValueOrDefault(c.Slot) : c.Keys, total, commands,
                after.Info.CommandMicros(IsTraffic) - before.Info.CommandMicros(IsTraffic));

        // A segment counts only if this server had all of its slots for the whole interval.
        var steady = old.Select(c => c.Slot).Intersect(counters.Select(c => c.Slot)).ToHashSet();
        var gaps = Enumerable.Range(0, Slot.Count)
            .Where(slot => view.SlotShards[slot] == shard.Id && view.Topology.SlotOwners[slot] is not null && !steady.Contains(slot))
            .Select(view.Layout.SegmentOf).ToHashSet();
        var isPrimary = shard.Primary.Id == server.Id;
        var own = counters.Zip(uses)
            .Where(s => view.SlotShards[s.First.Slot] == shard.Id && !gaps.Contains(view.Layout.SegmentOf(s.First.Slot)))
            .ToList();
        var slots = own.Where(_ => isPrimary).Select(s => new SlotLoad(
            s.First.Slot, s.Second.CpuMicros / milliseconds, s.First.Keys, hints.BytesOf(s.First), isMeasured,
            s.First.MemoryBytes is not null));
        var segments = own.GroupBy(s => view.Layout.SegmentOf(s.First.Slot))
            .Select(g => isPrimary
                ? new SegmentLoad(
                    g.Key, 0, 0, (long)g.Sum(s => s.Second.BytesIn), (long)g.Sum(s => s.Second.BytesOut),
                        (long)g.Sum(s => s.Second.CpuMicros),
                    0, 0, 0, g.Sum(s => s.First.Keys), g.Sum(s => hints.BytesOf(s.First)))
                : new SegmentLoad(g.Key, 0, 0, 0, 0, 0, (long)g.Sum(s => s.Second.CpuMicros), 0, 0, -1, -1));
        var use = new NodeUse(
            total.CpuMicros / milliseconds, after.Info.UsedMemory, 0, 1000 * (total.BytesIn + total.BytesOut) / milliseconds);
        var status = new NodeStatus(
            view.Map.Epoch, 0, use, after.Info.Number("connected_clients"), default, false, [RoleOf(server, shard)], []);
        return new LoadReport("", server.NodeId, 0, 0, before.At.ToUnixTimeMilliseconds(), (int)milliseconds, [.. segments], [], status)
        {
            Polled = new PolledLoad(commands, gaps) { UnattributedMicros = unattributed, Slots = [.. slots] },
        };
    }

    public static ReplicaStatus RoleOf(Server server, RedisShard shard) =>
        new(shard.Id, shard.Primary.Id == server.Id ? ReplicaRole.Leader : ReplicaRole.Follower, 0, shard.Primary.NodeId, 0, 0, 0, 0);

    private static bool IsTraffic(string command) => !ScriptTime.IsPoll(command) && command is not ("migrate" or "restore-asking");

    // Counters return to 0 on a restart, a change of role and CONFIG RESETSTAT.
    private static bool IsContinuous(NodeSnapshot before, NodeSnapshot after)
    {
        string[] counters = ["total_commands_processed", "total_net_input_bytes", "total_net_output_bytes", "total_connections_received"];
        return before.Info["run_id"] == after.Info["run_id"] && before.Info["master_replid2"] == after.Info["master_replid2"]
            && before.Self.PrimaryId == after.Self.PrimaryId && before.Setup.Stats == after.Setup.Stats
            && before.Info.HasIoThreads == after.Info.HasIoThreads && after.Info.CpuSeconds >= before.Info.CpuSeconds
            && counters.All(name => after.Info.Number(name) >= before.Info.Number(name));
    }

    /// <summary>Null if a counter fell, or if busy slots left: their part of the server's CPU would be charged to the others.</summary>
    private static SlotCounters[]? Deltas(ImmutableArray<SlotCounters> old, ImmutableArray<SlotCounters> counters)
    {
        var left = old.ToDictionary(c => c.Slot);
        var deltas = counters.Select(c => left.Remove(c.Slot, out var was)
            ? c with { CpuMicros = c.CpuMicros - was.CpuMicros, BytesIn = c.BytesIn - was.BytesIn, BytesOut = c.BytesOut - was.BytesOut }
            : c).ToArray();
        static double Traffic(SlotCounters c) => c.BytesIn + c.BytesOut;
        return deltas.Any(d => d.CpuMicros < 0 || d.BytesIn < 0 || d.BytesOut < 0)
            || left.Values.Sum(Traffic) > NegligibleShare * old.Sum(Traffic) ? null : deltas;
    }
}
