using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core;

/// <summary>What the load poller adds to the fleet's state.</summary>
/// <param name="Reports">The latest report of each node, by id.</param>
/// <param name="HotKeys">Null if no server tracks them.</param>
internal sealed record LoadReadings(IReadOnlyDictionary<string, LoadReport> Reports, IReadOnlyList<ServerHotKey>? HotKeys)
{
    public static readonly LoadReadings None = new(new Dictionary<string, LoadReport>(), null);

    /// <summary>Where the measured load is incomplete.</summary>
    public IReadOnlyList<FleetAlert> Alerts { get; init; } = [];
}

/// <summary>Translates a view and a ledger into the state behind the port.</summary>
internal static class FleetStates
{
    /// <param name="capacity">Of every server; its memory is replaced by the server's own limit.</param>
    public static FleetState Of(ClusterView view, Ledger ledger, LoadReadings readings, NodeCapacity capacity, MovePolicy policy)
    {
        var record = ledger.Record;
        var shardOf = view.Shards.SelectMany(s => s.Servers.Select(server => (server.Id, Shard: s))).ToDictionary(p => p.Id, p => p.Shard);
        var reverts = ledger.Moves.Values.Where(m => m.Base != 0).GroupBy(m => m.Base).ToDictionary(g => g.Key, g => g.Last().Id);
        List<FleetNode> nodes =
        [
            .. view.Servers.Select(s =>
                NodeOf(s, shardOf.GetValueOrDefault(s.Id), readings.Reports.GetValueOrDefault(s.Id)?.Status.Use, capacity, view.At) with
                {
                    Problems = [.. ServerConditions.ProblemsOf(s, view.Topology)],
                    MayEvictBytes = MemoryRoom.AllowanceOf(s.Latest?.Info, policy),
                }),
        ];
        return new FleetState(
            record.ClusterId, view.Map, nodes,
            record.Limits, record.Halt is not null, record.Halt?.By ?? "", default,
            [.. ledger.Moves.Values.Select(m =>
                StatusOf(m, view.At.ToUnixTimeMilliseconds()) with { RolledBackBy = reverts.GetValueOrDefault(m.Id) })],
            view.Servers.Max(s => s.Latest?.At))
        {
            HaltedAt = record.Halt?.At,
            Retiring = record.Draining,
            Draining = [.. view.Shards.Where(s => record.Draining.Contains(s.Id)).Select(s => s.Primary.NodeId).Order()],
            OwnLayout = view.Layout,
            AdviceOnly = MoveChecks.AdviceOnly(view, policy),
            IsResharding = view.Topology.Unclaimed > 0 || view.Servers.Any(s => s.LiveJobs.Any() || s.Now?.Self.OpenSlots.IsEmpty == false),
            LoadEstimated = view.Shards.Select(s => s.Primary).Select(p => Diagnosis.Stats(p, policy.User) is { } why
                ? $"The load of slots is estimated from their key counts, or from a MONITOR window. {Diagnosis.Describe(p, why)}" : null)
                .FirstOrDefault(reason => reason is not null),
            Alerts = [.. FleetAlerts.Of(view, nodes, ledger, policy), .. readings.Alerts],
            HotKeys = readings.HotKeys,
        };
    }

    private static FleetNode NodeOf(Server server, RedisShard? shard, NodeUse? use, NodeCapacity capacity, DateTimeOffset now)
    {
        var (info, address) = (server.Latest?.Info, ServerAddress.Parse(server.Name.Split('~')[0]) ?? new ServerAddress("", 0));
        var member = new Member(
            server.NodeId, server.Name, info?["availability_zone"] ?? "", capacity with { MemoryBytes = info?.MemoryLimit ?? 0 },
            new NodeAddresses(address.Host, address.Port, 0, 0, 0));
        return new FleetNode(
            member, server.HealthAt(now), (use ?? new NodeUse(0, 0, 0, 0)) with { MemoryBytes = info?.UsedMemory ?? 0 },
            info?.Number("connected_clients") ?? 0, info?.Version ?? "", shard is null ? [] : [LoadReports.RoleOf(server, shard)],
            new Dictionary<NodeId, int>(), server.Latest?.At)
        {
            ServerId = server.Id,
            RunId = info?["run_id"] ?? "",
            HasIoThreads = server.Latest?.Setup.IoThreads > 1 || info?.HasIoThreads == true,
            Aliases = [.. server.Line.Addresses.Append(server.Latest?.Address ?? address).Select(known => known.ToString())],
            LacksMemoryLimit = !(info?.Number("maxmemory") > 0),
            Evicts = info?.Evicts ?? false,
            RefusesPolls = server.PollError != PollError.None,
        };
    }

    private static MigrationStatus StatusOf(SlotMove move, long now)
    {
        var copied = move.Phase.IsCommitted() ? 1 : move.Progress.Copied;
        var seconds = move.Phase is MigrationPhase.Shadowing ? (now - move.Job!.SentUnixMs) / 1000.0 : 0;
        return new MigrationStatus(
            move.Id, move.PlanHash, move.Number, move.Segment, move.From, move.To, move.Phase, move.Paused, (long)(copied * move.Keys),
            (long)(copied * move.Bytes), move.Keys, move.Bytes, seconds > 0 ? copied * move.Bytes / seconds : 0, 0, 0, move.Log)
        {
            Slots = move.Slots.ToString(),
            WaitingFor = move.Progress.WaitingFor,
            EvictedKeys = move.Job?.Slots.Ranges[0].First == move.Slots.Ranges[0].First ? move.Job.Evicted : 0,
            Base = move.Base,
            Attempt = move.Attempt,
            EtaSeconds = seconds > 0 && copied > 0 ? seconds * (1 - copied) / copied : null,
            CopyMs = move.Job is { HandedOverUnixMs: > 0 } job ? job.HandedOverUnixMs - job.SentUnixMs : 0,
        };
    }
}
