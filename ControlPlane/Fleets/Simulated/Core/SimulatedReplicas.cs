using System.Collections.Immutable;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Simulated.Core;

/// <summary>
/// Members of a simulated fleet and the changes of its groups' replicas: drains, replacements and their cancelling with the phases and refusals of a real one, and no data.
/// Not safe for concurrent use; time and ids come in as arguments.
/// </summary>
internal sealed class SimulatedReplicas(ImmutableArray<Member> members, ImmutableArray<NodeId> metaReplicas)
{
    private const int MaxOwnChanges = 8;
    private const int MaxEnded = 256;
    private const int MaxReplicas = 7;
    private const double RequestedSeconds = 0.5;
    private const double ChangingSeconds = 0.5;
    private readonly List<SimulatedReplicaChange> changes = [];
    private ulong last;

    /// <summary>All members, in the order in which they came.</summary>
    public ImmutableArray<Member> Members { get; private set; } = members;

    /// <summary>Members that are being emptied.</summary>
    public ImmutableSortedSet<NodeId> Draining { get; private set; } = [];

    /// <summary>The shards that a draining member leads go with it once a plan has emptied them. Otherwise they move whole.</summary>
    public bool RetiresShards { get; init; }

    public IReadOnlyList<ShardId> Retiring(ShardMap map) =>
        [.. map.Shards.Where(shard => RetiresShards && Draining.Contains(shard.PreferredLeader)).Select(shard => shard.Id)];

    /// <summary>Nodes that hold the meta group.</summary>
    public ImmutableArray<NodeId> MetaReplicas { get; private set; } = metaReplicas;

    /// <summary>All changes that are known, newest first.</summary>
    public IReadOnlyList<ReplicaChangeStatus> All => [.. changes.Select(c => c.Status).OrderByDescending(c => c.Id)];

    /// <summary>What has to be kept of the changes: all that are known, oldest first.</summary>
    public IReadOnlyList<SimulatedReplicaChange> Kept => [.. changes];

    /// <summary>Goes on from what was kept.</summary>
    public void Restore(IEnumerable<Member> kept, IEnumerable<NodeId> draining, IEnumerable<NodeId> meta, IEnumerable<SimulatedReplicaChange> known)
    {
        (Members, Draining, MetaReplicas) = ([.. kept], [.. draining], [.. meta]);
        changes.AddRange(known);
        last = changes.Select(c => c.Status.Id).DefaultIfEmpty().Max();
    }

    /// <summary>A node joins with shards of its own, which own nothing. Their other replicas are there at once: there is nothing to copy.</summary>
    /// <returns>The map with these shards.</returns>
    public ShardMap Join(Member member, int shards, ShardMap map)
    {
        Members = Members.Add(member);
        var (copies, last) = (map.Shards.Max(s => s.Replicas.Length), map.Shards[^1].Id.Value);
        ImmutableArray<ShardId> born = [.. Enumerable.Range(last + 1, shards).Select(n => new ShardId((ushort)n))];
        map = map.Apply(new ShardsBorn(born, member.Id));
        foreach (var shard in born)
        {
            while (map.Find(shard)!.Replicas is var held && held.Length < copies && Taker(GroupId.Of(shard), default, map) is { IsNone: false } to)
            {
                map = map.Apply(new ReplicasChanged(shard, held.Add(to), member.Id));
            }
        }

        return map;
    }

    /// <summary>Empties a member, ends that, or lets it go.</summary>
    /// <param name="map">The map in force.</param>
    public FleetAnswer Ask(NodeId node, MemberChange change, string by, string reason, ShardMap map, long unixMs)
    {
        if (Members.FirstOrDefault(m => m.Id == node) is not { } member)
        {
            return FleetAnswer.Refuse(FleetRefusal.NotMember, $"Node {node} is not a member of the cluster.");
        }

        switch (change)
        {
            case MemberChange.Drain or MemberChange.Retire:
                Draining = Draining.Add(node);
                return FleetAnswer.Accept();
            case MemberChange.CancelDrain:
                Draining = Draining.Remove(node);
                foreach (var own in changes.Where(c => c.Emptied == node && c.IsOpen).ToList())
                {
                    _ = Cancel(own.Status.Id, by, reason, unixMs);
                }

                return FleetAnswer.Accept();
            default:
                var held = map.Shards.Count(s => s.Replicas.Contains(node)) + (MetaReplicas.Contains(node) ? 1 : 0) + changes.Count(c => c.IsOpen && c.Target.Contains(node));
                if (held > 0)
                {
                    return FleetAnswer.Refuse(FleetRefusal.NotEmpty, $"{member.Name} still has replicas in {held} groups. Drain it first.");
                }

                (Members, Draining) = (Members.Remove(member), Draining.Remove(node));
                return FleetAnswer.Accept();
        }
    }

