using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>The hard constraints on moves and transfers, apart from load. Each check returns the reason for a refusal, or null.</summary>
internal sealed class PlacementRules
{
    private readonly ClusterModel model;
    private readonly PlanningInput input;
    private readonly PlanningOptions options;
    private readonly PlanConstraints constraints;
    private readonly ILookup<int, MoveUnderWay> underWay;
    private readonly ILookup<int, PastMove> pastMoves;
    private readonly ILookup<ShardId, PastTransfer> pastTransfers;
    private readonly Dictionary<int, Bundle> bundles;
    private readonly string?[] closedTargets;
    private readonly int[] zones;
    private readonly Dictionary<(int From, int To), string?> engineRefusals = [];
    private (IReadOnlyList<Change>? Changes, long[] Bytes) incoming = (null, []);

    public PlacementRules(ClusterModel model, PlanningOptions options)
    {
        (this.model, input, this.options, constraints) = (model, model.Input, options, new PlanConstraints(model.Input.Constraints));
        underWay = input.UnderWay.ToLookup(move => (int)move.Segment.Value);
        pastMoves = input.Past.OrderByDescending(move => move.EndedAt).ToLookup(move => (int)move.Segment.Value);
        pastTransfers = input.PastTransfers.Where(t => t.Cause != TransferCause.Steering).OrderByDescending(t => t.EndedAt)
            .ToLookup(t => t.Shard);
        bundles = Bundles.Of(input.Constraints, PlaceOf)
            .SelectMany(bundle => bundle.Segments.Select(segment => (segment, bundle))).ToDictionary();
        zones = Placement.Zones(model.Map, model.Members);
        closedTargets = [.. Enumerable.Range(0, model.ShardCount).Select(shard => WhyClosed(shard) ?? WhyBusy(shard))];
    }

    /// <summary>
    /// The moves fill or drain a node. A node that holds both shards then needs no memory for one, and a primary may lose its last segment.
    /// </summary>
    public bool ChangesMembers { get; init; }

    /// <summary>The bytes that leave a node and whose memory it may use again; null if none count.</summary>
    public Func<int, long>? Freed { get; init; }

    /// <summary>The segments that a constraint makes move together with one, including itself.</summary>
    public IReadOnlyList<int> UnitOf(int segment) => bundles.TryGetValue(segment, out var bundle) ? bundle.Segments : [segment];

    public Bundle? BundleOf(int segment) => bundles.GetValueOrDefault(segment);

    /// <summary>Why a segment, or one that has to move with it, stays where it is.</summary>
    public string? WhyStays(int segment) => UnitOf(segment).Select(WhyStaysAlone).FirstOrDefault(reason => reason is not null);

    /// <summary>Why moves of segments that may move cannot be added to a placement.</summary>
    public string? WhyNot(IPlacement placement, ReadOnlySpan<Change> moves)
    {
        foreach (var move in moves)
        {
            if ((closedTargets[move.To] ?? WhyNotThere(move) ?? WhyApart(placement, move, moves) ?? WhyNoMemory(placement, move.To, moves)
                ?? WhyLast(placement, move.From, moves) ?? WhyRefused(move)) is { } reason)
            {
                return reason;
            }
        }

        return null;
    }

    /// <summary>Whether a shard takes no segments because its leader exceeds its comfort zone for disk I/O.</summary>
    public bool IsClosedByDisk(int shard) =>
        closedTargets[shard] is not null && WhyClosed(shard) is null && input.Scores.Nodes[model.Leaders[shard]].DiskHeadroom < 0;

    /// <summary>Why a follower cannot take over a shard's leadership.</summary>
    public string? WhyNotLead(IPlacement placement, int shard, int node)
    {
        var (info, member) = (model.Map.Shards[shard], model.Members[node].Member);
        if (TransferRules.WhyNot(input, constraints, info, placement.LeaderOf(shard), node) is { } reason)
        {
            return reason;
        }

        var past = pastTransfers[info.Id];
        return past.FirstOrDefault() is { } last && Age(last.EndedAt) < options.CoolDownMinutes
            ? $"in its {Words.Minutes(options.CoolDownMinutes)} cooldown: the leader changed {Words.Minutes(Age(last.EndedAt))} ago"
            : past.FirstOrDefault(transfer => transfer.From == member.Id) is { } led && Age(led.EndedAt) < options.ReturnTransferMinutes
            ? $"{member.Name} was its leader {Words.Minutes(Age(led.EndedAt))} ago "
                + $"(return cooldown {Words.Minutes(options.ReturnTransferMinutes)})"
            : null;
    }

