using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Sharding.Queries;

/// <summary>The nodes as the console shows them.</summary>
internal static class NodeRows
{
    /// <summary>One row per member, in the order of the snapshot.</summary>
    public static IReadOnlyList<NodeRow> Of(FleetState state, ScoreBoard? board, ScoreBoard? after, double comfortZone, bool hasPrimaries = false)
    {
        var slots = SegmentSlots.CountByShard(state);

        // Scores of measured load have a peak too, but nothing is predicted by it.
        var forecast = board is { Reactive: null } ? board : null;

        // A primary keeps its role while it is down; a Raft leader does not.
        var leads = state.Map.Shards.ToLookup(s => hasPrimaries ? state.LeaderOf(s.Id) : state.ActingLeaderOf(s.Id), s => s.Id);
        var courses = (forecast?.Resources ?? []).ToLookup(r => r.Node);
        return
        [
            .. state.Nodes.Select(node => Row(state, Smoothed(node, board), leads[node.Id], forecast, courses[node.Id], Score(forecast, node.Id), Score(forecast is null ? null : after, node.Id), comfortZone)
                with { CpuStarts = forecast?.Field.Starts ?? [], Draining = state.Draining.Contains(node.Id) })
                .Select(row => row with { SlotCount = row.Leads.Sum(shard => slots.GetValueOrDefault(shard)) })
                .Select(row => hasPrimaries ? WithRole(row, state) : row),
        ];
    }

    private static NodeRow WithRole(NodeRow row, FleetState state)
    {
        var node = state.Find(row.Id)!;
        var (host, isPrimary) = (node.Member.Addresses.Host, row.Leads.Count > 0);
        return row with
        {
            Role = isPrimary ? "primary" : row.Follows.Count > 0 ? "replica" : "unknown",
            ReplicaOf = isPrimary || row.Follows.Count == 0 ? null : state.Find(state.LeaderOf(row.Follows[0]))?.Member.Name,
            ServerId = node.ServerId,
            Aliases = node.Aliases,
            Address = host.Contains(':', StringComparison.Ordinal) && !host.StartsWith('[') ? $"[{host}]{row.Address[host.Length..]}" : row.Address,
            Dimensions = [.. row.Dimensions.Select(d => d.Name == "disk" ? new DimensionUse(d.Name, double.NaN, double.NaN, null, double.NaN, d.ComfortZone) : d)],
        };
    }

    // The CPU use that scores and alerts go by. A single report would show every spike as a hot spot.
    private static FleetNode Smoothed(FleetNode node, ScoreBoard? board) =>
        board?.Members.FirstOrDefault(m => m.Member.Id == node.Id)?.Use is { } mean
            ? node with { Use = node.Use with { CpuMillicores = mean.CpuMillicores } } : node;

    private static NodeScore? Score(ScoreBoard? board, NodeId node) => board?.Nodes.FirstOrDefault(n => n.Node == node);

    private static NodeRow Row(FleetState state, FleetNode node, IEnumerable<ShardId> led, ScoreBoard? forecast, IEnumerable<ResourceCourse> courses, NodeScore? score, NodeScore? after, double comfortZone)
    {
        var leads = led.ToList();
        var follows = state.Map.Shards.Where(s => s.Replicas.Contains(node.Id) && !leads.Contains(s.Id)).Select(s => s.Id).ToList();

        // What a node said last is not what it uses now.
        var heard = node.HeardAt is not null && node.Health == NodeHealth.Alive;
        var (capacity, use) = (node.Member.Capacity, heard ? node.Use : new NodeUse(0, 0, 0, 0));
        DimensionUse Use(string name, double used, double whole, IReadOnlyList<double>? perStep) => Dimension(name, heard && whole > 0 ? used / whole : double.NaN, perStep, forecast, comfortZone);
        IReadOnlyList<double>? Course(NodeResource resource) => courses.FirstOrDefault(c => c.Resource == resource)?.PerStep;
        var cpu = Use("cpu", use.CpuMillicores, capacity.CpuMillicores, capacity.CpuMillicores > 0 ? score?.PerStep.Select(s => s / capacity.CpuMillicores).ToList() : null);
        cpu = cpu with { Range = capacity.CpuMillicores > 0 ? score?.Range?.In(capacity.CpuMillicores) : null, RiskAt = score?.RiskAt };
        DimensionUse[] dimensions =
        [
            cpu with { PeakAfterPlan = after?.PeakRatio < score?.PeakRatio ? after.PeakRatio : Math.Max(cpu.Peak, after?.PeakRatio ?? cpu.Peak) },
            Use("memory", use.MemoryBytes, capacity.MemoryBytes, Course(NodeResource.Memory))
                with { FullAt = courses.Min(course => course.FullAt), Evicts = node.Evicts },
            Use("disk", use.DiskBytesPerSecond, capacity.DiskBytesPerSecond, Course(NodeResource.Disk)),
            Use("network", use.NetworkBytesPerSecond, capacity.NetworkBytesPerSecond, Course(NodeResource.Network)),
        ];
        return new NodeRow(
            node.Id, node.Member.Name, node.Member.Zone, node.Health, capacity, use, dimensions, leads, follows, node.Version, node.ConnectedClients,
            score?.PerStep ?? [], node.RoundTripMicros.ToDictionary(r => state.Find(r.Key)?.Member.Name ?? r.Key.ToString(), r => r.Value))
        {
            CpuPeaksAfterPlan = after?.PerStep ?? [],
            CapacityNote = node.CapacityNote,
            Address = string.Create(System.Globalization.CultureInfo.InvariantCulture, $"{node.Member.Addresses.Host}:{node.Member.Addresses.ClientPort}"),
        };
    }

    // The highest from now on is no less than what is used now.
    private static DimensionUse Dimension(string name, double now, IReadOnlyList<double>? perStep, ScoreBoard? forecast, double comfortZone)
    {
        if (forecast is null || perStep is not { Count: > 0 })
        {
            return new DimensionUse(name, now, double.NaN, null, double.NaN, comfortZone);
        }

        var peak = perStep.Max();
        return (now > peak ? new DimensionUse(name, now, now, forecast.MadeAt, double.NaN, comfortZone)
            : new DimensionUse(name, now, peak, forecast.Field.Starts[perStep.ToList().IndexOf(peak)], double.NaN, comfortZone)) with { PerStep = perStep };
    }
}