    /// <summary>Begins a change of a group's replicas.</summary>
    public FleetAnswer Replace(GroupId group, ReplaceReplica request, ShardMap map, long unixMs)
    {
        var now = Of(group, map);
        if (now.IsEmpty)
        {
            return FleetAnswer.Refuse(FleetRefusal.UnknownShard, $"Group {group} is not in the shard map (epoch {map.Epoch}).");
        }

        if (changes.Find(c => c.IsOpen && c.Status.Group == group) is { } other)
        {
            return other.Status.Wanted.SequenceEqual(With(other.Status.Before, request.From, request.To)) && !other.Status.IsCancelled ? FleetAnswer.Accept(other.Status.Id)
                : FleetAnswer.Refuse(FleetRefusal.ReplicasUnderWay, $"Replica change {other.Status.Id} of {group} is running ({other.Status.Phase}). Wait for it, or cancel it.");
        }

        if (!request.From.IsNone && !now.Contains(request.From))
        {
            return FleetAnswer.Refuse(FleetRefusal.Replicas, $"Node {request.From} has no replica of {group}. Choose one of {string.Join(", ", now)}.");
        }

        if (!request.To.IsNone && (now.Contains(request.To) || Members.All(m => m.Id != request.To) || Draining.Contains(request.To)))
        {
            return FleetAnswer.Refuse(FleetRefusal.Replicas, $"Node {request.To} already has a replica of {group}, is not a member, or is draining. Choose another node.");
        }

        var wanted = With(now, request.From, request.To);
        return wanted.Length is < 1 or > MaxReplicas
            ? FleetAnswer.Refuse(FleetRefusal.Replicas, $"Group {group} would have {wanted.Length} replicas; the allowed range is 1 to {MaxReplicas}.")
            : FleetAnswer.Accept(Begin(group, now, wanted, map, default, request.By, request.Reason, unixMs).Status.Id);
    }

    /// <summary>Takes a change back.</summary>
    public FleetAnswer Cancel(ulong id, string by, string reason, long unixMs)
    {
        var at = changes.FindIndex(c => c.Status.Id == id);
        if (at < 0)
        {
            return FleetAnswer.Refuse(FleetRefusal.UnknownChange, $"There is no replica change {id}. Finished changes are retained for a limited time.");
        }

        if (!changes[at].IsOpen)
        {
            return FleetAnswer.Refuse(FleetRefusal.TooLate, $"Replica change {id} of {changes[at].Status.Group} has already ended ({changes[at].Status.Phase}).");
        }

        changes[at] = changes[at].Enter(changes[at].Status.Phase, unixMs, by, $"Cancelled: {reason}", cancelled: true);
        return FleetAnswer.Accept(id);
    }

    /// <summary>Carries everything on.</summary>
    /// <param name="seconds">Real seconds that have passed, at least 0.</param>
    /// <param name="bytesOf">Bytes of a shard.</param>
    /// <param name="bytesPerSecond">Rate at which a new replica fetches its state.</param>
    /// <returns>Changes of the map, in order.</returns>
    public IReadOnlyList<ReplicasChanged> Advance(double seconds, long unixMs, ShardMap map, Func<ShardId, long> bytesOf, double bytesPerSecond)
    {
        List<ReplicasChanged> shown = [];
        for (var i = 0; i < changes.Count; i++)
        {
            if (changes[i].IsOpen)
            {
                changes[i] = Carried(changes[i] with { InPhase = changes[i].InPhase + seconds }, unixMs, map, bytesOf, bytesPerSecond, shown);
            }
        }

        Empty(map, unixMs);
        while (changes.Count(c => !c.IsOpen) > MaxEnded)
        {
            changes.Remove(changes.First(c => !c.IsOpen));
        }

        return shown;
    }

    private static ImmutableArray<NodeId> With(ImmutableArray<NodeId> replicas, NodeId from, NodeId to) => to.IsNone ? replicas.Remove(from) : replicas.Remove(from).Add(to).Sort();