    /// <summary>Why a constraint keeps a segment from the others that would be in its target.</summary>
    public string? WhyApart(IPlacement placement, Change move, ReadOnlySpan<Change> moves)
    {
        var id = new SegmentId((ushort)move.Item);
        if (input.Constraints.Count == 0 || !constraints.IsApart(id))
        {
            return null;
        }

        var moved = moves.ToArray().ToDictionary(other => other.Item, other => other.To);
        return constraints.WhyApart(
            id, other =>
                other.Value < model.Owners.Length && moved.GetValueOrDefault(other.Value, placement.OwnerOf(other.Value)) == move.To);
    }

    private double Age(DateTimeOffset at) => (input.Now - at).TotalMinutes;

    private ShardId ShardIdOf(int shard) => model.Map.Shards[shard].Id;

    private ShardId? PlaceOf(SegmentId segment) =>
        segment.Value < model.Owners.Length && model.Owners[segment.Value] is >= 0 and var shard ? ShardIdOf(shard) : null;

    private string? WhyStaysAlone(int segment)
    {
        var id = new SegmentId((ushort)segment);
        if (underWay[segment].FirstOrDefault() is { } running)
        {
            return running.HasArrived ? $"in its rollback window after moving to {running.To}" : $"already migrating to {running.To}";
        }

        if (input.Stalls.GetValueOrDefault(id) is { } stall && (stall.IsRefused || (stall.NeedsPerson && input.IsUnattended)))
        {
            return stall.WhyRefused() ?? $"{stall.Describe()}, which a person must approve";
        }

        return model.Owners[segment] < 0 ? "not assigned to any shard"
            : constraints.WhyPinned(id) is { } pinned ? pinned
            : input.Pinned.Contains(id) ? "pinned"
            : input.Only?.Contains(id) == false ? "not among the selected segments"
            : pastMoves[segment].FirstOrDefault() is { } last && Age(last.EndedAt) < options.CoolDownMinutes
                && (last.WasCancelled || !input.IsUrgent)
            ? $"in its {Words.Minutes(options.CoolDownMinutes)} cooldown: "
                + $"{(last.WasCancelled ? $"a move to {last.To} was cancelled" : $"moved to {last.To}")} "
                + $"{Words.Minutes(Age(last.EndedAt))} ago"
            : null;
    }

    private string? WhyClosed(int index)
    {
        var shard = model.Map.Shards[index];
        if (shard.Replicas.Count(model.Alive.Contains) is var alive && 2 * alive <= shard.Replicas.Length)
        {
            return $"{shard.Id} has {alive} of {shard.Replicas.Length} replicas up";
        }

        foreach (var member in model.Holders[index].Select(node => model.Members[node].Member))
        {
            if ((input.Excluded.Contains(member.Id) ? "is draining" : constraints.WhyExcluded(member.Id)) is { } excluded)
            {
                return $"{shard.Id} has a replica on {member.Name}, which {excluded}";
            }
        }

        if (model.Holders[index].Select(node => model.Members[node]).FirstOrDefault(member => member.IsThrottled) is { } throttled)
        {
            return $"{throttled.Member.Name} is throttled at about {throttled.Member.Capacity.CpuMillicores} millicores";
        }

        return model.Leaders[index] < 0 ? $"the leader of {shard.Id} is not a cluster member" : null;
    }

    private string? WhyBusy(int index)
    {
        var (shard, leader) = (model.Map.Shards[index], model.Leaders[index]);
        var score = input.Scores.Nodes[leader];
        return score.DiskHeadroom < 0 || score.NetworkHeadroom < 0
            ? $"{model.Members[leader].Member.Name}, which leads {shard.Id}, exceeds its comfort zone for "
                + Words.Of(score.DiskHeadroom < 0 ? NodeResource.Disk : NodeResource.Network)
            : null;
    }

    private string? WhyRefused(Change move)
    {
        if (input.EngineRefusal is null)
        {
            return null;
        }

        if (input.RefusedTargets.TryGetValue((new SegmentId((ushort)move.Item), ShardIdOf(move.To)), out var refusal))
        {
            return refusal.TrimEnd('.');
        }

        return engineRefusals.TryGetValue((move.From, move.To), out var known)
            ? known : engineRefusals[(move.From, move.To)] = input.EngineRefusal(ShardIdOf(move.From), ShardIdOf(move.To))?.TrimEnd('.');
    }

