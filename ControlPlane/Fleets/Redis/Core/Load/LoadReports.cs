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
internal sealed record SlotHints(Func<SlotCounters, long> BytesOf, RequestSample? Sample);

/// <summary>Turns two polls of a server into a load report.</summary>
internal static class LoadReports
{
    /// <summary>A slot's load counts as measured if this share of it is time inside its commands, or if it has this share of all.</summary>
    private const double MeasuredShare = 0.8;

    /// <param name="hadSlots">The counters from which the deltas were taken.</param>
    public static LoadReport Of(
        NodeSnapshot before, Server server, RedisShard shard, ClusterView view, SlotHints hints, SlotCounters[] deltas, CpuSplit cpu,
        IEnumerable<SlotCounters> hadSlots)
    {
        var (after, isPrimary) = (server.Now!, shard.Primary.Id == server.Id);
        long Growth(string counter) => after.Info.Number(counter) - before.Info.Number(counter);

        var (milliseconds, bytesIn, bytesOut) =
            (SlotDeltas.Milliseconds(before, after), Growth("total_net_input_bytes"), Growth("total_net_output_bytes"));
        var all = cpu.Slots.Sum();
        var (spins, hasScripts) = (after.Info.Spins, cpu.Scripts > (1 - MeasuredShare) * all);
        var uses = after.Setup.Stats == SlotStats.Enabled
            ? deltas.Zip(cpu.Slots, (d, micros) => new SlotUse(d, micros, d.BytesIn, d.BytesOut)
            {
                IsMeasured = !spins && (d.CpuMicros >= MeasuredShare * micros || (micros >= MeasuredShare * all && !hasScripts)),
            })
            : deltas.Zip(Shares(deltas, hints.Sample), (d, share) => new SlotUse(d, share * all, share * bytesIn, share * bytesOut));

        // A segment counts only if this server had all of its slots for the whole interval.
        var readings = new byte[Slot.Count];
        foreach (var slot in hadSlots.Concat(deltas))
        {
            readings[slot.Slot]++;
        }

        var gaps = Enumerable.Range(0, Slot.Count)
            .Where(slot => view.SlotShards[slot] == shard.Id && view.Topology.SlotOwners[slot] is not null && readings[slot] < 2)
            .Select(view.Layout.SegmentOf).ToHashSet();
        var own = uses.Where(u => view.SlotShards[u.Of.Slot] == shard.Id && !gaps.Contains(view.Layout.SegmentOf(u.Of.Slot)));
        var slots = own.TakeWhile(_ => isPrimary).Select(u => new SlotLoad(
            u.Of.Slot, u.CpuMicros / milliseconds, u.Of.Keys, hints.BytesOf(u.Of), u.IsMeasured, u.Of.MemoryBytes is not null));
        var segments = own
            .AggregateBy(u => view.Layout.SegmentOf(u.Of.Slot), default(SegmentSum), (sum, u) => sum.With(u, hints.BytesOf(u.Of)))
            .Select(sum => isPrimary ? sum.Value.OfPrimary(sum.Key) : sum.Value.OfReplica(sum.Key));
        return Of(before, server, shard, view, segments, new PolledLoad(0, gaps) { Slots = [.. slots] });
    }

    /// <summary>The report of a calm interval: the division of another one, in proportion to the commands with keys.</summary>
    public static LoadReport Like(LoadReport model, NodeSnapshot before, Server server, RedisShard shard, ClusterView view)
    {
        var after = server.Now!;
        var traffic = CommandKinds.KeyedCalls(before.Info, after.Info) / Math.Max(1.0, model.Polled!.Commands);
        var cpu = Math.Min(traffic, MicrosOf(before, after) / Math.Max(1, model.Segments.Sum(s => s.CpuMicros + s.FollowerCpuMicros)));
        var segments = model.Segments.Select(s => s with
        {
            BytesIn = (long)(traffic * s.BytesIn),
            BytesOut = (long)(traffic * s.BytesOut),
            CpuMicros = (long)(cpu * s.CpuMicros),
            FollowerCpuMicros = (long)(cpu * s.FollowerCpuMicros),
        });
        return Of(before, server, shard, view, segments, model.Polled);
    }

    public static ReplicaStatus RoleOf(Server server, RedisShard shard) =>
        new(shard.Id, shard.Primary.Id == server.Id ? ReplicaRole.Leader : ReplicaRole.Follower, 0, shard.Primary.NodeId, 0, 0, 0, 0);

    private static double MicrosOf(NodeSnapshot before, NodeSnapshot after) => 1e6 * (after.Info.CpuSeconds - before.Info.CpuSeconds) ?? 0;

    private static LoadReport Of(
        NodeSnapshot before, Server server, RedisShard shard, ClusterView view, IEnumerable<SegmentLoad> segments, PolledLoad polled)
    {
        static long Bytes(NodeSnapshot poll) => poll.Info.Number("total_net_input_bytes") + poll.Info.Number("total_net_output_bytes");

        var (after, milliseconds) = (server.Now!, SlotDeltas.Milliseconds(before, server.Now!));
        var use = new NodeUse(
            MicrosOf(before, after) / milliseconds, after.Info.UsedMemory, 0, 1000.0 * (Bytes(after) - Bytes(before)) / milliseconds);
        var status = new NodeStatus(
            view.Map.Epoch, 0, use, after.Info.Number("connected_clients"), default, false, [RoleOf(server, shard)], []);
        return new LoadReport("", server.NodeId, 0, 0, before.At.ToUnixTimeMilliseconds(), (int)milliseconds, [.. segments], [], status)
        {
            Polled = polled with { Commands = CommandKinds.KeyedCalls(before.Info, after.Info) },
        };
    }

    // Without slot statistics, the server's totals are divided by the sampled requests, or else by key counts.
    private static IEnumerable<double> Shares(SlotCounters[] slots, RequestSample? sample)
    {
        var weights = Array.ConvertAll(slots, slot => sample?.Weights.GetValueOrDefault(slot.Slot) ?? slot.Keys);
        var sum = Math.Max(double.Epsilon, weights.Sum());
        return weights.Select(weight => weight / sum);
    }

    private readonly record struct SlotUse(SlotCounters Of, double CpuMicros, double BytesIn, double BytesOut)
    {
        public bool IsMeasured { get; init; }
    }

    private readonly record struct SegmentSum(double CpuMicros, double BytesIn, double BytesOut, long Keys, long Bytes)
    {
        public SegmentSum With(SlotUse slot, long bytes) =>
            new(CpuMicros + slot.CpuMicros, BytesIn + slot.BytesIn, BytesOut + slot.BytesOut, Keys + slot.Of.Keys, Bytes + bytes);

        public SegmentLoad OfPrimary(SegmentId id) => new(id, 0, 0, (long)BytesIn, (long)BytesOut, (long)CpuMicros, 0, 0, 0, Keys, Bytes);

        public SegmentLoad OfReplica(SegmentId id) => new(id, 0, 0, 0, 0, 0, (long)CpuMicros, 0, 0, -1, -1);
    }
}