    private ImmutableArray<NodeId> Of(GroupId group, ShardMap map) => group == GroupId.Meta ? MetaReplicas : map.Find(group.Shard)?.Replicas ?? [];

    private SimulatedReplicaChange Begin(GroupId group, ImmutableArray<NodeId> now, ImmutableArray<NodeId> wanted, ShardMap map, NodeId emptied, string by, string reason, long unixMs)
    {
        var led = map.Find(group.Shard)?.PreferredLeader ?? default;
        var leader = group == GroupId.Meta ? default : wanted.Contains(led) ? led : wanted.FirstOrDefault(n => !now.Contains(n), wanted[0]);
        var change = new SimulatedReplicaChange(
            new ReplicaChangeStatus(++last, group, now, wanted, leader, ReplicaPhase.Requested, false, now, [], "", [new ReplicaEntry(ReplicaPhase.Requested, unixMs, by, last, reason)]), emptied, led);
        changes.Add(change);
        return change;
    }

    /// <summary>Begins what drained members still owe: to other zones first, then to those who hold the fewest replicas.</summary>
    private void Empty(ShardMap map, long unixMs)
    {
        var free = MaxOwnChanges - changes.Count(c => c.IsOpen && !c.Emptied.IsNone);
        foreach (var node in Draining)
        {
            foreach (var group in map.Shards.Select(s => s.Id).Except(Retiring(map)).Select(GroupId.Of).Prepend(GroupId.Meta).Where(g => Of(g, map).Contains(node) && !changes.Exists(c => c.IsOpen && c.Status.Group == g)).ToList())
            {
                if (free > 0 && Taker(group, node, map) is { IsNone: false } to)
                {
                    free--;
                    Begin(group, Of(group, map), With(Of(group, map), node, to), map, node, "cluster", "The node is draining", unixMs);
                }
            }
        }
    }

    private NodeId Taker(GroupId group, NodeId leaving, ShardMap map)
    {
        var held = Of(group, map);
        var zones = Members.Where(m => m.Id != leaving && held.Contains(m.Id)).Select(m => m.Zone).ToHashSet();
        return Members.Where(m => !held.Contains(m.Id) && !Draining.Contains(m.Id)).OrderBy(m => zones.Contains(m.Zone) ? 1 : 0)
            .ThenBy(m => map.Shards.Count(s => s.Replicas.Contains(m.Id)) + changes.Count(c => c.IsOpen && c.Target.Contains(m.Id))).ThenBy(m => m.Id).FirstOrDefault()?.Id ?? default;
    }

    private SimulatedReplicaChange Carried(SimulatedReplicaChange c, long unixMs, ShardMap map, Func<ShardId, long> bytesOf, double bytesPerSecond, List<ReplicasChanged> shown)
    {
        switch (c.Status.Phase)
        {
            case ReplicaPhase.Requested when c.InPhase >= RequestedSeconds:
                return c.Enter(ReplicaPhase.CatchingUp, unixMs, "cluster", "", learners: [.. c.Target.Except(c.Status.Before)]);
            case ReplicaPhase.CatchingUp when c.InPhase >= (c.Status.Group == GroupId.Meta || c.Status.IsCancelled || c.Status.Learners.IsEmpty ? 0 : bytesOf(c.Status.Group.Shard) / Math.Max(1, bytesPerSecond)):
                return c.Enter(ReplicaPhase.Changing, unixMs, "cluster", "");
            case ReplicaPhase.Changing when c.InPhase >= ChangingSeconds:
                Show(c, map, shown);
                return c.Enter(c.Status.IsCancelled ? ReplicaPhase.Cancelled : ReplicaPhase.Done, unixMs, "cluster", "", voters: c.Target);
            default:
                return c;
        }
    }

    private void Show(SimulatedReplicaChange c, ShardMap map, List<ReplicasChanged> shown)
    {
        if (c.Status.Group == GroupId.Meta)
        {
            MetaReplicas = c.Target;
        }
        else if (!Of(c.Status.Group, map).SequenceEqual(c.Target))
        {
            shown.Add(new ReplicasChanged(c.Status.Group.Shard, c.Target, c.Status.IsCancelled ? c.LedBefore : c.Status.PreferredLeader));
        }
    }
}