    private string? WhyNotThere(Change move)
    {
        var (id, spanned) = (ShardIdOf(move.To), zones[move.To]);
        if (spanned < zones[move.From] && !ChangesMembers)
        {
            return $"{id} spans {spanned} failure {(spanned == 1 ? "zone" : "zones")}, the current shard {zones[move.From]}";
        }

        if (model.Holders[move.To].Length == 1 && model.Holders[move.From].Length > 1 && input.LeadersStay && !ChangesMembers)
        {
            return $"{id} has no replica, unlike the current shard";
        }

        return pastMoves.Contains(move.Item)
            && pastMoves[move.Item].FirstOrDefault(past => past.From == id && !past.WasCancelled) is { } left
            && Age(left.EndedAt) < options.ReturnCoolDownMinutes
            ? $"left {id} {Words.Minutes(Age(left.EndedAt))} ago (return cooldown {Words.Minutes(options.ReturnCoolDownMinutes)})"
            : null;
    }

    // A Valkey or Redis primary that loses its last slot becomes a replica.
    private string? WhyLast(IPlacement placement, int shard, ReadOnlySpan<Change> moves)
    {
        var left = placement.SegmentsOf(shard).Length;
        foreach (var move in moves)
        {
            left += move.To == shard ? 1 : move.From == shard ? -1 : 0;
        }

        return left == 0 && input.LeadersStay && !(ChangesMembers && closedTargets[shard] is not null)
            ? $"{ShardIdOf(shard)} would lose its last slots"
            : null;
    }

    // As a rule, what leaves a node frees nothing, because it may leave after the new data has arrived.
    private string? WhyNoMemory(IPlacement placement, int shard, ReadOnlySpan<Change> moves)
    {
        foreach (var node in model.Holders[shard])
        {
            var allowed = input.MaxIncomingBytes.GetValueOrDefault(model.Members[node].Member.Id, double.NaN);
            var headroom = double.MinNumber(input.Scores.Nodes[node].MemoryHeadroomBytes, allowed);
            if (double.IsNaN(headroom))
            {
                continue;
            }

            var (free, needed) = (headroom + (Freed?.Invoke(node) ?? 0) - Incoming(placement)[node], 0L);
            foreach (var move in moves)
            {
                needed += Copies(node, move) ? input.SegmentBytes[move.Item] : 0;
            }

            if (model.Members[node].Resident is { } resident && Incoming(placement)[node] + needed > resident.RoomForKeys)
            {
                return $"{model.Members[node].Member.Name} has no room for {Words.Bytes(Incoming(placement)[node] + needed)}: its "
                    + $"resident memory is {Words.Bytes(resident.Bytes)} of {Words.Bytes(resident.Limit)}";
            }

            if (needed > Math.Max(0, free) || (free < 0 && !ChangesMembers))
            {
                return $"{model.Members[node].Member.Name} has {Words.Bytes((long)Math.Max(0, free))} of memory left for moves, "
                    + $"but the segment needs {Words.Bytes(needed)}";
            }
        }

        return null;
    }

    private bool Copies(int node, Change move) =>
        model.Holders[move.To].Contains(node) && !(ChangesMembers && move.From >= 0 && model.Holders[move.From].Contains(node));

    private long[] Incoming(IPlacement placement)
    {
        if (!ReferenceEquals(incoming.Changes, placement.Changes))
        {
            incoming = (placement.Changes, new long[model.Members.Count]);
            var running = input.UnderWay.Where(move => !move.HasArrived && move.Segment.Value < input.SegmentBytes.Count)
                .DistinctBy(move => move.Segment)
                .Select(move => Change.Move(move.Segment.Value, model.IndexOf(move.From), model.IndexOf(move.To)));
            foreach (var move in placement.Changes.Concat(running).Where(change => change is { IsTransfer: false, To: >= 0 }))
            {
                foreach (var node in model.Holders[move.To])
                {
                    incoming.Bytes[node] += Copies(node, move) ? input.SegmentBytes[move.Item] : 0;
                }
            }
        }

        return incoming.Bytes;
    }
}
